package dev.regent.core.decision.state;

import java.time.Duration;

/**
 * Arithmetic on durations. {@link Duration} multiplies and divides through {@code BigDecimal},
 * which is too slow for code that runs at every decision.
 */
public final class Durations {
  private static final int MAX_DOUBLINGS = 10;

  private Durations() {}

  public static Duration times(long factor, Duration duration) {
    return fraction(duration, factor, 1);
  }

  public static Duration fraction(Duration duration, long numerator, long denominator) {
    return Duration.ofNanos(duration.toNanos() * numerator / denominator);
  }

  public static Duration min(Duration one, Duration other) {
    return one.compareTo(other) <= 0 ? one : other;
  }

  public static Duration max(Duration one, Duration other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  /**
   * Returns an exponential backoff: {@code first}, doubled {@code doublings} times, but at most
   * {@code limit}.
   */
  public static Duration backoff(Duration first, int doublings, Duration limit) {
    return min(limit, times(1L << Math.clamp(doublings, 0, MAX_DOUBLINGS), first));
  }
}
