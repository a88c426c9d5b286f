package dev.regent.node.addon.fleet.journal;

import dev.regent.node.consensus.witness.Bookmark;
import dev.regent.node.consensus.witness.RecordFile;
import dev.regent.node.consensus.witness.RecordFormat;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.LocalDisk;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the newest witness records of a shared arbiter until each has been written to its own file.
 * Records that change at the same time share one disk write (group commit). Only the process that
 * created a journal writes to it.
 */
public final class Journal {
  private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

  /**
   * The size limit for an entry. Every write rewrites all entries, so a large one would slow down
   * all clusters.
   */
  private static final int MAX_ENTRY_BYTES = 8192;

  /** The pause between two writes, which lets more records share the next write. */
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);

  /**
   * How many of the newest journals are never deleted. {@code sweep} does not know every witness
   * directory, such as the custom directory of a removed cluster. A record in such a directory may
   * still refer to an old journal.
   */
  static final int KEPT_JOURNALS = 100;

  private final UUID name = UUID.randomUUID();
  private final JournalFolder folder;
  private final DiskScheduler scheduler;

  /**
   * The records in the journal, by entry key. An entry stays here even if its write fails, because
   * that write may have reached the disk, and a later write must not undo it.
   */
  private final Map<UUID, byte[]> entries = new ConcurrentHashMap<>();

  private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
  private boolean writing;
  private boolean failing;

  Journal(JournalFolder folder, DiskScheduler scheduler) {
    this.folder = folder;
    this.scheduler = scheduler;
  }

  /**
   * Creates a new journal in this directory, next to those of earlier runs. Call {@link #begin}
   * before using it.
   */
  public static Journal in(Path folder) {
    // All clusters wait for this thread, so it is dedicated to the journal and started in advance.
    var thread = Threads.scheduler("journal");
    thread.prestartCoreThread();
    DiskScheduler scheduler =
        (delay, task) -> {
          var unused = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        };
    return new Journal(new JournalFolder(new LocalDisk(), folder), scheduler);
  }

  /** Creates the journal file. Blocks. */
  public Journal begin() throws IOException {
    Durable.createFolder(folder.disk(), folder.path());
    folder.write(name, entries);
    return this;
  }

  /**
   * Deletes old journals, except those that a record in one of these witness directories refers to.
   * Blocks.
   *
   * @throws IllegalStateException if a record cannot be read, in which case nothing is deleted
   */
  public void sweep(Collection<Path> witnesses) throws IOException {
    Set<Path> old = new HashSet<>(folder.allButNewest(KEPT_JOURNALS));
    old.remove(folder.file(name));
    if (old.isEmpty()) {
      return;
    }
    for (Path each : witnesses) {
      new RecordFile(folder.disk(), each)
          .read()
          .flatMap(RecordFormat.Content::bookmark)
          .ifPresent(bookmark -> old.remove(folder.file(bookmark.journal())));
    }
    for (Path file : old) {
      folder.disk().delete(file);
    }
  }

  JournalFolder folder() {
    return folder;
  }

  /**
   * Returns a new, unique bookmark: a reference from a record's own file to an entry in this
   * journal.
   */
  Bookmark bookmark() {
    return new Bookmark(name, UUID.randomUUID());
  }

  /**
   * Stores a record in the bookmark's entry. The returned future completes when the record is on
   * disk. If the future fails, the entry on disk holds either this record or the previous one, and
   * the caller must not use the bookmark again.
   *
   * @param record one line of JSON
   */
  synchronized CompletableFuture<Void> put(Bookmark bookmark, byte[] record) {
    if (record.length > MAX_ENTRY_BYTES) {
      return CompletableFuture.failedFuture(new IOException("the record is too large"));
    }
    entries.put(bookmark.entry(), record);
    return write();
  }

  /**
   * Writes the journal file again if it has been deleted. Every record file refers to the journal,
   * so no record could be read after a crash without the journal.
   */
  public void restore() {
    if (Files.notExists(folder.file(name))) {
      var unused =
          write()
              .thenRun(
                  () ->
                      LOG.warn(
                          "{} was deleted and has been recreated: do not delete it while the arbiter"
                              + " is running",
                          folder.file(name)));
    }
  }

  private synchronized CompletableFuture<Void> write() {
    CompletableFuture<Void> written = new CompletableFuture<>();
    waiting.add(written);
    if (!writing) {
      writing = true;
      scheduler.after(Duration.ZERO, this::work);
    }
    return written;
  }

  /** Drops an entry from future writes. Call this once no record file refers to the bookmark. */
  void forget(Bookmark bookmark) {
    entries.remove(bookmark.entry());
  }

  private synchronized List<CompletableFuture<Void>> next() {
    List<CompletableFuture<Void>> all = List.copyOf(waiting);
    waiting.clear();
    writing = !all.isEmpty();
    return all;
  }

  private void save() throws IOException {
    try {
      folder.write(name, entries);
    } catch (NoSuchFileException deleted) {
      begin();
    }
  }

  private void work() {
    List<CompletableFuture<Void>> changes = next();
    if (changes.isEmpty()) {
      return;
    }
    try {
      save();
      failing = false;
      changes.forEach(change -> change.complete(null));
    } catch (IOException | RuntimeException | Error e) { // Each record falls back to its own file.
      if (!failing) {
        LOG.warn(
            "cannot write the journal, so simultaneous elections will be slower: {}",
            Failures.describe(e));
      }
      failing = true;
      changes.forEach(change -> change.completeExceptionally(e));
    }
    scheduler.after(WRITE_INTERVAL, this::work);
  }
}
