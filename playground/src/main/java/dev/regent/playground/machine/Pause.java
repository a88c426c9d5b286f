package dev.regent.playground.machine;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/** Sleeps between two polls, or while load is running. */
public final class Pause {
  private Pause() {}

  /** Checks the condition until it holds. Returns false if the limit passes first. */
  public static boolean until(Duration limit, Duration interval, BooleanSupplier condition) {
    long end = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      of(interval);
    }
    return true;
  }

  /** Blocks for the given time. */
  public static void of(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted");
    }
  }
}
