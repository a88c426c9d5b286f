package dev.regent.node.addon.backup.repository;

import dev.regent.node.disk.Durable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file in a restored data directory that names the database system from which the restored
 * database may take over the stanza. That is the stanza's current system at the time of the
 * restore. A clone includes the file, so any member that becomes the primary can upgrade the
 * stanza.
 */
public final class TakeoverMark {
  private static final String NAME = "regent.takeover";

  private final Path file;

  public TakeoverMark(Path dataDirectory) {
    this.file = dataDirectory.resolve(NAME);
  }

  public void write(String systemId) throws IOException {
    Durable.write(file, systemId + "\n");
  }

  /** Returns the system identifier; empty if the database does not come from a restore. */
  public Optional<String> read() throws IOException {
    return Files.exists(file) ? Optional.of(Files.readString(file).strip()) : Optional.empty();
  }
}
