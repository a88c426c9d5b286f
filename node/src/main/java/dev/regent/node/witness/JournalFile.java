package dev.regent.node.witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.node.disk.Disk;
import dev.regent.node.disk.Durable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The journal on disk: a line with format and identity, one for each entry with its key and its
 * record, and a checksum. It is replaced as a whole, as a record is (S2). All methods block.
 */
final class JournalFile {
  private static final String FIRST = "regent-journal 1 ";

  /** The records are lines of JSON, by their keys. */
  record Content(String identity, Map<String, byte[]> entries) {}

  private final Disk disk;
  private final Path folder;
  private final Path file;

  JournalFile(Disk disk, Path folder) {
    this.disk = disk;
    this.folder = folder;
    this.file = folder.resolve("records");
  }

  /** Reads the journal; empty only if there is none. Throws if it cannot be used. */
  Optional<Content> read() throws IOException {
    byte[] whole;
    try {
      whole = disk.read(file);
    } catch (NoSuchFileException none) {
      return Optional.empty();
    }
    // A killed process may have renamed the file without forcing the folder to disk.
    disk.force(folder);
    List<String> lines =
        List.of(new String(Checksum.remove(whole).orElseThrow(this::damaged), UTF_8).split("\n"));
    if (!lines.getFirst().startsWith(FIRST)) {
      throw new IOException(
          file + " has a format that this version does not read: run the one that wrote it");
    }
    Map<String, byte[]> entries = new HashMap<>();
    for (String line : lines.subList(1, lines.size())) {
      String[] parts = line.split(" ", 2);
      entries.put(parts[0], parts[1].getBytes(UTF_8));
    }
    return Optional.of(new Content(lines.getFirst().substring(FIRST.length()), entries));
  }

  private IOException damaged() {
    return new IOException(
        ("%s is damaged, and it may contain promises. Check the disk, then move that file away:"
                + " each cluster that needs it then says what to do")
            .formatted(file));
  }

  void write(Content content) throws IOException {
    int size = content.entries().values().stream().mapToInt(it -> it.length).sum();
    ByteArrayOutputStream body = new ByteArrayOutputStream(size + size / 4);
    body.writeBytes((FIRST + content.identity()).getBytes(UTF_8));
    content
        .entries()
        .forEach(
            (key, record) -> {
              body.write('\n');
              body.writeBytes(key.getBytes(UTF_8));
              body.write(' ');
              body.writeBytes(record);
            });
    Durable.write(disk, file, Checksum.add(body.toByteArray()));
  }
}
