package dev.regent.node.addon.fleet.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.consensus.witness.Bookmark;
import dev.regent.node.consensus.witness.Checksum;
import dev.regent.node.consensus.witness.RecordFile;
import dev.regent.node.consensus.witness.RecordFormat;
import dev.regent.node.disk.Disk;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The journal files of a shared arbiter, one for each run of the process. A file has a format line,
 * one line per entry, and a checksum. It is replaced atomically, like a witness record (S2). All
 * methods block.
 */
record JournalFolder(Disk disk, Path path) {
  private static final String FORMAT = "regent-journal 1";

  /**
   * Returns the entry's JSON, or empty if there is no such entry. Throws if the journal is missing
   * or damaged.
   */
  Optional<byte[]> find(Bookmark bookmark) throws IOException {
    Path file = file(bookmark.journal());
    byte[] whole = disk.read(file);
    // Sync the directory, because a killed process may have renamed the journal into place without
    // syncing it. The entry that is returned must survive a power failure.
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

  /** Reads a record from its file, or from the journal if that has a newer version. */
  Optional<WitnessRecord> readNewest(RecordFile file) {
    return file.read().map(found -> newest(file, found));
  }

  /**
   * Returns the newer record from the journal if there is one, and otherwise the record from the
   * file.
   *
   * @throws IllegalStateException if the file refers to a journal that is missing or damaged
   */
  WitnessRecord newest(RecordFile file, RecordFormat.Content found) {
    if (found.bookmark().isEmpty()) {
      return found.record();
    }
    Bookmark bookmark = found.bookmark().get();
    try {
      Optional<byte[]> newer = find(bookmark);
      return newer.isEmpty() ? found.record() : RecordFormat.parseJson(newer.get()).record();
    } catch (NoSuchFileException e) {
      throw file.incomplete(bookmark, "which is missing", e);
    } catch (IOException e) {
      throw file.incomplete(
          bookmark, "which cannot be read (%s)".formatted(RecordFile.reason(e)), e);
    } catch (RecordFormat.UnusableException e) {
      throw file.unusable(e);
    }
  }

  /** Merges the journal entry into the file, so that the file no longer needs the journal. */
  void complete(RecordFile file) {
    file.read()
        .filter(found -> found.bookmark().isPresent())
        .ifPresent(found -> file.write(newest(file, found)));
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

  /** Returns all journal files except the given number of most recently written ones. */
  List<Path> allButNewest(int number) throws IOException {
    Map<Path, FileTime> written = new HashMap<>();
    for (Path file : Folders.list(path, "*-*-*-*-????????????")) {
      written.put(file, Files.getLastModifiedTime(file));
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
