package dev.regent.node.witness;

import dev.regent.node.disk.Disk;
import dev.regent.node.disk.Durable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The witness's record on disk. Whatever was read or written survives a power failure (S2). A crash
 * leaves either the complete old record or the complete new one. All methods block.
 */
final class RecordFile {
  private final Disk disk;
  private final Path folder;
  private final Path file;

  RecordFile(Disk disk, Path folder) {
    this.disk = disk;
    this.folder = folder;
    this.file = folder.resolve("record.json");
  }

  /**
   * Reads the record; empty only if there is none.
   *
   * @throws IllegalStateException if there is, or may be, a record that cannot be used because it
   *     is damaged, has another format or is not accessible. The member then does not start, and
   *     the record is never replaced by a new one: it may contain a promise, and only an operator
   *     can decide that it is lost
   */
  Optional<RecordFormat.Content> read() {
    try {
      Durable.createFolder(disk, folder);
      byte[] content = disk.read(file);
      // A killed process may have renamed the file without forcing the folder to disk.
      disk.force(folder);
      return Optional.of(RecordFormat.parse(content));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (RecordFormat.UnusableException e) {
      throw unusable(e);
    } catch (IOException e) {
      throw new IllegalStateException(
          "cannot read the witness's record " + file + ": " + reason(e), e);
    }
  }

  /**
   * The record that was found here, or the newer one that its journal has.
   *
   * @throws IllegalStateException if it needs a journal that is not among these, or damaged
   */
  WitnessRecord newest(RecordFormat.Content found, Optional<JournalFolder> journals) {
    if (found.bookmark().isEmpty()) {
      return found.record();
    }
    Bookmark bookmark = found.bookmark().get();
    try {
      Optional<byte[]> newer =
          journals
              .orElseThrow(() -> new NoSuchFileException(bookmark.journal().toString()))
              .find(bookmark);
      return newer.isEmpty() ? found.record() : RecordFormat.parseJson(newer.get()).record();
    } catch (NoSuchFileException e) {
      throw withoutJournal(bookmark, "which is not here", e);
    } catch (IOException e) {
      throw withoutJournal(bookmark, "which cannot be read (%s)".formatted(reason(e)), e);
    } catch (RecordFormat.UnusableException e) {
      throw unusable(e);
    }
  }

  /**
   * Writes into the file what its journal has, so that it needs none.
   *
   * @throws IllegalStateException as {@link #read} and {@link #newest} do
   * @throws UncheckedIOException as {@link #write} does
   */
  void complete(JournalFolder journals) {
    read()
        .filter(found -> found.bookmark().isPresent())
        .ifPresent(found -> write(newest(found, Optional.of(journals))));
  }

  private IllegalStateException unusable(RecordFormat.UnusableException e) {
    return new IllegalStateException("the witness's record " + file + " " + e.getMessage(), e);
  }

  private IllegalStateException withoutJournal(Bookmark bookmark, String how, IOException e) {
    return new IllegalStateException(
        ("the witness's record %s is not whole: an arbiter of many clusters may have its last"
                + " promise in .journal/%s, %s. Run it in the folder that has that journal. If that is"
                + " lost, never put a backup in its place, but move the record away: this member votes"
                + " again once every other member has sent what its own record contains")
            .formatted(file, bookmark.journal(), how),
        e);
  }

  /** Writes a record that needs no journal. */
  void write(WitnessRecord record) {
    write(new RecordFormat.Content(record, Optional.empty()));
  }

  /**
   * Writes the record to disk.
   *
   * @throws UncheckedIOException if that fails; the witness must not answer from this record then
   */
  void write(RecordFormat.Content content) {
    try {
      Durable.write(disk, file, RecordFormat.render(content));
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot write the witness's record " + file + ": " + reason(e), e);
    }
  }

  private static String reason(IOException failure) {
    return failure instanceof AccessDeniedException denied
        ? PermissionHint.explain(denied)
        : failure.toString();
  }
}
