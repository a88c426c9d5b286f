package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Delay;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.WitnessKnowledge;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.status.WaitReason;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * Decides which of the electable members becomes a candidate first. The successor named in a
 * resignation comes first, then the other members by priority, and a member with a full disk comes
 * last. A member yields to the others only for a limited time, and then becomes a candidate itself.
 */
final class CandidatePriorityPolicy {
  private CandidatePriorityPolicy() {}

  /**
   * How long a member waits for each member that ranks above it. The time is longer than a normal
   * election takes, including the time for the standbys to detach.
   */
  private static final Duration HEAD_START = Duration.ofMillis(100);

  /**
   * How long this member waits after its start before it becomes a candidate. The primary named in
   * the cluster state does not wait.
   */
  static Duration startDelay(ClusterState clusterState, Rules rules) {
    return clusterState.primary().equals(rules.me())
        ? Duration.ZERO
        : Durations.fraction(rules.lease(), 1 + rules.place(), 4);
  }

  /** How long this member lets another one become a candidate first. */
  static Optional<Delay> delay(Standby phase, ClusterState clusterState, DecisionContext context) {
    return forDiskSpace(phase, clusterState, context)
        .or(() -> forTarget(clusterState, context))
        .or(() -> forHigherPriority(phase, clusterState, context));
  }

  private static Optional<Delay> yieldTo(
      Optional<MemberId> other,
      String why,
      Moment until,
      ClusterState clusterState,
      DecisionContext context) {
    Moment since = context.facts().vacantSince(clusterState.epoch());
    return other
        .filter(member -> context.now().isBefore(until))
        .map(
            member ->
                Delay.of(
                        WaitReason.OTHER_CANDIDATE,
                        member,
                        member + " to take over, because " + why,
                        since)
                    .endingAt(until));
  }

  /**
   * Lets another member go first after the primary has resigned. If the resignation names a
   * successor, only that successor may be a candidate for one lease, or for longer if the successor
   * is in another site. If the resignation names no successor, the resigned primary itself waits,
   * so that an in-sync standby can go first.
   */
  private static Optional<Delay> forTarget(ClusterState clusterState, DecisionContext context) {
    Optional<MemberId> first =
        target(clusterState, context)
            .or(
                () ->
                    clusterState.inSync().members().stream()
                        .findFirst()
                        .filter(it -> clusterState.primary().equals(context.me())))
            .filter(
                it ->
                    !it.equals(context.me()) && context.facts().hasResigned(clusterState.epoch()));
    Moment until = context.facts().witnesses().resignedAt().plus(headStart(clusterState, context));
    return yieldTo(first, "the primary has resigned", until, clusterState, context);
  }

  private static Duration headStart(ClusterState clusterState, DecisionContext context) {
    return target(clusterState, context).filter(context.rules()::isRemote).isPresent()
        ? context.rules().timing().timeout()
        : context.rules().lease();
  }

  /**
   * Lets a reachable in-sync standby with a higher priority go first. This member waits one {@code
   * HEAD_START} for each member that ranks above it.
   */
  private static Optional<Delay> forHigherPriority(
      Standby phase, ClusterState clusterState, DecisionContext context) {
    Optional<MemberId> first =
        context.rules().promotable().stream()
            .limit(context.rules().place())
            .filter(successor -> !successor.equals(clusterState.primary()))
            .filter(successor -> clusterState.inSync().copyOf(successor).isPresent())
            .filter(successor -> !context.facts().lost().contains(successor))
            .findFirst()
            .filter(successor -> !isDesignated(phase, clusterState, context));
    Moment until =
        earliestElection(clusterState, context)
            .plus(Durations.times(context.rules().place(), HEAD_START));
    return yieldTo(first, "that member has a higher priority", until, clusterState, context);
  }

  /**
   * Lets another reachable member go first if this standby's own disk is full. A promotion needs
   * disk space for WAL.
   */
  private static Optional<Delay> forDiskSpace(
      Standby phase, ClusterState clusterState, DecisionContext context) {
    if (context.facts().data().shortage().isEmpty()
        || clusterState.primary().equals(context.me())
        || isRequestedByOperator(phase)) {
      return Optional.empty();
    }
    Optional<MemberId> first =
        clusterState.primaryAndInSync().stream()
            .filter(member -> !member.equals(context.me()))
            .filter(member -> !context.facts().lost().contains(member))
            .findFirst();
    Moment until = earliestElection(clusterState, context).plus(context.rules().timing().timeout());
    return yieldTo(first, "its own disk is full", until, clusterState, context);
  }

  private static boolean isRequestedByOperator(Standby phase) {
    return phase.candidacyRequest().filter(Phase.CandidacyRequest::byOperator).isPresent();
  }

  /**
   * Chooses the member to promote: the one with the most WAL (S4). If several members have the same
   * WAL, the member with the highest priority normally wins. This member wins such a tie regardless
   * of priority in two cases. The first is that {@code isDesignated} is true. The second is that an
   * election has been possible for a whole lease period, which suggests that the member with the
   * higher priority cannot get elected.
   */
  static Answer.Detached winner(
      Collection<Answer.Detached> told,
      Standby phase,
      ClusterState newest,
      DecisionContext context) {
    boolean mine =
        isDesignated(phase, newest, context)
            || !earliestElection(newest, context)
                .isNewerThan(context.rules().lease(), context.now());
    ToIntFunction<MemberId> place =
        member -> mine && member.equals(context.me()) ? -1 : context.rules().place(member);
    return told.stream()
        .min(
            Comparator.comparing(Answer.Detached::position, Comparator.reverseOrder())
                .thenComparingInt(each -> place.applyAsInt(each.copy().member())))
        .orElseThrow();
  }

  /**
   * Whether this member was asked to become a candidate, was named as the successor, or is the
   * primary in the cluster state.
   */
  private static boolean isDesignated(
      Standby phase, ClusterState clusterState, DecisionContext context) {
    return phase.isCandidacyRequested(context.now())
        // An operator's request counts for a whole vote round, even if the request expires earlier.
        || isRequestedByOperator(phase)
        || clusterState.primary().equals(context.me())
        || target(clusterState, context).filter(context.me()::equals).isPresent();
  }

  /** The earliest time at which witnesses vote for a standby. */
  private static Moment earliestElection(ClusterState clusterState, DecisionContext context) {
    WitnessKnowledge witnesses = context.facts().witnesses();
    if (!context.facts().hasResigned(clusterState.epoch())) {
      return witnesses.leaseEnd(context.rules().lease());
    }
    return witnesses
        .resignedAt()
        .plus(target(clusterState, context).isPresent() ? context.rules().lease() : Duration.ZERO);
  }

  /** The successor that the resigned primary named. */
  private static Optional<MemberId> target(ClusterState clusterState, DecisionContext context) {
    return context.facts().resignation(clusterState.epoch()).flatMap(Resignation::target);
  }
}
