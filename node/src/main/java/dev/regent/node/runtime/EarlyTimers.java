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
 * Coalesces the timers of repeated tasks: a timer may fire slightly early if the event loop is
 * already awake. An idle node spends most of its CPU time on wakeups and cache misses, so running
 * the other periodic tasks together with the heartbeats saves most of that time.
 */
final class EarlyTimers {
  private static final Logger LOG = LoggerFactory.getLogger(EarlyTimers.class);

  /** Timers with a shorter delay are not coalesced. */
  private static final long MIN_COALESCED_NANOS = 200_000_000;

  /** Due times are rounded to this step, so that tasks can share a timer. */
  private static final long STEP_NANOS = MIN_COALESCED_NANOS / 20;

  private final ScheduledExecutorService thread;
  private final long origin = System.nanoTime();

  /**
   * The batches, by the earliest time at which they may run. Times are relative to {@link #origin}.
   */
  private final NavigableMap<Long, Batch> waiting = new TreeMap<>();

  EarlyTimers(ScheduledExecutorService thread) {
    this.thread = thread;
  }

  /** Tasks that run together. A batch is not modified after its removal from {@link #waiting}. */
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
   * Runs a task after 80% to 105% of the delay.
   *
   * @param task must not block
   * @return an action that cancels the timer
   */
  Runnable schedule(long delayNanos, Runnable task) {
    if (delayNanos < MIN_COALESCED_NANOS) {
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

  /**
   * Runs the tasks whose earliest time has passed. The event loop calls this when it is awake
   * anyway.
   */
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
    if (batch == null) { // The batch has already run or was cancelled.
      return List.of();
    }
    batch.stopTimer();
    return batch.tasks;
  }

  private static void run(List<Runnable> tasks) {
    for (Runnable task : tasks) {
      try {
        task.run();
        // One failure must not keep the other tasks from running.
      } catch (RuntimeException | Error e) {
        LOG.error("internal error in a background task", e);
      }
    }
  }
}
