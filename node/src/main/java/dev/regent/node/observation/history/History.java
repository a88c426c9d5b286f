package dev.regent.node.observation.history;

import dev.regent.core.report.Change;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's recent changes, in memory and on disk. Adding a change never blocks. Subscribers,
 * which this class calls followers, receive each change before it is written to disk. If the disk
 * hangs for a long time, the write queue overflows and some changes are missing from the file.
 */
public final class History {
  /** The name of the history file in the witness directory. */
  public static final String FILE = "history.jsonl";

  private static final Logger LOG = LoggerFactory.getLogger(History.class);

  /** How many entries are kept. Each takes a few hundred bytes. */
  private static final int MAX_ENTRIES = 500;

  private static final int MAX_QUEUED = 1000;

  private final MemberId member;
  private final HistoryFile file;
  private final Executor writer = new SerialExecutor(MAX_QUEUED, () -> {});

  /**
   * Writes the file on a separate thread. Even if the disk hangs, entries can therefore still be
   * added and passed to the followers, including the entry that reports the hang.
   */
  private final Executor disk = new SerialExecutor(MAX_QUEUED, () -> {});

  // Used by the writer's thread only.
  private final List<Predicate<Entry>> followers = new ArrayList<>();
  private volatile List<Entry> entries = List.of();

  /** Opens the history in this directory, and loads its existing entries in the background. */
  public History(MemberId member, Path folder) {
    this.member = member;
    this.file = new HistoryFile(folder.resolve(FILE), MAX_ENTRIES);
    writer.execute(() -> entries = file.read());
  }

  /** Adds a change that happens now. */
  public void add(Change change) {
    add(change, System.nanoTime());
  }

  /**
   * Adds a change that happened earlier.
   *
   * @param at the time of the change, as a value of {@code System.nanoTime()}
   */
  public void add(Change change, long at) {
    Instant time = Instant.now().minusNanos(System.nanoTime() - at);
    writer.execute(() -> write(time, change));
  }

  /** Returns all entries, oldest first. */
  public List<Entry> entries() {
    return entries;
  }

  /**
   * Passes all entries after this number to the follower, and then each new one.
   *
   * @param follower must not block; returns false to receive no more entries
   */
  public void follow(long after, Predicate<Entry> follower) {
    writer.execute(
        () -> {
          if (entries.stream().filter(entry -> entry.number() > after).allMatch(follower)) {
            followers.add(follower);
          }
        });
  }

  /** Passes each new entry to the follower, as {@link #follow} does. */
  public void followNew(Predicate<Entry> follower) {
    writer.execute(() -> followers.add(follower));
  }

  /** Removes a follower. */
  public void leave(Predicate<Entry> follower) {
    writer.execute(() -> followers.remove(follower));
  }

  /**
   * Waits until all entries so far have been written to the file. Returns false if the wait times
   * out or is interrupted.
   */
  public boolean awaitSaved(Duration atMost) {
    CountDownLatch saved = new CountDownLatch(1);
    writer.execute(() -> disk.execute(saved::countDown));
    try {
      return saved.await(atMost.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void write(Instant at, Change change) {
    long number = entries.isEmpty() ? 1 : entries.getLast().number() + 1;
    Entry entry = Entry.of(number, at, member, change);
    List<Entry> all = new ArrayList<>(entries);
    all.add(entry);
    entries = List.copyOf(all.subList(Math.max(0, all.size() - MAX_ENTRIES), all.size()));
    followers.removeIf(follower -> !follower.test(entry));
    List<Entry> now = entries;
    disk.execute(() -> save(entry, now));
  }

  private void save(Entry entry, List<Entry> all) {
    String failure = file.append(entry, all);
    if (!failure.isEmpty()) {
      LOG.warn(
          "the history file cannot be written, so new entries are kept in memory only: {}",
          failure);
    }
  }
}
