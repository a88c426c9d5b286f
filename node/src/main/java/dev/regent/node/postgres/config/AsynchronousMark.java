package dev.regent.node.postgres.config;

import dev.regent.node.disk.Mark;
import java.nio.file.Path;

/**
 * The file that shows that a data directory has been used with asynchronous commits since its last
 * rewind or clone. Its surplus WAL may then contain acknowledged commits, whatever the current
 * commit level is (S16).
 */
public final class AsynchronousMark extends Mark {
  public AsynchronousMark(Path directory) {
    super(directory, "regent.asynchronous");
  }
}
