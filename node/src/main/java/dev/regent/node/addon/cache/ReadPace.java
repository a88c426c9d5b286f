package dev.regent.node.addon.cache;

import dev.regent.node.runtime.Deadline;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Limits the rate of the reads that warm a cache, and lowers it while others need the disk. */
final class ReadPace implements WarmingPlan.Pace {
  /** A short read takes a disk as long as a read of this size. */
  private static final long MIN_CHARGE = 64_000;

  private static final int BUSY_FACTOR = 8;
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

  /** Shorter waits are added up, because each one wakes the thread. */
  private static final long MIN_WAIT = Duration.ofMillis(20).toNanos();

  private final LongSupplier rate;
  private final BooleanSupplier isDiskBusy;
  private final Time time;
  private Deadline nextCheck;
  private long nextReadAt;
  private long bytesPerSecond;

  /** A monotonic clock. */
  interface Time {
    Time SYSTEM = new Time() {};

    default long nanos() {
      return System.nanoTime();
    }

    default void sleep(long nanos) throws InterruptedException {
      Deadline.pause(Duration.ofNanos(nanos));
    }
  }

  /**
   * Creates the pace for one pass.
   *
   * @param rate the current limit in bytes per second; 0 if the reads must stop
   */
  ReadPace(LongSupplier rate, BooleanSupplier isDiskBusy, Time time) {
    this.rate = rate;
    this.isDiskBusy = isDiskBusy;
    this.time = time;
    nextReadAt = time.nanos();
    nextCheck = Deadline.after(Duration.ZERO, time::nanos);
  }

  @Override
  public boolean throttle(long bytes) throws InterruptedException {
    long now = time.nanos();
    if (nextCheck.hasPassed()) {
      nextCheck = Deadline.after(CHECK_INTERVAL, time::nanos);
      bytesPerSecond = rate.getAsLong();
      if (bytesPerSecond > 0 && isDiskBusy.getAsBoolean()) {
        bytesPerSecond /= BUSY_FACTOR;
      }
    }
    if (bytesPerSecond == 0) {
      return false;
    }
    // Time that a slow disk has lost is not made up in a burst.
    long start = now - nextReadAt > MIN_WAIT ? now - MIN_WAIT : nextReadAt;
    nextReadAt = start + Math.max(bytes, MIN_CHARGE) * 1_000_000_000 / bytesPerSecond;
    if (nextReadAt - now >= MIN_WAIT) {
      time.sleep(nextReadAt - now);
    }
    return true;
  }
}
