package dev.regent.node.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Timers of repeated tasks, which may fire somewhat early when the thread is awake anyway. An idle
 * node spends most of its processor time on waking up, and on code that has left the processor's
 * caches. Tasks that run one after the other share both, so a few heartbeats a second carry all
 * others.
 */
final class EarlyTimers {
  /** Shorter delays are exact. */
  private static final long SHORTEST_NANOS = 200_000_000;

  /** Longer ones end at a multiple of this, so that those of many clusters end together. */
  private static final long STEP_NANOS = SHORTEST_NANOS / 20;

  private final ScheduledExecutorService thread;
  private final ConcurrentSkipListSet<Timer> waiting = new ConcurrentSkipListSet<>();
  private final AtomicLong number = new AtomicLong();

  EarlyTimers(ScheduledExecutorService thread) {
    this.thread = thread;
  }

  /** A task that may run from {@code earliest} on. */
  private final class Timer implements Comparable<Timer> {
    private final long earliest;
    private final long id = number.incrementAndGet();
    private final Runnable task;
    private volatile Future<?> latest = CompletableFuture.completedFuture(null);

    Timer(long earliest, Runnable task) {
      this.earliest = earliest;
      this.task = task;
    }

    void cancel() {
      waiting.remove(this);
      latest.cancel(false);
    }

    void fire() {
      latest.cancel(false);
      if (waiting.remove(this)) { // Nobody else has been faster.
        task.run();
      }
    }

    @Override
    public int compareTo(Timer other) {
      int byTime = Long.signum(earliest - other.earliest);
      return byTime == 0 ? Long.compare(id, other.id) : byTime;
    }
  }

  /**
   * Runs a task between four fifths of this time and a twentieth more than it.
   *
   * @param task must not block
   * @return cancels the timer
   */
  Runnable schedule(long delayNanos, Runnable task) {
    boolean exact = delayNanos < SHORTEST_NANOS;
    long now = System.nanoTime();
    Timer timer = new Timer(now + (exact ? delayNanos : delayNanos / 5 * 4), task);
    waiting.add(timer);
    long latest = delayNanos / 20 * 21;
    timer.latest =
        thread.schedule(
            timer::fire,
            exact ? delayNanos : latest - Math.floorMod(now + latest, STEP_NANOS),
            TimeUnit.NANOSECONDS);
    return timer::cancel;
  }

  /** Runs the tasks that may run already; for the thread that has just run another one. */
  void awake(long now) {
    for (Timer next : waiting) {
      if (next.earliest - now > 0) {
        return;
      }
      next.fire();
    }
  }
}
