package dev.regent.core.voter;

import dev.regent.protocol.messages.Request;

/**
 * The leases that a witness has granted to one primary (S10). That primary can change the duration
 * at any time, and its heartbeats can arrive out of order. A heartbeat with a shorter duration
 * therefore never shortens a lease that was granted before.
 *
 * @param nanos the duration that the last heartbeat asked for
 * @param until the time at which all granted leases have expired
 * @param othersUntil the time at which all leases with another duration have expired
 */
public record GrantedLease(long nanos, long until, long othersUntil) {
  /** Stands for any time in the past, so that equivalent states are equal. */
  private static final long EXPIRED = Long.MIN_VALUE;

  /** Returns the state of a witness that has no lease to wait for. */
  static GrantedLease none(long now) {
    return new GrantedLease(0, now, EXPIRED);
  }

  /**
   * Returns what a witness must assume after a start: it may have granted the lease in its record
   * just before.
   */
  static GrantedLease beforeStart(long recordedNanos, long startedAt) {
    return none(startedAt).renewed(recordedNanos, startedAt);
  }

  /** Adds the lease of a heartbeat that is acknowledged now. */
  GrantedLease renewed(long asked, long now) {
    long others = asked == nanos ? othersUntil : until;
    return new GrantedLease(
        asked,
        Math.max(until, now + Request.Heartbeat.withClockMargin(asked)),
        now < others ? others : EXPIRED);
  }

  /**
   * Returns the duration that the witness record must contain. The record keeps a longer duration
   * until that lease has expired, because this witness relies on the record after a restart, and so
   * does another witness that has lost its own record (S2).
   */
  long toRecord(long recordedNanos, long now) {
    return now < othersUntil ? Math.max(recordedNanos, nanos) : nanos;
  }
}
