package dev.regent.playground.machine;

import java.time.Duration;
import java.util.concurrent.CancellationException;

/** Sleeps between two polls, or while load is running. */
public final class Pause {
  private Pause() {}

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
