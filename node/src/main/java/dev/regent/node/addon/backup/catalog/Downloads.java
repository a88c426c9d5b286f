package dev.regent.node.addon.backup.catalog;

import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Downloads the segments of a range in parallel, and returns the results in order. */
public final class Downloads<T> implements AutoCloseable {
  private static final int THREADS = 4;

  private final WalRange range;
  private final Download<T> download;
  private final ExecutorService threads =
      Threads.boundedPool("fetching WAL", THREADS, Duration.ofSeconds(10));
  private final Queue<Future<T>> pending = new ArrayDeque<>();
  private long next;

  /** Downloads the segment with this number. */
  public interface Download<T> {
    T run(long number) throws IOException, InterruptedException;
  }

  public Downloads(WalRange range, Download<T> download) {
    this.range = range;
    this.download = download;
    this.next = range.first();
  }

  /** Starts the downloads up to a segment number, and waits for the next segment. */
  public T next(long horizon) throws BackupException, InterruptedException {
    while (next + pending.size() <= Math.min(horizon, range.last())) {
      long number = next + pending.size();
      pending.add(threads.submit(() -> download.run(number)));
    }
    String name = range.segment(next++).name();
    try {
      return pending.remove().get();
    } catch (ExecutionException e) {
      throw new BackupException(
          "the WAL segment %s cannot be read: %s".formatted(name, Failures.describeRootCause(e)),
          e);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    Deadline.despiteInterrupts(() -> threads.awaitTermination(1, TimeUnit.MINUTES));
  }
}
