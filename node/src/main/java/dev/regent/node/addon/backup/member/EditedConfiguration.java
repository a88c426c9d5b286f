package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.api.Check;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.GeneratedFile;
import dev.regent.node.postgres.config.KeptFiles;
import dev.regent.protocol.status.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reports an edit of pgBackRest's generated configuration, and keeps it once it is replaced. */
record EditedConfiguration(Path folder) implements Check {
  @Override
  public List<Finding> findings() throws IOException {
    List<Finding> findings = new ArrayList<>();
    for (GeneratedFile file : files()) {
      if (file.isEdited()) {
        findings.add(KeptFiles.edited(file.path(), setting(file)));
      }
    }
    return findings;
  }

  /**
   * Moves the replaced edits to the member's other kept files, which adds them to the history. A
   * command that replaces a file cannot do that itself, because it runs in another process.
   */
  void moveReplacedTo(KeptFiles kept) throws IOException {
    for (GeneratedFile file : files()) {
      List<Path> copies = file.copies();
      for (Path copy : copies) {
        kept.copyEdited(file.path(), Files.readAllBytes(copy), setting(file));
      }
      for (Path copy : copies.reversed()) { // A gap in the numbers would hide the later ones.
        Durable.delete(copy);
      }
    }
  }

  private static String setting(GeneratedFile file) {
    boolean isSecond = file.path().toFile().getName().startsWith(BackupSettings.SECOND);
    return isSecond ? "regent.backup.second.options" : "regent.backup.options";
  }

  private List<GeneratedFile> files() {
    return Stream.of(
            BackupSettings.NODE_FILE,
            BackupSettings.COMMAND_FILE,
            BackupSettings.SERVER_FILE,
            BackupSettings.SECOND + BackupSettings.NODE_FILE,
            BackupSettings.SECOND + BackupSettings.COMMAND_FILE)
        .map(name -> new GeneratedFile(folder.resolve(name)))
        .toList();
  }
}
