package dev.regent.node.witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.node.disk.Disk;
import dev.regent.node.disk.Durable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The journals of an arbiter on disk, one for each run of its process. Each has a line with its
 * format, one for each entry, and a checksum. It is replaced as a record is (S2). All methods
 * block.
 */
record JournalFolder(Disk disk, Path path) {
  private static final String FORMAT = "regent-journal 1";

  /** The entry, as JSON; empty if there is none. Throws if the journal is missing or damaged. */
  Optional<byte[]> find(Bookmark bookmark) throws IOException {
    Path file = file(bookmark.journal());
    byte[] whole = disk.read(file);
    // A killed process may have renamed the file without forcing the folder to disk.
    disk.force(path);
    String text =
        Checksum.remove(whole)
            .map(body -> new String(body, UTF_8) + "\n")
            .filter(body -> body.startsWith(FORMAT + "\n"))
            .orElseThrow(() -> new IOException(file + " is damaged"));
    String key = key(bookmark.entry());
    int at = text.indexOf(key);
    return at < 0
        ? Optional.empty()
        : Optional.of(
            text.substring(at + key.length(), text.indexOf('\n', at + 1)).getBytes(UTF_8));
  }

  void write(UUID journal, Map<UUID, byte[]> entries) throws IOException {
    int size = entries.values().stream().mapToInt(it -> it.length).sum();
    ByteArrayOutputStream body = new ByteArrayOutputStream(size + size / 4);
    body.writeBytes(FORMAT.getBytes(UTF_8));
    entries.forEach(
        (entry, record) -> {
          body.writeBytes(key(entry).getBytes(UTF_8));
          body.writeBytes(record);
        });
    Durable.write(disk, file(journal), Checksum.add(body.toByteArray()));
  }

  /** The files, without so many that were written last. */
  List<Path> allButNewest(int number) throws IOException {
    Map<Path, FileTime> written = new HashMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(path, "*-*-*-*-????????????")) {
      for (Path file : files) {
        written.put(file, Files.getLastModifiedTime(file));
      }
    }
    return written.entrySet().stream()
        .sorted(Map.Entry.<Path, FileTime>comparingByValue().reversed())
        .skip(number)
        .map(Map.Entry::getKey)
        .toList();
  }

  Path file(UUID journal) {
    return path.resolve(journal.toString());
  }

  private static String key(UUID entry) {
    return "\n" + entry + " ";
  }
}
