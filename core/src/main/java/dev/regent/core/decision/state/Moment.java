package dev.regent.core.decision.state;

import java.time.Duration;

/**
 * A point in time on this member's monotonic clock. The clock's origin is arbitrary, so no value
 * has a special meaning: a time that may be missing is an {@code Optional}.
 *
 * @param nanos a value of {@code System.nanoTime()}
 */
public record Moment(long nanos) {
  public Moment plus(Duration duration) {
    return new Moment(nanos + duration.toNanos());
  }

  /** Returns the time from the earlier moment to this one; negative if that moment is later. */
  public Duration since(Moment earlier) {
    return Duration.ofNanos(nanos - earlier.nanos);
  }

  public boolean isAfter(Moment other) {
    return nanos - other.nanos > 0;
  }

  public boolean isBefore(Moment other) {
    return other.isAfter(this);
  }

  /** Whether more than {@code age} has passed since this moment. */
  public boolean isOlderThan(Duration age, Moment now) {
    return now.nanos - nanos > age.toNanos();
  }

  /** Whether less than {@code age} has passed since this moment. */
  public boolean isNewerThan(Duration age, Moment now) {
    return now.nanos - nanos < age.toNanos();
  }

  public static Moment later(Moment one, Moment other) {
    return one.isAfter(other) ? one : other;
  }
}
