package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Delay;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Elections;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.VoteRound;
import dev.regent.core.decision.state.WitnessKnowledge;
import dev.regent.protocol.status.WaitReason;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Lists every reason for which a standby that may be elected does not request votes yet. The status
 * shows the same list, so a new delay needs no text elsewhere.
 */
public final class ElectionDelayPolicy {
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

  /**
   * Returns every delay before this standby's candidacy. It becomes a candidate if there is none.
   */
  public static List<Delay> delays(Standby phase, ClusterState state, DecisionContext context) {
    Facts facts = context.facts();
    Moment now = context.now();
    MemberId primary = state.primary();
    List<Delay> all = new ArrayList<>();
    // A named successor expects no heartbeat, until its own request has failed: another member may
    // have been elected since.
    if (!CandidatePriorityPolicy.isSuccessor(state, context)
        || facts.elections().requested().isAfter(state.epoch())) {
      String subject = "the heartbeat of a primary before it requests votes";
      all.add(
          Delay.of(WaitReason.HEARTBEAT, primary, subject, phase.since())
              .endingAt(phase.candidateAt()));
    }
    all.addAll(CandidatePriorityPolicy.delays(phase, state, context));
    SnapshotPolicy.delay(phase, state, context).ifPresent(all::add);
    forFirstPoll(phase, state, context).ifPresent(all::add);
    if (facts.failover().awaitsCommand()) {
      String subject = "regent failover, because failover is manual";
      all.add(
          Delay.of(WaitReason.OPERATOR, context.me(), subject, facts.vacantSince(state.epoch())));
    }
    boolean isRequested = phase.isCandidacyRequested(now);
    if (!isRequested) {
      SiteRestartPolicy.delay(phase, context).ifPresent(all::add);
      forRival(1, state, context).ifPresent(all::add);
      SlowPrimaryPolicy.delay(state, context).ifPresent(all::add);
    }
    all.removeIf(it -> !it.isPending(now));
    // The ends of the remaining two are only estimates.
    phase
        .backOff()
        .filter(it -> now.isBefore(it.until()))
        .ifPresent(it -> all.addFirst(it.cause()));
    forReplay(state, context).filter(it -> !isRequested).ifPresent(all::add);
    return all;
  }

  /**
   * A restarted primary keeps its in-sync set only if it knows that it has no subscription (S4),
   * which the first poll after the start shows. If that poll gets no answer, the probes need time
   * to tell failing logins (S20) from a locked catalog, which only a promotion releases.
   */
  private static Optional<Delay> forFirstPoll(
      Standby phase, ClusterState state, DecisionContext context) {
    if (!state.primary().equals(context.me())
        || state.inSync().isEmpty()
        || !context.facts().data().replayed().equals(Lsn.ZERO)) {
      return Optional.empty();
    }
    return Optional.of(
        Delay.of(WaitReason.POSTGRES_START, context.me(), "PostgreSQL to answer", phase.since())
            .lasting(context.rules().timing().unresponsive().dividedBy(2)));
  }

  /**
   * A standby replays its backlog before its election, because the promotion would wait for that
   * anyway. Meanwhile the old primary or a faster standby can be elected. There is no delay if
   * replay is paused, because only an election resumes it, or if a primary without a lease keeps
   * sending WAL.
   */
  private static Optional<Delay> forReplay(ClusterState state, DecisionContext context) {
    Facts facts = context.facts();
    Duration lease = context.rules().lease();
    Moment since = facts.vacantSince(state.epoch());
    Moment lastWal = facts.witnesses().leaseEnd(lease).plus(lease);
    return facts
        .data()
        .backlog()
        .filter(it -> it.isReplaying(context.now()) && !it.receivedAt().isAfter(lastWal))
        .map(it -> it.delay(context.me(), since, context.now()));
  }

  /** Describes what a round of votes waits for. */
  public static Delay forVotes(VoteRound votes, ClusterState state, DecisionContext context) {
    Moment since = context.facts().vacantSince(state.epoch());
    MemberId primary = state.primary();
    if (votes.stage() == VoteRound.Stage.ELECTED) {
      return Delay.of(WaitReason.SHUTDOWN, primary, "the last WAL of " + primary, since);
    }
    MemberId missing =
        state.voters().members().stream()
            .filter(voter -> !votes.granted().containsKey(voter))
            .min(
                Comparator.<MemberId, Boolean>comparing(primary::equals)
                    .thenComparing(context.me()::equals))
            .orElse(context.me());
    return forLease(state, context)
        .orElse(Delay.of(WaitReason.VOTES, missing, "the votes of a majority", since));
  }

  /** Describes which WAL position an elected member waits for. */
  public static Delay forDetachment(Phase.Elected phase, DecisionContext context) {
    MemberId member = phase.awaited().stream().findFirst().orElse(context.me());
    return Delay.of(
        WaitReason.DETACHMENT,
        member,
        member.equals(context.me())
            ? "the verification of its own WAL"
            : member + " to disconnect from the old primary and verify its WAL",
        phase.base().since());
  }

  /**
   * The lease that this member's witness has granted, during which it votes for no other member.
   */
  public static Optional<Delay> forLease(ClusterState state, DecisionContext context) {
    WitnessKnowledge own = context.facts().witnesses();
    boolean runs =
        own.heardUnder().equals(state.epoch())
            && !state.primary().equals(context.me())
            && !context.facts().hasResigned(state.epoch());
    String subject = "the lease of " + state.primary() + " to expire";
    Delay delay =
        Delay.of(WaitReason.LEASE, state.primary(), subject, own.heardAt())
            .lasting(Rules.withClockMargin(own.grantedUntil().since(own.heardAt())));
    return Optional.of(delay).filter(it -> runs && it.isPending(context.now()));
  }

  /**
   * Whether a member that is being promoted postpones its re-election. It does so only if it has
   * yielded before, because clients are waiting and the rival has usually lost.
   */
  static boolean delaysRenewal(DecisionContext context) {
    return context.facts().clusterState().flatMap(it -> forRival(2, it, context)).isPresent();
  }

  /**
   * Gives another candidate time to finish its election. A vote grants no lease, so on slow disks
   * two candidates would otherwise keep invalidating each other's epochs before either has recorded
   * its election. The time is one lease at first, and four times as long each time.
   *
   * @param first the number of the first yield that takes any time
   */
  private static Optional<Delay> forRival(int first, ClusterState state, DecisionContext context) {
    Elections elections = context.facts().elections();
    Duration lease = context.rules().lease();
    Duration limit = Durations.max(lease, LONGEST_YIELD);
    if (elections.yields() < first || elections.yieldedAt().isEmpty()) {
      return Optional.empty();
    }
    // Three candidates that have split the vote would otherwise all try again at the same time.
    Duration stagger = Durations.fraction(lease, Math.max(0, context.rules().place() - 1), 4);
    Duration time = Durations.backoff(lease, 2 * (elections.yields() - first), limit).plus(stagger);
    // A promise does not name its candidate, so this is the most likely one.
    MemberId rival = CandidatePriorityPolicy.rival(state, context).orElse(state.primary());
    String subject = "another member to finish its election";
    Delay delay = Delay.of(WaitReason.OTHER_CANDIDATE, rival, subject, elections.yieldedAt().get());
    return Optional.of(delay.lasting(time)).filter(it -> it.isPending(context.now()));
  }
}
