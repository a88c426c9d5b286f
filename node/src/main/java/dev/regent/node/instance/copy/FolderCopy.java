package dev.regent.node.instance.copy;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.sql.RemoteFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Copies the files of a base backup from a server's data directory.
 *
 * @param files copies each file
 * @param partSize about how many names of a folder are in memory at a time
 */
record FolderCopy(RemoteFiles remote, FileCopy files, int partSize) {
  /** How many small files are requested in advance, which saves a round trip for each. */
  private static final int READ_AHEAD = 32;

  /**
   * Copies a folder with its content. The empty path is the data directory itself.
   *
   * @param to the target; may contain the remains of an interrupted copy
   * @param old the same folder of an older copy, if there is one
   */
  void run(String folder, Path to, Path old) throws SQLException, IOException {
    if (!Files.isDirectory(to)) {
      Durable.delete(to);
      OwnerOnly.makeFolder(to);
    }
    if (!BackupContents.hasContentOf(folder)) {
      return;
    }
    for (RemoteFiles.Part part : remote.parts(folder, partSize)) {
      copy(folder, part, to, old);
    }
  }

  private void copy(String folder, RemoteFiles.Part part, Path to, Path old)
      throws SQLException, IOException {
    List<RemoteFiles.Entry> entries = remote.list(folder, part);
    Set<String> names = entries.stream().map(RemoteFiles.Entry::name).collect(Collectors.toSet());
    String prefix = RemoteFiles.inside(folder);
    List<RemoteFiles.Entry> wanted =
        entries.stream().filter(it -> BackupContents.has(prefix + it.name(), names)).toList();
    Set<String> copied = new HashSet<>();
    int ahead = 0;
    for (RemoteFiles.Entry entry : wanted) {
      ahead = Math.max(ahead, copied.size());
      while (ahead < Math.min(wanted.size(), copied.size() + READ_AHEAD)
          && files.prefetch(prefix, wanted.get(ahead), to)) {
        ahead++;
      }
      String path = prefix + entry.name();
      copied.add(entry.name());
      Path here = to.resolve(entry.name());
      if (entry.isFolder()) {
        run(path, here, old.resolve(entry.name()));
      } else {
        files.run(path, entry.size(), here, old.resolve(entry.name()));
      }
    }
    Folders.forEach(
        to,
        each -> {
          String name = each.toFile().getName();
          boolean isLabel = folder.isEmpty() && name.equals(BackupLabel.FILE);
          if (part.contains(name) && !copied.contains(name) && !isLabel) {
            Durable.deleteTree(each);
          }
        });
  }
}
