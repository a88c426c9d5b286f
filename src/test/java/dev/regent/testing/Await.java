package dev.regent.testing;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/**
 * Waits for conditions. An exception in a check ends the wait.
 *
 * @param period the time between two checks
 */
public record Await(Duration period) {
  /** Checks ten times a second. */
  public Await() {
    this(Duration.ofMillis(100));
  }

  /** Fails unless the condition holds within the limit. */
  public void until(Duration limit, Callable<Boolean> condition) {
    until("the condition holds", limit, condition);
  }

  /** Fails with this description unless the condition holds within the limit. */
  public void until(String what, Duration limit, Callable<Boolean> condition) {
    if (!holdsWithin(limit, condition)) {
      throw timeout(what, limit);
    }
  }

  /** Returns the first value that satisfies the condition. A failure shows the last value. */
  public <T> T until(String what, Duration limit, Callable<T> source, Predicate<T> condition) {
    record Checked<V>(V value, boolean holds) {}
    Checked<T> last =
        poll(
            limit,
            () -> {
              T value = source.call();
              return new Checked<>(value, condition.test(value));
            },
            Checked::holds);
    if (!last.holds()) {
      throw timeout(what + "; last seen: " + last.value(), limit);
    }
    return last.value();
  }

  /** Waits until the source returns a value. */
  public <T> T present(String what, Duration limit, Callable<Optional<T>> source) {
    return poll(limit, source, Optional::isPresent).orElseThrow(() -> timeout(what, limit));
  }

  /** Repeats assertions until they hold. After the limit, throws their last failure. */
  public void untilAsserted(Duration limit, Runnable assertions) {
    Optional<AssertionError> failure = poll(limit, () -> failureOf(assertions), Optional::isEmpty);
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  /** Checks repeatedly for this long, and fails if the condition ever holds. */
  public void never(String what, Duration during, Callable<Boolean> condition) {
    if (holdsWithin(during, condition)) {
      throw new AssertionError("should never happen: " + what);
    }
  }

  public boolean holdsWithin(Duration limit, Callable<Boolean> condition) {
    return poll(limit, condition, Boolean::booleanValue);
  }

  /** Returns the first value that satisfies the condition, or else the last one. */
  public <T> T poll(Duration limit, Callable<T> source, Predicate<T> condition) {
    long end = System.nanoTime() + limit.toNanos();
    T value = call(source);
    while (!condition.test(value) && System.nanoTime() - end < 0) {
      elapse(period);
      value = call(source);
    }
    return value;
  }

  /** Lets a time pass that is part of the test's input, such as the duration of a fault. */
  public static void elapse(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static Optional<AssertionError> failureOf(Runnable assertions) {
    try {
      assertions.run();
      return Optional.empty();
    } catch (AssertionError e) {
      return Optional.of(e);
    }
  }

  private static <T> T call(Callable<T> source) {
    try {
      return source.call();
    } catch (RuntimeException e) {
      throw e;
    } catch (InterruptedException e) {
      throw interrupted(e);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private static IllegalStateException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("interrupted", cause);
  }

  private static AssertionError timeout(String what, Duration limit) {
    return new AssertionError("not within " + limit + ": " + what);
  }
}
