package dev.regent.node.core.witness;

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
 * Stores a witness record durably (S2). The record has its own file; in a shared arbiter, each
 * change goes to the {@link Journal} first and reaches that file a few seconds later. Operations
 * run one at a time, in call order.
 */
public final class DurableRecord {
  /**
   * The delay before a record is copied from the journal to its own file. A random delay of up to
   * the same length is added to spread out the writes.
   */
  private static final Duration WRITE_BACK_DELAY = Duration.ofSeconds(3);

  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final Path folder;
  private final RecordFile file;
  private final DiskScheduler scheduler;
  private final Optional<Journal> journal;
  private CompletableFuture<Void> last = DONE;

  /** The newest record that this instance has written successfully. */
  private Optional<WitnessRecord> kept = Optional.empty();

  /** The bookmark in the last file that this instance has written successfully. */
  private Optional<Bookmark> bookmark = Optional.empty();

  /**
   * Whether the file on disk is certain to contain {@link #bookmark}. A failed write leaves that
   * uncertain.
   */
  private boolean bookmarkOnDisk;

  private boolean writeBackScheduled;
  private boolean closed;

  DurableRecord(Disk disk, DiskScheduler scheduler, Path folder, Optional<Journal> journal) {
    this.folder = folder;
    this.file = new RecordFile(disk, folder);
    this.scheduler = scheduler;
    this.journal = journal;
  }

  /** Creates the storage for an ordinary node, which uses no journal. */
  public static DurableRecord in(Path folder) {
    return new DurableRecord(new LocalDisk(), DiskThreads::after, folder, Optional.empty());
  }

  /**
   * Creates the storage for one cluster of a shared arbiter. Until {@link #close}, the file is
   * valid only together with the journal.
   */
  public static DurableRecord in(Path folder, Journal journal) {
    return new DurableRecord(new LocalDisk(), DiskThreads::after, folder, Optional.of(journal));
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
      new RecordFile(new LocalDisk(), folder)
          .complete(new JournalFolder(new LocalDisk(), journals));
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
      new RecordFile(disk, folder).readNewest(Optional.of(new JournalFolder(disk, journals)));
      return Optional.empty();
    } catch (IllegalStateException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  Path folder() {
    return folder;
  }

  /**
   * Reads the record without changing it. Returns empty only if there is none. Blocks.
   *
   * @throws IllegalStateException if the record or its journal cannot be used
   */
  synchronized Optional<WitnessRecord> read() {
    last.join();
    return file.readNewest(journal.map(Journal::folder));
  }

  /**
   * Prepares for later writes by pointing the record's file to the current journal, if there is
   * one.
   */
  void resume(WitnessRecord found) {
    if (journal.isPresent()) {
      var unused = next(() -> toFile(found));
    }
  }

  /**
   * Writes a record. The result completes when it is on disk. After a failure the disk has this
   * record or an earlier one, but never one older than the last successful write.
   */
  CompletableFuture<Void> write(WitnessRecord record) {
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
          return journal.map(it -> onDiskThread(() -> complete(it))).orElse(DONE);
        });
  }

  private void complete(Journal journal) {
    kept.ifPresentOrElse(file::write, () -> file.complete(journal.folder()));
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
        .orElseThrow()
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
          Optional<Bookmark> fresh = journal.map(Journal::bookmark);
          bookmarkOnDisk = false; // Even a failed write may have replaced the file.
          file.write(new RecordFormat.Content(record, fresh));
          bookmark.ifPresent(old -> journal.orElseThrow().forget(old));
          kept = Optional.of(record);
          bookmark = fresh;
          bookmarkOnDisk = fresh.isPresent();
        });
  }

  private CompletableFuture<Void> onDiskThread(Runnable task) {
    return CompletableFuture.runAsync(task, it -> scheduler.after(Duration.ZERO, it));
  }
}
