package dev.regent.node.runtime;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The end of a wait, by the monotonic clock. Every wait checks its condition at least once, even if
 * the deadline has already passed. Thread-safe. This class uses only the JDK, because the guard
 * runs it too.
 */
public final class Deadline {
  private static final Duration CENTURY = Duration.ofDays(36_500);

  private final LongSupplier clock;
  private final long limitNanos;
  private volatile long end;

  private Deadline(Duration limit, Duration remaining, LongSupplier clock) {
    this.clock = clock;
    this.limitNanos = limit.toNanos();
    this.end = clock.getAsLong() + remaining.toNanos();
  }

  /** A condition whose check may fail. */
  @FunctionalInterface
  public interface Condition<E extends Exception> {
    boolean holds() throws E, InterruptedException;
  }

  /** An attempt that returns empty if it should be repeated. */
  @FunctionalInterface
  public interface Attempt<T, E extends Exception> {
    Optional<T> run() throws E, InterruptedException;
  }

  /** Returns the deadline that is this far in the future. */
  public static Deadline after(Duration limit) {
    return after(limit, System::nanoTime);
  }

  /** Returns a deadline by a clock that counts nanoseconds, which a test can replace. */
  public static Deadline after(Duration limit, LongSupplier clock) {
    return new Deadline(limit, limit, clock);
  }

  /** Returns a deadline that has already passed. {@link #renew} grants it this limit. */
  public static Deadline expired(Duration limit) {
    return new Deadline(limit, Duration.ZERO, System::nanoTime);
  }

  /**
   * Returns a deadline that never passes. Use it only if something else limits the wait, such as a
   * check for progress or an operator who can interrupt the command.
   */
  public static Deadline none() {
    return after(CENTURY);
  }

  /** Blocks for a fixed time. To wait for a condition, use {@link #await}. */
  public static void pause(Duration time) throws InterruptedException {
    Thread.sleep(time);
  }

  /**
   * Blocks for at most this time. An interrupt or {@link LockSupport#unpark} ends the wait early.
   */
  public static void park(Duration time) {
    LockSupport.parkNanos(time.toNanos());
  }

  /**
   * Begins the wait again after each interrupt, and interrupts this thread again when the wait has
   * ended. The wait must have its own deadline.
   */
  public static boolean despiteInterrupts(Condition<RuntimeException> wait) {
    boolean interrupted = Thread.interrupted();
    try {
      while (true) {
        try {
          return wait.holds();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  public boolean hasPassed() {
    return clock.getAsLong() - end >= 0;
  }

  /**
   * Whether the deadline would have passed if it had been granted this limit instead of its own.
   */
  public boolean hasPassedWithLimit(Duration limit) {
    return clock.getAsLong() - (end - limitNanos) >= limit.toNanos();
  }

  /** Returns the time that is left, which is zero if the deadline has passed. */
  public Duration remaining() {
    return Duration.ofNanos(Math.max(0, end - clock.getAsLong()));
  }

  /** Grants the whole limit again, for example after progress or after periodic work. */
  public synchronized void renew() {
    end = clock.getAsLong() + limitNanos;
  }

  /** Postpones the deadline. */
  public synchronized void extend(Duration time) {
    end += time.toNanos();
  }

  /** Sleeps for the interval and returns true, or returns false if the deadline has passed. */
  public boolean waitToRetry(Duration interval) throws InterruptedException {
    if (hasPassed()) {
      return false;
    }
    pause(interval);
    return true;
  }

  /** Checks the condition until it holds. Returns false if the deadline passes first. */
  public <E extends Exception> boolean await(Duration interval, Condition<E> condition)
      throws E, InterruptedException {
    while (!condition.holds()) {
      if (!waitToRetry(interval)) {
        return false;
      }
    }
    return true;
  }

  /** Repeats the attempt until it has a result. Returns empty if the deadline passes first. */
  public <T, E extends Exception> Optional<T> poll(Duration interval, Attempt<T, E> attempt)
      throws E, InterruptedException {
    Optional<T> result = attempt.run();
    while (result.isEmpty() && waitToRetry(interval)) {
      result = attempt.run();
    }
    return result;
  }

  /**
   * Checks the condition after each notification, until it holds or the deadline passes. The caller
   * must hold the monitor.
   */
  public void awaitNotified(Object monitor, BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean() && !hasPassed()) {
      TimeUnit.NANOSECONDS.timedWait(monitor, remaining().toNanos());
    }
  }
}
