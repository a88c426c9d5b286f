package dev.regent.core.decision;

import dev.regent.core.decision.primary.SuccessorPolicy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Handles a full disk. A primary with a full disk hands over to a standby that has space.
 *
 * <p>A standby with a full disk asks to leave the in-sync set, for two reasons. First, it could not
 * take over in a failover. Second, it could block the promotion of another standby: a failover may
 * need this standby to detach from the old primary, and its witness could not write that fact to
 * the full disk (S4, S5).
 */
final class FullDiskPolicy {
  private FullDiskPolicy() {}

  /**
   * How long the disk must stay full before the primary hands over. A brief shortage, for example
   * during a large sort, causes no handover, because the same query would fill the successor's
   * disk.
   */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(5);

  /**
   * Asks to leave the in-sync set while this standby's disk is full and another in-sync standby has
   * space. The request is repeated, because the primary would otherwise add this standby to the set
   * again.
   */
  static void askToLeaveInSyncSet(Standby phase, Event event, DecisionContext context) {
    ClusterState known = context.facts().clusterState().orElse(null);
    boolean isFull = context.facts().data().shortage().isPresent() && phase.isRunning();
    if (!isFull || known == null || known.inSync().acks() != 1 || !context.hears(known)) {
      return;
    }
    Set<MemberId> others = new HashSet<>(known.inSync().members());
    others.remove(context.me());
    if (hasSpace(others, event, context)) {
      context.ask(Set.of(known.primary()), new Request.Leave());
    }
  }

  /** Hands over if the successor's disk is not full as well; empty if the primary stays. */
  static Optional<Phase> primary(Primary phase, Event event, DecisionContext context) {
    Facts.Data data = context.facts().data();
    boolean due =
        data.shortage().isPresent()
            && !data.shortageSince().isNewerThan(GRACE_PERIOD, context.now())
            && !context.facts().failover().manual()
            && SuccessorPolicy.isSettled(phase, context);
    Optional<MemberId> target = due ? SuccessorPolicy.successor(phase, context) : Optional.empty();
    if (target.isEmpty()
        || SuccessorPolicy.objection(target.get(), phase, context).isPresent()
        || !hasSpace(Set.of(target.get()), event, context)) {
      return Optional.empty();
    }
    context.warn(
        "this member is short of disk space (%s): handing over to %s, which has free space",
        data.shortage().orElseThrow(), target.get());
    return Optional.of(HandoverPolicy.begin(phase, target, Duration.ZERO, context));
  }

  /**
   * Asks these members after each check of the disk, and returns true when one of them is ready.
   */
  private static boolean hasSpace(Set<MemberId> members, Event event, DecisionContext context) {
    boolean due = event instanceof Event.DiskSpaceSeen;
    return context.pollStatus(due, members, event).filter(MemberStatus::ready).isPresent();
  }
}
