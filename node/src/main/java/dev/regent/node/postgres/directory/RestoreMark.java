package dev.regent.node.postgres.directory;

import dev.regent.node.disk.Mark;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The file that marks a database as the result of {@code regent restore}. It contains the system
 * identifier of the database from before the restore, or nothing if the cluster had none. A clone
 * includes the file. When the clone replaces a standby's data directory, the standby keeps the old
 * directory if it has that system identifier.
 */
public final class RestoreMark extends Mark {
  public static final String NAME = "regent.restored";

  public RestoreMark(Path directory) {
    super(directory, NAME);
  }

  /** Whether the other directory belongs to the database system from before the restore. */
  boolean keeps(Path other) throws IOException, InterruptedException {
    return ControlFile.belongsTo(other, text().orElseThrow());
  }
}
