package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Elections;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.VoteRound;
import dev.regent.core.decision.state.WitnessKnowledge;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import java.time.Duration;
import java.util.Optional;

/**
 * Delays a candidacy that would probably do harm: while another member's election is in progress,
 * and while the primary's heartbeats are about to return after a network outage. Neither applies to
 * an ordinary failover.
 */
final class ElectionDelayPolicy {
  private ElectionDelayPolicy() {}

  private static final Duration LONGEST_YIELD = Duration.ofSeconds(15);

  /** Notes whether the last event has revealed that another member is requesting votes. */
  static void learn(Facts before, DecisionContext context) {
    Facts facts = context.facts();
    Epoch promise = facts.witnesses().promise();
    if (promise.isAfter(before.witnesses().promise())
        && promise.isAfter(facts.elections().requested())
        && facts.clusterState().filter(known -> promise.isAfter(known.epoch())).isPresent()) {
      yieldToRival(context);
    }
  }

  static void yieldToRival(DecisionContext context) {
    context.recordElections(context.facts().elections().yielding(context.now()));
  }

  /** Notes that the primary's node has answered a probe. */
  static void awaitHeartbeat(DecisionContext context) {
    context
        .log(
            "primary %s is reachable again: waiting for its heartbeat instead of replacing it",
            context.facts().clusterState().orElseThrow().primary())
        .recordElections(
            context.facts().elections().withPrimaryAnsweredAt(Optional.of(context.now())));
  }

  /** Whether this standby postpones its candidacy. A request to become a candidate overrides it. */
  static boolean mustWait(Standby phase, ClusterState clusterState, DecisionContext context) {
    return !phase.isCandidacyRequested(context.now())
        && (isYielding(1, context) || isAwaitingHeartbeat(clusterState, context));
  }

  /**
   * Whether a member that is being promoted postpones its re-election. It does so only if it has
   * yielded before, because clients are waiting and the rival has usually lost.
   */
  static boolean delaysRenewal(DecisionContext context) {
    return isYielding(2, context);
  }

  /**
   * Whether another candidate still has time to finish its election. A vote grants no lease, so on
   * slow disks two candidates would otherwise keep invalidating each other's epochs before either
   * has recorded its election. The time is one lease at first, and four times as long each time.
   *
   * @param first the number of the first yield that takes any time
   */
  private static boolean isYielding(int first, DecisionContext context) {
    Elections elections = context.facts().elections();
    Duration lease = context.rules().lease();
    Duration limit = Durations.max(lease, LONGEST_YIELD);
    if (elections.yields() < first) {
      return false;
    }
    // Three candidates that have split the vote would otherwise all try again at the same time.
    Duration stagger = Durations.fraction(lease, Math.max(0, context.rules().place() - 1), 4);
    Duration time = Durations.backoff(lease, 2 * (elections.yields() - first), limit).plus(stagger);
    return elections
        .yieldedAt()
        .filter(since -> since.isNewerThan(time, context.now()))
        .isPresent();
  }

  /**
   * Whether the primary's next heartbeat is still expected. TCP doubles the interval between
   * retransmissions, so the next one follows within as long a time as the silence has lasted.
   */
  private static boolean isAwaitingHeartbeat(ClusterState clusterState, DecisionContext context) {
    WitnessKnowledge witnesses = context.facts().witnesses();
    Moment now = context.now();
    return context
            .facts()
            .elections()
            .primaryAnsweredAt()
            .filter(at -> at.isNewerThan(at.since(witnesses.heardAt()), now))
            .isPresent()
        && VoteRound.mayPrimaryReturn(clusterState, context);
  }
}
