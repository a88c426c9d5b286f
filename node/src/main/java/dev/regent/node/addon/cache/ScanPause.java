package dev.regent.node.addon.cache;

import java.time.Duration;

/** Spaces out a member's scans of its cache, so that they take about 0.5 % of a core. */
final class ScanPause {
  private static final long LONGEST = Duration.ofHours(1).toNanos();

  /** Class loading and a busy machine explain at most this much of the first scan. */
  private static final long FIRST_ALLOWANCE = Duration.ofSeconds(5).toNanos();

  private long previous = -1;

  /**
   * Returns the pause after a scan that took this many nanoseconds. The shorter of the last two
   * scans counts, because class loading or a stalled machine can prolong a single one.
   */
  Duration recordScan(long nanos) {
    long cost = previous < 0 ? nanos - FIRST_ALLOWANCE : Math.min(previous, nanos);
    previous = nanos;
    return Duration.ofNanos(Math.clamp(200 * cost, Work.INTERVAL.toNanos(), LONGEST));
  }
}
