package dev.regent.node.witness;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.LocalDisk;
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
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest records of this process's many witnesses, until each is in its own file. All that come
 * at the same time share one write. No other process ever writes to it.
 */
public final class Journal {
  private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

  /** Every write repeats all entries, so a large one would slow the other clusters. */
  private static final int LARGEST = 8192;

  /** Between two writes, so that more records share the second. */
  private static final Duration PAUSE = Duration.ofMillis(10);

  /** Of earlier runs. A record that needs one may be where nobody looks for it. */
  static final int SPARED = 100;

  private final UUID name = UUID.randomUUID();
  private final JournalFolder folder;
  private final Errands errands;

  /** A write that fails may have reached the disk, so no later one goes back behind it. */
  private final Map<UUID, byte[]> entries = new ConcurrentHashMap<>();

  private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
  private boolean writing;
  private boolean failing;

  Journal(JournalFolder folder, Errands errands) {
    this.folder = folder;
    this.errands = errands;
  }

  /** A journal in this folder, beside those of earlier runs. Use it after {@link #begin}. */
  public static Journal in(Path folder) {
    // All clusters wait for this thread, so it does nothing else and is there before it is needed.
    var thread =
        new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().daemon().name("journal").factory());
    thread.prestartCoreThread();
    Errands errands =
        (delay, task) -> {
          var unused = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        };
    return new Journal(new JournalFolder(new LocalDisk(), folder), errands);
  }

  /** Creates its file. Blocks. */
  public Journal begin() throws IOException {
    Durable.createFolder(folder.disk(), folder.path());
    folder.write(name, entries);
    return this;
  }

  /**
   * Deletes the journals of long ago, but for those that these witnesses' folders need. Blocks.
   *
   * @throws IllegalStateException if a record cannot be read; nothing is deleted then
   */
  public void sweep(Collection<Path> witnesses) throws IOException {
    Set<Path> old = new HashSet<>(folder.allButNewest(SPARED));
    old.remove(folder.file(name));
    for (Path each : old.isEmpty() ? List.<Path>of() : witnesses) {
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

  /** One that no file has had. */
  Bookmark bookmark() {
    return new Bookmark(name, UUID.randomUUID());
  }

  /**
   * Completes when the record is on disk. After a failure the disk has it or the one before, and
   * nothing more may be put under this bookmark.
   *
   * @param record JSON in one line
   */
  synchronized CompletableFuture<Void> put(Bookmark bookmark, byte[] record) {
    if (record.length > LARGEST) {
      return CompletableFuture.failedFuture(new IOException("the record is too large"));
    }
    entries.put(bookmark.entry(), record);
    return write();
  }

  /** Writes the journal anew if somebody has deleted it: after a crash every record needs it. */
  public void restore() {
    if (Files.notExists(folder.file(name))) {
      var unused =
          write()
              .thenRun(
                  () ->
                      LOG.warn(
                          "{} was gone, and is there again: do not delete it", folder.file(name)));
    }
  }

  private synchronized CompletableFuture<Void> write() {
    CompletableFuture<Void> written = new CompletableFuture<>();
    waiting.add(written);
    if (!writing) {
      writing = true;
      errands.after(Duration.ZERO, this::work);
    }
    return written;
  }

  /** Leaves out of further writes the entry of a bookmark that no file has any more. */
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
    } catch (IOException | RuntimeException | Error e) { // Each record then goes to its own file.
      if (!failing) {
        LOG.warn(
            "cannot write the journal, so many elections at once take longer: {}", e.toString());
      }
      failing = true;
      changes.forEach(change -> change.completeExceptionally(e));
    }
    errands.after(PAUSE, this::work);
  }
}
