package dev.regent.node.observation.environment;

import java.time.Duration;
import java.time.Instant;

/**
 * The delays of one kind within one hour. The names of the fields and kinds are stored on disk.
 *
 * @param atMillis when the longest delay ended, in milliseconds since 1970
 * @param millis the duration of the longest delay
 * @param count the number of delays
 */
public record Stall(Kind kind, long atMillis, long millis, long count) {
  /** A longer delay is an outage, which a failover is meant to end. No lease should cover it. */
  private static final Duration OUTAGE = Duration.ofSeconds(30);

  private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

  /**
   * What was delayed. The last four kinds measure a renewal gap: the time from the start of one
   * lease until the primary has the next one or learns of its successor.
   */
  public enum Kind {
    /** The node did not run its timers. */
    PAUSE,
    /** The wall clock jumped ahead of the monotonic clock, as it does after a suspension. */
    CLOCK_JUMP,
    /** A majority was slow to acknowledge a heartbeat. */
    ROUND_TRIP,
    /** A small write was slow to reach the disk. */
    FSYNC,
    /** The lease was renewed shortly before it would have expired. */
    NEAR_MISS,
    /** The lease expired and was then renewed. */
    LAPSE,
    /** The lease expired while this node was paused, and another member became the primary. */
    FAILOVER_AFTER_PAUSE,
    /** The lease expired for another reason, and another member became the primary. */
    FAILOVER_AFTER_LAPSE
  }

  public Instant at() {
    return Instant.ofEpochMilli(atMillis);
  }

  public boolean isOutage() {
    return millis > OUTAGE.toMillis();
  }

  /** Outages are kept apart, because they would hide the shorter delays of the same hour. */
  boolean belongsWith(Stall other) {
    return kind == other.kind
        && isOutage() == other.isOutage()
        && atMillis / HOUR_MILLIS == other.atMillis / HOUR_MILLIS;
  }

  Stall earlierBy(long offsetMillis) {
    return new Stall(kind, atMillis - offsetMillis, millis, count);
  }

  Stall plus(Stall other) {
    Stall longest = other.millis > millis ? other : this;
    return new Stall(kind, longest.atMillis, longest.millis, count + other.count);
  }
}
