package dev.regent.docker;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Waits for conditions. No other class in this package sleeps.
 *
 * @param period the time between two checks
 */
public record Await(Duration period) {

  /** Checks ten times a second. */
  public Await() {
    this(Duration.ofMillis(100));
  }

  /** Returns a copy that checks less often, because each check costs the members some work. */
  Await every(Duration longer) {
    return new Await(longer);
  }

  /** Waits until the condition holds. */
  public void until(String what, Duration deadline, BooleanSupplier condition) {
    present(what, deadline, () -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty());
  }

  /** Waits until the supplier returns a value. */
  public <T> T present(String what, Duration deadline, Supplier<Optional<T>> question) {
    long end = System.nanoTime() + deadline.toNanos();
    do {
      Optional<T> answer = question.get();
      if (answer.isPresent()) {
        return answer.get();
      }
      pause();
    } while (System.nanoTime() < end);
    throw new AssertionError("not within " + deadline + ": " + what);
  }

  /** Repeats assertions until they hold. After the deadline, throws their last failure. */
  public void untilAsserted(Duration deadline, Runnable assertions) {
    long end = System.nanoTime() + deadline.toNanos();
    while (System.nanoTime() < end) {
      try {
        assertions.run();
        return;
      } catch (AssertionError e) {
        pause();
      }
    }
    assertions.run();
  }

  /** Lets a time pass that is part of the test's input, such as the duration of a fault. */
  public static void elapse(Duration time) {
    new Await(time).pause();
  }

  /** Checks repeatedly for this long, and fails if the condition ever holds. */
  public void never(String what, Duration during, BooleanSupplier condition) {
    long end = System.nanoTime() + during.toNanos();
    do {
      if (condition.getAsBoolean()) {
        throw new AssertionError("should never happen: " + what);
      }
      pause();
    } while (System.nanoTime() < end);
  }

  private void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(period.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
