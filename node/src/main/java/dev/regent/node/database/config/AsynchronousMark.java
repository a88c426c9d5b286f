package dev.regent.node.database.config;

import dev.regent.node.disk.Durable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file that shows that a data directory has been used with asynchronous commits since its last
 * rewind or clone. Its surplus WAL may then contain acknowledged commits, whatever the current
 * commit level is (S16).
 */
public final class AsynchronousMark {
  private final Path file;

  public AsynchronousMark(Path directory) {
    this.file = directory.resolve("regent.asynchronous");
  }

  public boolean isSet() {
    return Files.exists(file);
  }

  public void set() throws IOException {
    if (!isSet()) {
      Durable.write(file, "");
    }
  }

  public void remove() throws IOException {
    Durable.delete(file);
  }
}
