package dev.regent.node.postgres.directory;

import dev.regent.node.disk.Mark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The file that marks a data directory for adoption. Once the directory has a copy id, the file no
 * longer triggers an adoption, and only stores the SQL statements that undo the adoption.
 *
 * <p>The adoption can be undone as long as the file exists. So the file is removed before clients
 * can depend on the directory: when the first promotion begins, or when a standby first follows a
 * primary.
 */
public final class AdoptionMark extends Mark {
  public static final String NAME = "regent.adopt";

  public static final String TEXT =
      """
      # Regent adopts this database at its next start, and removes this file before clients write.
      # Until then `regent adopt --undo` restores the directory's original state.
      """;

  public AdoptionMark(Path directory) {
    super(directory, NAME);
  }

  public void set() throws IOException {
    set(TEXT);
  }

  /** Records the SQL statements that undo the coming changes to roles and databases. */
  public void undoBy(List<String> statements) throws IOException {
    set(TEXT + String.join("\n", statements));
  }

  /** Returns the recorded undo statements; empty if no role has been changed. */
  public List<String> undo() throws IOException {
    return Files.readAllLines(file()).stream().filter(line -> !line.startsWith("#")).toList();
  }
}
