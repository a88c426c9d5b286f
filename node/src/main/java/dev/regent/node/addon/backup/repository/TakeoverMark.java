package dev.regent.node.addon.backup.repository;

import dev.regent.node.disk.Mark;
import java.nio.file.Path;

/**
 * The file in a restored data directory that names the database system from which the restored
 * database may take over the stanza. That is the stanza's current system at the time of the
 * restore. A clone includes the file, so any member that becomes the primary can upgrade the
 * stanza.
 */
public final class TakeoverMark extends Mark {
  private static final String NAME = "regent.takeover";

  public TakeoverMark(Path dataDirectory) {
    super(dataDirectory, NAME);
  }
}
