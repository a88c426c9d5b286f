package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Delay;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.PrimaryProbe;
import dev.regent.core.values.PortState;
import dev.regent.protocol.status.WaitReason;
import dev.regent.protocol.values.ClusterState;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells a slow primary from a dead one. While the primary's kernel accepts connections, it also
 * holds the clients' sessions, so a standby waits for half of {@code timing.hold} before it becomes
 * a candidate. This only delays an election: gossip and the witnesses still decide (S3).
 */
final class SlowPrimaryPolicy {
  private SlowPrimaryPolicy() {}

  /** Records the result of a probe, and begins the next one if it is due. */
  static void learn(Phase phase, Event event, DecisionContext context) {
    ClusterState state = context.facts().clusterState().orElse(null);
    if (state == null) {
      return;
    }
    Moment now = context.now();
    if (event instanceof Event.PrimaryProbed(PortState result)) {
      probe(state, context)
          .filter(PrimaryProbe::isPending)
          .ifPresent(it -> record(it.answered(result, now), context));
    }
    Optional<PrimaryProbe> last = probe(state, context);
    if (needsProbe(phase, state, context) && last.map(it -> it.isDue(now)).orElse(true)) {
      context.emit(new Effect.ProbePrimary(state.primary()));
      record(
          last.map(it -> it.repeated(now)).orElseGet(() -> PrimaryProbe.first(state.epoch(), now)),
          context);
    }
  }

  /**
   * The probes begin as soon as a heartbeat is overdue, so that a dead machine has timed out before
   * its lease expires.
   */
  private static boolean needsProbe(Phase phase, ClusterState state, DecisionContext context) {
    Facts facts = context.facts();
    boolean isUndecided =
        phase instanceof Phase.Standby
            || (phase instanceof Phase.Candidate it && !it.voteRound().isPastPreVote());
    boolean isOverdue =
        !facts.witnesses().hearsInTime(state, context.now())
            || facts.lost().contains(state.primary());
    return isUndecided && isOverdue && mayResume(state, context);
  }

  /**
   * Returns the wait for a primary whose machine responds. After a network outage it begins when
   * the network is back, because TCP retransmits the heartbeats only later.
   */
  static Optional<Delay> delay(ClusterState state, DecisionContext context) {
    Moment leaseEnd = leaseEnd(context);
    Moment heardAt = context.facts().witnesses().heardAt();
    String subject = "a heartbeat of " + state.primary() + ", whose machine still responds";
    return probe(state, context)
        .filter(it -> it.mayBeAlive() && mayResume(state, context))
        .map(it -> Moment.later(leaseEnd, it.since()).plus(hold(context).dividedBy(2)))
        .map(end -> Delay.of(WaitReason.HEARTBEAT, state.primary(), subject, heardAt).endingAt(end))
        .filter(it -> it.isPending(context.now()));
  }

  /** Whether another member is the primary, and could still continue with its sessions. */
  private static boolean mayResume(ClusterState state, DecisionContext context) {
    return hold(context).isPositive()
        && context.now().isBefore(leaseEnd(context).plus(hold(context)))
        && !state.primary().equals(context.me())
        && !context.facts().hasResigned(state.epoch());
  }

  private static Optional<PrimaryProbe> probe(ClusterState state, DecisionContext context) {
    return context.facts().elections().probe().filter(it -> it.epoch().equals(state.epoch()));
  }

  private static void record(PrimaryProbe probe, DecisionContext context) {
    context.recordElections(context.facts().elections().withProbe(Optional.of(probe)));
  }

  private static Moment leaseEnd(DecisionContext context) {
    return context.facts().witnesses().leaseEnd(context.rules().lease());
  }

  private static Duration hold(DecisionContext context) {
    return context.rules().timing().hold();
  }
}
