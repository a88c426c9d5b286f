package dev.regent.node.runtime;

import java.time.Duration;

/**
 * A monotonic clock that stops while this process is paused. It measures how long another member
 * has been silent, so that a pause of this process is not mistaken for a failure of that member.
 * The clock can run slow but never fast. Never use it for a lease that this member holds, because
 * leases expire in real time.
 */
final class AwakeClock {
  /**
   * A longer gap between ticks means that the process was paused. An idle event loop wakes more
   * often than this.
   */
  private static final long MAX_GAP_NANOS = Duration.ofMillis(600).toNanos();

  private record Tick(long at, long awake) {}

  private volatile Tick last;

  AwakeClock(long now) {
    last = new Tick(now, now);
  }

  /** Records that this process is running. */
  void tick(long now) {
    last = new Tick(now, at(now));
  }

  long at(long now) {
    Tick tick = last;
    return tick.awake + Math.min(now - tick.at, MAX_GAP_NANOS);
  }
}
