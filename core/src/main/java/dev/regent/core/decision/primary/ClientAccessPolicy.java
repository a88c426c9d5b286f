package dev.regent.core.decision.primary;

import dev.regent.core.decision.state.ClientAccess;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.SyncReplication;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;
import java.util.Optional;

/** Decides whether the primary admits clients, and until when (S9, S10, S11). */
public final class ClientAccessPolicy {
  private ClientAccessPolicy() {}

  public static Primary update(Primary before, Event event, DecisionContext context) {
    Primary phase =
        before.access().permitted() || !mayAdmitClients(before, context)
            ? before
            : before.withAccess(before.access().withPermitted(true));
    if (!phase.access().permitted()) {
      return phase;
    }
    Duration lease = context.rules().lease();
    ClientAccess access = phase.access();
    if (phase.isAlone()) {
      boolean due =
          access.admittedUntil().isBefore(context.now().plus(Durations.fraction(lease, 4, 5)))
              || !access.open();
      boolean mayRenew = event instanceof Event.Ticked || isNewlyPermitted(before, phase);
      // Under load, a majority may have granted more than the configured lease.
      Moment until = Moment.later(context.now().plus(lease), access.lease());
      boolean isGranted = until.equals(access.lease()) && until.isAfter(access.admittedUntil());
      return (due || isGranted) && mayRenew ? open(phase, until, context) : phase;
    }
    boolean extended =
        access.lease().isAfter(access.admittedUntil()) && access.lease().isAfter(context.now());
    return extended || isNewlyPermitted(before, phase)
        ? open(phase, access.lease(), context)
        : phase;
  }

  private static boolean isNewlyPermitted(Primary before, Primary phase) {
    return !before.access().permitted() && phase.access().permitted();
  }

  public static Primary open(Primary phase, Moment until, DecisionContext context) {
    context.emit(new Effect.OpenClientAccess(until));
    return phase.withAccess(phase.access().withAdmittedUntil(until));
  }

  /**
   * Whether the new primary may start to admit clients (S9). After a promotion, clients are blocked
   * until the required number of standbys has confirmed WAL beyond the end of recovery. A primary
   * without in-sync standbys needs no confirmation, but with {@code replication.strict} it keeps
   * clients blocked.
   */
  private static boolean mayAdmitClients(Primary phase, DecisionContext context) {
    InSyncSet set = phase.committed().inSync();
    SyncReplication replication = phase.replication();
    Lsn end = phase.promotion().switchLsn();
    if (set.isEmpty()) {
      return !context.rules().commits().strict();
    }
    Optional<Lsn> after = replication.effectiveAfter().map(it -> Lsn.max(end, it));
    return after.isPresent()
        && replication.standbys().confirmedPast(set.copies(), after.get()) >= set.acks();
  }

  /**
   * Ends the special lease of a lone primary when that primary proposes its first in-sync standby.
   * A lone primary has no in-sync standby, and renews its lease without asking the witnesses (S11).
   * From now on another member could be elected, so clients are admitted only under a lease that a
   * majority has granted (S10).
   */
  public static Primary endLoneLease(Primary phase, InSyncSet next, DecisionContext context) {
    if (!phase.isAlone() || next.isEmpty() || !phase.access().permitted()) {
      return phase;
    }
    if (phase.access().lease().isAfter(context.now())) {
      return open(phase, phase.access().lease(), context);
    }
    context.emit(new Effect.BlockClientAccess());
    return phase.withAccess(phase.access().withAdmittedUntil(context.now()));
  }
}
