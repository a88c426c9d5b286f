package dev.regent.node.witness;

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
 * Where a witness's record is on disk (S2): in its own file, and where there is a {@link Journal},
 * in that for the first seconds after a change. Does one thing after the other, in the order of the
 * calls.
 */
public final class KeptRecord {
  /** Until a record goes from the journal to its own file; up to twice as long, to spread them. */
  private static final Duration SETTLED = Duration.ofSeconds(3);

  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final Path folder;
  private final RecordFile file;
  private final Errands errands;
  private final Optional<Journal> journal;
  private CompletableFuture<Void> last = DONE;

  /** The newest record that this has written, and that is on disk for certain. */
  private Optional<WitnessRecord> kept = Optional.empty();

  /** That of the last file that this has written, and that was on disk for certain. */
  private Optional<Bookmark> bookmark = Optional.empty();

  /** Whether no other file can have taken that one's place. */
  private boolean usable;

  private boolean settling;
  private boolean closed;

  KeptRecord(Disk disk, Errands errands, Path folder, Optional<Journal> journal) {
    this.folder = folder;
    this.file = new RecordFile(disk, folder);
    this.errands = errands;
    this.journal = journal;
  }

  /** Of a member that has its process for itself. */
  public static KeptRecord in(Path folder) {
    return new KeptRecord(new LocalDisk(), DiskThreads::after, folder, Optional.empty());
  }

  /** Of one arbiter among many. Its file is not whole without the journal until {@link #close}. */
  public static KeptRecord in(Path folder, Journal journal) {
    return new KeptRecord(new LocalDisk(), DiskThreads::after, folder, Optional.of(journal));
  }

  /**
   * Makes the file whole where a process has ended without {@link #close}. Blocks. For whoever has
   * the record's lock; the journal may be in use, and is not changed.
   *
   * @throws IOException if record or journal cannot be used
   */
  public static void complete(Path folder, Path journals) throws IOException {
    try {
      new RecordFile(new LocalDisk(), folder)
          .complete(new JournalFolder(new LocalDisk(), journals));
    } catch (IllegalStateException | UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Why {@link #complete} would fail to read; empty if it would not. Blocks, and needs no lock. */
  public static Optional<String> obstacle(Path folder, Path journals) {
    RecordFile file = new RecordFile(new LocalDisk(), folder);
    try {
      file.read()
          .ifPresent(
              it -> file.newest(it, Optional.of(new JournalFolder(new LocalDisk(), journals))));
      return Optional.empty();
    } catch (IllegalStateException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  Path folder() {
    return folder;
  }

  /**
   * Reads the record; empty only if there is none. Blocks, and changes nothing.
   *
   * @throws IllegalStateException as {@link RecordFile} does
   */
  synchronized Optional<WitnessRecord> read() {
    last.join();
    return file.read().map(found -> file.newest(found, journal.map(Journal::folder)));
  }

  /** Prepares for changes of the record that was read. */
  void resume(WitnessRecord found) {
    if (journal.isPresent()) {
      var unused = next(() -> toFile(found));
    }
  }

  /**
   * Completes when the record is on disk. After a failure the disk has it, or one that was written
   * before and is no older than the last success.
   */
  CompletableFuture<Void> write(WitnessRecord record) {
    return next(
        () ->
            usable
                ? toJournal(record).exceptionallyCompose(failure -> toFile(record))
                : toFile(record));
  }

  /** Leaves the file whole, and writes no more. If that fails, file and journal still have all. */
  public CompletableFuture<Void> close() {
    return next(
        () -> {
          closed = true;
          return journal.map(it -> errand(() -> complete(it))).orElse(DONE);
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
                    ? CompletableFuture.failedFuture(new IOException("its arbiter has ended"))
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
              if (!settling) {
                settling = true;
                long more = ThreadLocalRandom.current().nextLong(SETTLED.toNanos());
                errands.after(SETTLED.plusNanos(more), this::settle);
              }
            });
  }

  private void settle() {
    var unused =
        next(
            () -> {
              settling = false;
              return kept.map(this::toFile).orElse(DONE);
            });
  }

  private CompletableFuture<Void> toFile(WitnessRecord record) {
    return errand(
        () -> {
          Optional<Bookmark> fresh = journal.map(Journal::bookmark);
          usable = false; // A write that fails may have replaced the file all the same.
          file.write(new RecordFormat.Content(record, fresh));
          bookmark.ifPresent(old -> journal.orElseThrow().forget(old));
          kept = Optional.of(record);
          bookmark = fresh;
          usable = fresh.isPresent();
        });
  }

  private CompletableFuture<Void> errand(Runnable task) {
    return CompletableFuture.runAsync(task, it -> errands.after(Duration.ZERO, it));
  }
}
