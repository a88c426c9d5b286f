package dev.regent.node.witness;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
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

  private record Change(Map<UUID, byte[]> entry, CompletableFuture<Void> written) {}

  private final UUID name = UUID.randomUUID();
  private final JournalFolder folder;
  private final Errands errands;

  /** Those that are on disk for certain. */
  private final Map<UUID, byte[]> entries = new ConcurrentHashMap<>();

  private final List<Change> waiting = new ArrayList<>();
  private boolean writing;
  private boolean failing;

  private Journal(JournalFolder folder, Errands errands) {
    this.folder = folder;
    this.errands = errands;
  }

  /** Begins a journal in this folder, beside those of earlier runs. Blocks. */
  public static Journal begin(Path folder) throws IOException {
    // All clusters wait for this thread, so it does nothing else and is there before it is needed.
    var thread =
        new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().daemon().name("journal").factory());
    thread.prestartCoreThread();
    Errands errands =
        (delay, task) -> {
          var unused = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        };
    return begin(new JournalFolder(new LocalDisk(), folder), errands);
  }

  static Journal begin(JournalFolder folder, Errands errands) throws IOException {
    Journal journal = new Journal(folder, errands);
    Durable.createFolder(folder.disk(), folder.path());
    folder.write(journal.name, Map.of());
    return journal;
  }

  /**
   * Deletes the journals of earlier runs that none of these witnesses' folders needs. Blocks.
   *
   * @throws IllegalStateException if a record cannot be read; nothing is deleted then
   */
  public void sweep(Collection<Path> witnesses) throws IOException {
    Set<UUID> needed = new HashSet<>(Set.of(name));
    for (Path each : witnesses) {
      new RecordFile(folder.disk(), each)
          .read()
          .flatMap(RecordFormat.Content::bookmark)
          .ifPresent(bookmark -> needed.add(bookmark.journal()));
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder.path(), "*-*-*-*-*")) {
      for (Path file : files) {
        if (needed.stream().noneMatch(it -> file.toString().contains(it.toString()))) {
          folder.disk().delete(file);
        }
      }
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
   * Completes when the record is on disk. After a failure the disk has it, or the one before.
   *
   * @param record JSON in one line
   */
  synchronized CompletableFuture<Void> put(Bookmark bookmark, byte[] record) {
    if (record.length > LARGEST) {
      return CompletableFuture.failedFuture(new IOException("the record is too large"));
    }
    Change change = new Change(Map.of(bookmark.entry(), record), new CompletableFuture<>());
    waiting.add(change);
    if (!writing) {
      writing = true;
      errands.after(Duration.ZERO, this::work);
    }
    return change.written();
  }

  /** Leaves out of further writes the entry of a bookmark that no file has any more. */
  void forget(Bookmark bookmark) {
    entries.remove(bookmark.entry());
  }

  private synchronized List<Change> next() {
    List<Change> all = List.copyOf(waiting);
    waiting.clear();
    writing = !all.isEmpty();
    return all;
  }

  private void work() {
    List<Change> changes = next();
    if (changes.isEmpty()) {
      return;
    }
    try {
      write(changes);
      failing = false;
      changes.forEach(change -> change.written().complete(null));
    } catch (IOException | RuntimeException | Error e) { // Each record then goes to its own file.
      if (!failing) {
        LOG.warn(
            "cannot write the journal, so many elections at once take longer: {}", e.toString());
      }
      failing = true;
      changes.forEach(change -> change.written().completeExceptionally(e));
    }
    errands.after(PAUSE, this::work);
  }

  private void write(List<Change> changes) throws IOException {
    Map<UUID, byte[]> all = new HashMap<>(entries);
    changes.forEach(change -> all.putAll(change.entry()));
    folder.write(name, all);
    changes.forEach(change -> entries.putAll(change.entry()));
  }
}
