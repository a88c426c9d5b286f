package dev.regent.node.addon.backup.member;

import dev.regent.node.api.Check;
import dev.regent.node.database.config.KeptFiles;
import dev.regent.node.disk.Checksummed;
import dev.regent.node.disk.Durable;
import dev.regent.protocol.status.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reports an edit of pgBackRest's generated configuration, and keeps it once it is replaced. */
record EditedConfiguration(Path file) implements Check {
  private static final String SETTING = "regent.backup.options";

  @Override
  public List<Finding> findings() throws IOException {
    return Checksummed.isEdited(file) ? List.of(KeptFiles.edited(file, SETTING)) : List.of();
  }

  /** Moves a replaced edit to the member's other kept files, which adds it to the history. */
  void moveReplacedTo(KeptFiles kept) throws IOException {
    Path copy = Checksummed.copyOf(file);
    if (Files.exists(copy)) {
      kept.copyEdited(file, Files.readAllBytes(copy), SETTING);
      Durable.delete(copy);
    }
  }
}
