package dev.regent.node.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Timers of repeated tasks, which may fire somewhat early when the thread is awake anyway. An idle
 * node spends most of its processor time on waking up, and on code that has left the processor's
 * caches. Tasks that run one after the other share both, so a few heartbeats a second carry all
 * others.
 */
final class EarlyTimers {
  private static final Logger LOG = LoggerFactory.getLogger(EarlyTimers.class);

  /** Shorter delays are exact. */
  private static final long SHORTEST_NANOS = 200_000_000;

  /** Tasks that may begin within the same step share one timer of the thread. */
  private static final long STEP_NANOS = SHORTEST_NANOS / 20;

  private final ScheduledExecutorService thread;
  private final long origin = System.nanoTime();

  /** By the time from which they may run. All times count from the origin. */
  private final NavigableMap<Long, Batch> waiting = new TreeMap<>();

  EarlyTimers(ScheduledExecutorService thread) {
    this.thread = thread;
  }

  /** Tasks that run together. Nobody changes it once it has left {@link #waiting}. */
  private static final class Batch {
    private final List<Runnable> tasks = new ArrayList<>();
    private long latest = Long.MAX_VALUE;
    private @Nullable Future<?> timer;

    void stopTimer() {
      if (timer != null) {
        timer.cancel(false);
      }
    }
  }

  /**
   * Runs a task between four fifths of this time and a twentieth more than it.
   *
   * @param task must not block
   * @return cancels the timer
   */
  Runnable schedule(long delayNanos, Runnable task) {
    if (delayNanos < SHORTEST_NANOS) {
      Future<?> exact = thread.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
      return () -> exact.cancel(false);
    }
    long now = System.nanoTime() - origin;
    long earliest = Math.ceilDiv(now + delayNanos / 5 * 4, STEP_NANOS) * STEP_NANOS;
    long latest = (now + delayNanos / 20 * 21) / STEP_NANOS * STEP_NANOS;
    add(task, earliest, latest, now);
    return () -> cancel(task, earliest);
  }

  private synchronized void add(Runnable task, long earliest, long latest, long now) {
    Batch batch = waiting.computeIfAbsent(earliest, from -> new Batch());
    batch.tasks.add(task);
    if (latest < batch.latest) {
      batch.stopTimer();
      batch.latest = latest;
      batch.timer = thread.schedule(() -> run(take(earliest)), latest - now, TimeUnit.NANOSECONDS);
    }
  }

  private synchronized void cancel(Runnable task, long earliest) {
    Batch batch = waiting.get(earliest);
    if (batch != null && batch.tasks.remove(task) && batch.tasks.isEmpty()) {
      take(earliest);
    }
  }

  /** Runs the tasks that may run already; for the thread that has just run another one. */
  void awake(long now) {
    run(takeUntil(now - origin));
  }

  private synchronized List<Runnable> takeUntil(long now) {
    List<Runnable> tasks = new ArrayList<>();
    while (!waiting.isEmpty() && waiting.firstKey() <= now) {
      tasks.addAll(take(waiting.firstKey()));
    }
    return tasks;
  }

  private synchronized List<Runnable> take(long earliest) {
    Batch batch = waiting.remove(earliest);
    if (batch == null) { // Somebody else has been faster.
      return List.of();
    }
    batch.stopTimer();
    return batch.tasks;
  }

  private static void run(List<Runnable> tasks) {
    for (Runnable task : tasks) {
      try {
        task.run();
      } catch (RuntimeException | Error e) { // The other tasks are not to blame.
        LOG.error("a task failed", e);
      }
    }
  }
}
