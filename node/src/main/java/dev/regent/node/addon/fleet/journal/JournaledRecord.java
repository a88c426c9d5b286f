package dev.regent.node.addon.fleet.journal;

import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.consensus.witness.Bookmark;
import dev.regent.node.consensus.witness.DurableRecord;
import dev.regent.node.consensus.witness.RecordFile;
import dev.regent.node.consensus.witness.RecordFormat;
import dev.regent.node.disk.Disk;
import dev.regent.node.disk.LocalDisk;
import dev.regent.node.runtime.DiskThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Stores one cluster's witness record in a shared arbiter (S2). Each change goes to the {@link
 * Journal} first, and reaches the record's own file a few seconds later. Operations run one at a
 * time, in call order.
 */
public final class JournaledRecord implements DurableRecord {
  /**
   * The delay before a record is copied from the journal to its own file. A random delay of up to
   * the same length is added to spread out the writes.
   */
  private static final Duration WRITE_BACK_DELAY = Duration.ofSeconds(3);

  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final Path folder;
  private final RecordFile file;
  private final DiskScheduler scheduler;
  private final Journal journal;
  private CompletableFuture<Void> last = DONE;

  /** The newest record that this instance has written successfully. */
  private Optional<WitnessRecord> kept = Optional.empty();

  /**
   * The bookmark (the reference to a journal entry) that this instance last wrote to the record's
   * file successfully.
   */
  private Optional<Bookmark> bookmark = Optional.empty();

  /**
   * Whether the file on disk is certain to contain {@link #bookmark}. A failed write leaves that
   * uncertain.
   */
  private boolean bookmarkOnDisk;

  private boolean writeBackScheduled;
  private boolean closed;

  JournaledRecord(Disk disk, DiskScheduler scheduler, Path folder, Journal journal) {
    this.folder = folder;
    this.file = new RecordFile(disk, folder);
    this.scheduler = scheduler;
    this.journal = journal;
  }

  /**
   * Creates the storage for one cluster of a shared arbiter. Until {@link #close}, the file is
   * valid only together with the journal.
   */
  public static JournaledRecord in(Path folder, Journal journal) {
    return new JournaledRecord(new LocalDisk(), DiskThreads::after, folder, journal);
  }

  /**
   * Merges the journal entry into the record's file after a process has exited without calling
   * {@link #close}. Blocks. The caller must hold the record's lock. This method only reads the
   * journal, so it is safe while another process uses the journal.
   *
   * @throws IOException if the record or the journal cannot be used
   */
  public static void complete(Path folder, Path journals) throws IOException {
    try {
      new JournalFolder(new LocalDisk(), journals)
          .complete(new RecordFile(new LocalDisk(), folder));
    } catch (IllegalStateException | UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Returns the reason why {@link #complete} would fail to read the record, or empty if the record
   * is readable. Blocks, and needs no lock.
   */
  public static Optional<String> obstacle(Path folder, Path journals) {
    Disk disk = new LocalDisk();
    try {
      new JournalFolder(disk, journals).readNewest(new RecordFile(disk, folder));
      return Optional.empty();
    } catch (IllegalStateException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Path folder() {
    return folder;
  }

  @Override
  public synchronized Optional<WitnessRecord> read() {
    last.join();
    return journal.folder().readNewest(file);
  }

  /**
   * Rewrites the record's file with a bookmark in this process's journal, so that later changes can
   * go to the journal.
   */
  @Override
  public void resume(WitnessRecord found) {
    var unused = next(() -> toFile(found));
  }

  @Override
  public CompletableFuture<Void> write(WitnessRecord record) {
    return next(
        () ->
            bookmarkOnDisk
                ? toJournal(record).exceptionallyCompose(failure -> toFile(record))
                : toFile(record));
  }

  /**
   * Makes the file independent of the journal and rejects further writes. If that fails, the file
   * and the journal together still hold the record.
   */
  public CompletableFuture<Void> close() {
    return next(
        () -> {
          closed = true;
          return onDiskThread(this::leaveJournal);
        });
  }

  private void leaveJournal() {
    kept.ifPresentOrElse(file::write, () -> journal.folder().complete(file));
    bookmark.ifPresent(journal::forget);
  }

  private CompletableFuture<Void> next(Supplier<CompletableFuture<Void>> step) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    return replaceLast(ended)
        .thenCompose(
            before ->
                closed
                    ? CompletableFuture.failedFuture(
                        new IOException("the cluster's arbiter has stopped"))
                    : step.get())
        .whenComplete((done, failure) -> ended.complete(null));
  }

  private synchronized CompletableFuture<Void> replaceLast(CompletableFuture<Void> next) {
    CompletableFuture<Void> before = last;
    last = next;
    return before;
  }

  private CompletableFuture<Void> toJournal(WitnessRecord record) {
    return journal
        .put(bookmark.orElseThrow(), RecordFormat.line(record))
        .thenRun(
            () -> {
              kept = Optional.of(record);
              if (!writeBackScheduled) {
                writeBackScheduled = true;
                long more = ThreadLocalRandom.current().nextLong(WRITE_BACK_DELAY.toNanos());
                scheduler.after(WRITE_BACK_DELAY.plusNanos(more), this::writeBack);
              }
            });
  }

  private void writeBack() {
    var unused =
        next(
            () -> {
              writeBackScheduled = false;
              return kept.map(this::toFile).orElse(DONE);
            });
  }

  private CompletableFuture<Void> toFile(WitnessRecord record) {
    return onDiskThread(
        () -> {
          Optional<Bookmark> fresh = Optional.of(journal.bookmark());
          bookmarkOnDisk = false; // Even a failed write may have replaced the file.
          file.write(new RecordFormat.Content(record, fresh));
          bookmark.ifPresent(journal::forget);
          kept = Optional.of(record);
          bookmark = fresh;
          bookmarkOnDisk = true;
        });
  }

  private CompletableFuture<Void> onDiskThread(Runnable task) {
    return CompletableFuture.runAsync(task, it -> scheduler.after(Duration.ZERO, it));
  }
}
