package dev.regent.node.witness;

import dev.regent.node.disk.Disk;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.LocalDisk;
import dev.regent.node.runtime.DiskThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest records of a process's many witnesses, until each is in its own file. All that come at
 * the same time share one write. Only one process may have it open.
 */
public final class Journal {
  private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

  /** Every write repeats all entries, so a large one would slow the other clusters. */
  static final int LARGEST = 8192;

  /** Between two writes, so that more records share the second. */
  private static final Duration PAUSE = Duration.ofMillis(10);

  /** Until entries that are not needed any more leave the disk. */
  private static final Duration UNTIDY = Duration.ofSeconds(1);

  private record Change(Map<String, byte[]> entries, CompletableFuture<Void> written) {}

  private final JournalFile file;
  private final Errands errands;
  private final String identity;

  /** Those that are on disk for certain. */
  private final Map<String, byte[]> entries;

  private final List<Change> waiting = new ArrayList<>();
  private boolean writing;
  private boolean untidy;
  private boolean failing;

  private Journal(JournalFile file, Errands errands, JournalFile.Content content) {
    this.file = file;
    this.errands = errands;
    this.identity = content.identity();
    this.entries = new ConcurrentHashMap<>(content.entries());
  }

  /** Reads the journal in this folder, or begins one. Blocks. Throws if it is damaged. */
  public static Journal open(Path folder) throws IOException {
    return open(new LocalDisk(), DiskThreads::after, folder);
  }

  static Journal open(Disk disk, Errands errands, Path folder) throws IOException {
    Durable.createFolder(disk, folder);
    JournalFile file = new JournalFile(disk, folder);
    Optional<JournalFile.Content> found = file.read();
    JournalFile.Content content =
        found.orElseGet(() -> new JournalFile.Content(UUID.randomUUID().toString(), Map.of()));
    if (found.isEmpty()) {
      file.write(content);
    }
    return new Journal(file, errands, content);
  }

  /** What is on disk for certain; later changes show in it. */
  JournalFile.Content content() {
    return new JournalFile.Content(identity, entries);
  }

  /** One that no file has had. */
  Bookmark bookmark(Path folder) {
    return new Bookmark(identity, UUID.randomUUID().toString(), folder.toString());
  }

  /**
   * Completes when the record is on disk. After a failure the disk has it, or the one before.
   *
   * @param record JSON in one line
   */
  CompletableFuture<Void> put(Bookmark bookmark, byte[] record) {
    return record.length > LARGEST
        ? CompletableFuture.failedFuture(new IOException("the record is too large"))
        : change(Map.of(bookmark.entry(), record));
  }

  /** Drops the entry of a bookmark that no file has any more. */
  synchronized void forget(Bookmark bookmark) {
    if (entries.remove(bookmark.entry()) != null && !untidy) {
      untidy = true;
      errands.after(
          UNTIDY,
          () -> {
            var unused = tidy();
          });
    }
  }

  /** Removes from the disk what was forgotten. */
  public synchronized CompletableFuture<Void> tidy() {
    untidy = false;
    return change(Map.of());
  }

  private synchronized CompletableFuture<Void> change(Map<String, byte[]> changed) {
    Change change = new Change(changed, new CompletableFuture<>());
    waiting.add(change);
    if (!writing) {
      writing = true;
      errands.after(Duration.ZERO, this::work);
    }
    return change.written();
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
    } catch (IOException | RuntimeException e) {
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
    Map<String, byte[]> all = new HashMap<>(entries);
    changes.forEach(change -> all.putAll(change.entries()));
    file.write(new JournalFile.Content(identity, all));
    changes.forEach(change -> entries.putAll(change.entries()));
  }
}
