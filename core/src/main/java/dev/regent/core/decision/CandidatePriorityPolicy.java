package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Delay;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Facts;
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
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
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

  /** The members that this one lets go first, why, and until when. That time may have passed. */
  static List<Delay> delays(Standby phase, ClusterState state, DecisionContext context) {
    Facts facts = context.facts();
    Rules rules = context.rules();
    boolean wasPrimary = state.primary().equals(context.me());
    Moment earliest = earliestElection(state, context);
    List<Delay> all = new ArrayList<>();
    // A promotion needs disk space for WAL.
    if (facts.data().shortage().isPresent() && !wasPrimary && !isRequestedByOperator(phase)) {
      Moment until = earliest.plus(rules.timing().timeout());
      rival(state, context)
          .ifPresent(it -> all.add(yieldTo(it, "its own disk is full", until, state, context)));
    }
    // A named successor has one lease, or longer if it is in another site. If the resignation names
    // none, the resigned primary lets an in-sync standby go first.
    Optional<MemberId> target = target(state, context);
    Optional<MemberId> successor =
        target.or(() -> state.inSync().members().stream().findFirst().filter(it -> wasPrimary));
    if (facts.hasResigned(state.epoch())
        && successor.isPresent()
        && !successor.get().equals(context.me())) {
      boolean isRemote = target.filter(rules::isRemote).isPresent();
      Moment until =
          facts.witnesses().resignedAt().plus(isRemote ? rules.timing().timeout() : rules.lease());
      all.add(yieldTo(successor.get(), "the primary has resigned", until, state, context));
    }
    if (!isDesignated(phase, state, context)) {
      Moment until = earliest.plus(Durations.times(rules.place(), HEAD_START));
      rules.promotable().stream()
          .limit(rules.place())
          .filter(it -> !it.equals(state.primary()) && !facts.lost().contains(it))
          .filter(it -> state.inSync().copyOf(it).isPresent())
          .findFirst()
          .ifPresent(
              it ->
                  all.add(yieldTo(it, "that member has a higher priority", until, state, context)));
    }
    return all;
  }

  private static Delay yieldTo(
      MemberId other, String why, Moment until, ClusterState state, DecisionContext context) {
    Moment since = context.facts().vacantSince(state.epoch());
    String subject = other + " to take over, because " + why;
    return Delay.of(WaitReason.OTHER_CANDIDATE, other, subject, since).endingAt(until);
  }

  /** The first other member that is reachable and could be elected. */
  static Optional<MemberId> rival(ClusterState state, DecisionContext context) {
    return state.primaryAndInSync().stream()
        .filter(it -> !it.equals(context.me()) && !context.facts().lost().contains(it))
        .findFirst();
  }

  /** Whether the resigned primary has named this member as its successor. */
  static boolean isSuccessor(ClusterState state, DecisionContext context) {
    return target(state, context).equals(Optional.of(context.me()));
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
        || isSuccessor(clusterState, context);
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
