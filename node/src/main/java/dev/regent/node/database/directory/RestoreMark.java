package dev.regent.node.database.directory;

import dev.regent.node.disk.Durable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file that marks a database as the result of {@code regent restore}. It contains the system
 * identifier of the database from before the restore. A clone includes the file. When the clone
 * replaces a standby's data directory, the standby keeps the old directory if it has that system
 * identifier.
 */
public final class RestoreMark {
  public static final String NAME = "regent.restored";

  private final Path file;

  public RestoreMark(Path directory) {
    this.file = directory.resolve(NAME);
  }

  public boolean isSet() {
    return Files.isRegularFile(file);
  }

  /** Sets the mark. The identifier is empty if the cluster had no database before. */
  public void set(String keptSystemId) throws IOException {
    Durable.write(file, keptSystemId + "\n");
  }

  /** Whether the other directory belongs to the database system from before the restore. */
  boolean keeps(Path other) throws IOException, InterruptedException {
    return ControlFile.belongsTo(other, Files.readString(file).strip());
  }
}
