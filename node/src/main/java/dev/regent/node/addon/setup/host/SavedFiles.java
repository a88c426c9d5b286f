package dev.regent.node.addon.setup.host;

import dev.regent.node.disk.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Some entries of a directory as they were before setup changed the machine.
 *
 * @param programs runs programs as the directory's owner
 * @param names a regular expression for the names of the entries
 * @param archives a tar archive of each entry by name, or an empty text if only its name was saved
 */
public record SavedFiles(
    Programs programs, Path folder, String names, Map<String, String> archives) {
  /** Saves only which entries exist, so that new ones can be removed. */
  public static SavedFiles listed(Programs programs, Path folder, String names) throws IOException {
    Map<String, String> archives = new HashMap<>();
    entries(folder, names).forEach(name -> archives.put(name, ""));
    return new SavedFiles(programs, folder, names, archives);
  }

  /** Saves the entries in memory, with their contents, modes and times. */
  public static SavedFiles copied(Programs programs, Path folder, String names) throws IOException {
    Map<String, String> archives = new HashMap<>();
    for (String name : entries(folder, names)) {
      archives.put(name, archive(programs, folder, name).orFail().bytes());
    }
    return new SavedFiles(programs, folder, names, archives);
  }

  /** Removes the new entries, and restores those that have changed. */
  public void restore() throws IOException {
    for (String name : entries(folder, names)) {
      if (!archives.containsKey(name)) {
        programs.run("rm", "-rf", "--one-file-system", folder.resolve(name).toString()).orFail();
      }
    }
    for (Map.Entry<String, String> saved : archives.entrySet()) {
      String archive = saved.getValue();
      if (!archive.isEmpty()
          && !archive(programs, folder, saved.getKey()).bytes().equals(archive)) {
        Path entry = folder.resolve(saved.getKey());
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          programs.run("find", entry.toString(), "-mindepth", "1", "-delete").orFail();
        }
        programs.run(List.of("tar", "-C", folder.toString(), "-xpf", "-"), archive).orFail();
        programs.run("sync", "--file-system", folder.toString()).orFail();
      }
    }
  }

  private static Programs.Result archive(Programs programs, Path folder, String name)
      throws IOException {
    // This format keeps fractions of a second. The options omit what changes without a write.
    return programs.run(
        "tar",
        "--format=posix",
        "--pax-option=exthdr.name=header,exthdr.mtime=0,delete=atime,delete=ctime",
        "-C",
        folder.toString(),
        "-cf",
        "-",
        name);
  }

  private static List<String> entries(Path folder, String names) throws IOException {
    return Files.isDirectory(folder)
        ? Folders.list(folder).stream()
            .map(entry -> String.valueOf(entry.getFileName()))
            .filter(name -> name.matches(names))
            .toList()
        : List.of();
  }
}
