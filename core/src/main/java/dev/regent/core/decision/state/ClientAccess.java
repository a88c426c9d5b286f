package dev.regent.core.decision.state;

import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * Whether clients may connect to the primary, according to this member's last instruction to the
 * fence. The fence may have blocked clients since that instruction.
 *
 * @param permitted whether this primary may admit clients at all. It becomes true after the
 *     promotion, as soon as no failover can lose the data that clients would see (S9)
 * @param lease the expiry time of the lease that a majority granted
 * @param formerLease the expiry time of the last lease that the previous voters may have granted
 * @param admittedUntil the time until which this member last told the fence to admit clients
 * @param open whether the fence admits clients, according to its last report
 */
@RecordBuilder
public record ClientAccess(
    boolean permitted, Moment lease, Moment formerLease, Moment admittedUntil, boolean open)
    implements ClientAccessBuilder.With {
  public static ClientAccess blocked(Moment now) {
    return new ClientAccess(false, now, now, now, false);
  }

  public ClientAccess withLeaseExtendedTo(Moment until) {
    return withLease(Moment.later(lease, until));
  }
}
