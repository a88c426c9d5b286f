package dev.regent.node.consensus.witness;

import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.disk.Disk;
import dev.regent.node.disk.Durable;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * The file that holds the witness record. Any record that was read or written survives a power
 * failure (S2). A crash leaves either the complete old record or the complete new one. All methods
 * block.
 */
public final class RecordFile {
  private final Disk disk;
  private final Path folder;
  private final Path file;

  public RecordFile(Disk disk, Path folder) {
    this.disk = disk;
    this.folder = folder;
    this.file = folder.resolve("record.json");
  }

  /**
   * Reads the record. Returns empty only if there is none.
   *
   * @throws IllegalStateException if the record is damaged, has an unknown format or is not
   *     accessible. The member then does not start
   */
  public Optional<RecordFormat.Content> read() {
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
   * Sets the record aside if its checksum is wrong. It may have contained a promise, but so may a
   * deleted record, and the witness votes again only when it has rebuilt its record from all other
   * members (S2). A record of another format has a valid checksum, and stays.
   */
  public void setAsideIfDamaged() throws IOException {
    if (Files.isRegularFile(file)
        && Files.isReadable(file)
        && Checksum.remove(disk.read(file)).isEmpty()) {
      LoggerFactory.getLogger(RecordFile.class)
          .warn(
              "the witness's record is damaged, and was moved to {}. This member votes again once it has"
                  + " rebuilt the record from all other members. Check its disk",
              Durable.setAside(file));
    }
  }

  /** Returns the error for a record that this version cannot use. */
  public IllegalStateException unusable(RecordFormat.UnusableException e) {
    return new IllegalStateException("the witness's record " + file + " " + e.getMessage(), e);
  }

  /**
   * Returns the error for a record that refers to an unavailable journal. That journal may hold a
   * newer version of the record.
   */
  public IllegalStateException incomplete(Bookmark bookmark, String how, IOException cause) {
    return new IllegalStateException(
        ("the witness's record %s is incomplete: a shared arbiter may have stored"
                + " its last promise in .journal/%s, %s. Run the arbiter in the directory"
                + " that contains that journal. If the journal is lost, do not restore it"
                + " from a backup. Move the record away instead: this member votes again once"
                + " it has rebuilt the record from all other members")
            .formatted(file, bookmark.journal(), how),
        cause);
  }

  /** Writes a record that needs no journal. */
  public void write(WitnessRecord record) {
    write(new RecordFormat.Content(record, Optional.empty()));
  }

  /**
   * Writes the record to disk.
   *
   * @throws UncheckedIOException if that fails, in which case the witness must not send an answer
   *     based on this record
   */
  public void write(RecordFormat.Content content) {
    try {
      Durable.write(disk, file, RecordFormat.render(content));
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot write the witness's record " + file + ": " + reason(e), e);
    }
  }

  /** Describes a failure for the operator. */
  public static String reason(IOException failure) {
    return failure instanceof AccessDeniedException denied
        ? "Permission denied: " + PermissionHint.explain(denied)
        : Failures.describe(failure);
  }

  /** Whether a damaged record was set aside, which proves that this member's cluster is not new. */
  public static boolean wasSetAsideIn(Path folder) {
    return Files.exists(folder.resolve("record.json.damaged-1"));
  }
}
