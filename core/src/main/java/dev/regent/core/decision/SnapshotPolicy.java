package dev.regent.core.decision;

import dev.regent.core.decision.primary.MembershipPolicy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Delay;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.SnapshotCheck;
import dev.regent.core.decision.state.SnapshotCheck.Report;
import dev.regent.core.decision.state.Standbys;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.SyncReplication;
import dev.regent.core.decision.state.VoteRound;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.status.WaitReason;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Gives priority to the data directory with the most WAL if members may have been restored from
 * snapshots (S18).
 *
 * <p>A member whose {@link SnapshotCheck} has not passed compares its WAL with that of the
 * reachable members before it becomes a candidate. A standby that has been streaming has passed the
 * check, so an ordinary failover never waits here. A member that is known to have been restored
 * also waits for the data members that do not answer.
 */
public final class SnapshotPolicy {
  /** How soon a member that has answered without a WAL position is asked again. */
  private static final Duration FOLLOW_UP = Duration.ofMillis(100);

  /**
   * How long a member waits for another member whose PostgreSQL is starting, as a multiple of
   * {@code replication.patience}.
   */
  private static final int START_TIMEOUTS = 6;

  private SnapshotPolicy() {}

  /** Updates this member's {@code SnapshotCheck} from the event. */
  static void learn(State before, Event event, DecisionContext context) {
    boolean holdsData = !context.rules().isArbiter();
    SnapshotCheck check =
        context
            .facts()
            .snapshotCheck()
            .learn(event, before.facts().data().source().map(Facts.Source::end), context.now())
            .withFollowed(ReusedEpochPolicy.followed(event, context.facts()));
    if (before.phase() instanceof Phase.Writable) {
      // The member has won its election, or an operator has accepted the loss.
      check = check.withRestored(false);
    }
    if (before.phase() instanceof Phase.Primary) {
      check = check.withPassed(true);
    }
    if (holdsData
        && SnapshotEvidence.hasForgottenState(
            before.facts(), event, context.facts(), context.me())) {
      check = check.withPassed(false).withRestored(true);
    }
    if (!check.passed()
        && holdsData
        && event instanceof Event.Answered(long round, MemberId from, Answer answer)
        && !from.equals(context.me())) {
      check = check.contacted(context.now());
      if (context.rules().data().contains(from)) {
        check = check.answered(from, answer, context.now());
      }
    }
    context.recordSnapshotCheck(check);
    // While PostgreSQL is starting, the known position may be in the middle of the local WAL.
    boolean replayed =
        before.phase() instanceof Phase.InRecovery standby
            && (standby.isRunning() || event instanceof Event.Started);
    Facts facts = context.facts();
    ClusterState state = facts.clusterState().orElse(null);
    if (!check.passed()
        && replayed
        && state != null
        && (SnapshotEvidence.primaryLacksWal(state, facts, context.me())
            || (wasLastPrimary(state, facts, context.me()) && !ahead(state, check).isEmpty()))) {
      context.recordSnapshotCheck(check.withRestored(true));
    }
  }

  /** Adds this member's WAL position to its answer to an inquiry. */
  public static Answer.Known describe(Answer.Known known, State state) {
    if (state.phase() instanceof Phase.Standby standby
        && standby.server() == Phase.ServerState.ABSENT) {
      // A damaged directory may have any WAL, so a restored primary must keep waiting for it.
      return known.withWal(
          Optional.of(Position.NONE).filter(it -> state.facts().damage().isEmpty()), false);
    }
    Position replayed = state.facts().snapshotCheck().reached();
    boolean running = state.phase() instanceof Phase.InRecovery standby && standby.isRunning();
    boolean starting =
        state.phase() instanceof Phase.Standby standby
            ? standby.server() == Phase.ServerState.STARTING
            : state.phase() instanceof Phase.Starting start
                && start.refusal().isEmpty()
                && known.holdsData();
    Optional<Position> end =
        Stream.concat(
                Stream.of(replayed).filter(it -> running && !it.equals(Position.NONE)),
                state.facts().data().onDisk().filter(it -> running || starting).stream())
            .max(Comparator.naturalOrder());
    return known.withWal(end, starting);
  }

  /** Delays this member's candidacy while another member may have more WAL. */
  static Optional<Delay> delay(Phase.Standby phase, ClusterState state, DecisionContext context) {
    Facts facts = context.facts();
    SnapshotCheck check = facts.snapshotCheck();
    List<MemberId> ahead = ahead(state, check);
    if (check.busy() || problem(context.rules(), facts).isPresent()) {
      MemberId source =
          ahead.isEmpty()
              ? unreported(context.rules(), facts).orElse(context.me())
              : ahead.getFirst();
      String subject = "WAL that it lacks and " + source + " may have";
      return Optional.of(Delay.of(WaitReason.MISSING_WAL, source, subject, phase.since()));
    }
    if (isInvited(phase, state, facts) && !wasLastPrimary(state, facts, context.me())) {
      return Optional.empty();
    }
    // Let the old primary be re-elected first. If it lacks WAL, it fetches that WAL from the other
    // members before it becomes a candidate.
    Report old = check.reports().get(state.primary());
    if (old != null
        && isAwaited(old, context)
        && (old.expected()
            || (!old.end().orElse(Position.NONE).equals(Position.NONE) && !ahead.isEmpty()))) {
      String subject = "the re-election of " + state.primary();
      Delay delay = Delay.of(WaitReason.OTHER_CANDIDATE, state.primary(), subject, old.since());
      return Optional.of(delay.lasting(limit(old, context)));
    }
    return isRecorded(check.reached(), state) ? forReports(state, context) : Optional.empty();
  }

  /**
   * Waits for members that are about to report their WAL position. The old primary and the in-sync
   * standbys have one lease for their first answer. That time begins with the first answer of any
   * member, because a slow machine may need many seconds to open its connections.
   */
  private static Optional<Delay> forReports(ClusterState state, DecisionContext context) {
    SnapshotCheck check = context.facts().snapshotCheck();
    for (Map.Entry<MemberId, Report> each : new TreeMap<>(check.reports()).entrySet()) {
      Report report = each.getValue();
      // A removed member answers as if it were starting, but never starts PostgreSQL.
      boolean starts =
          report.expected() && !MembershipPolicy.isRemovalComplete(each.getKey(), context);
      if (starts && report.end().isEmpty() && isAwaited(report, context)) {
        return Optional.of(
            forReport(each.getKey(), report.since()).lasting(limit(report, context)));
      }
    }
    return state.primaryAndInSync().stream()
        .filter(it -> !it.equals(context.me()) && !check.reports().containsKey(it))
        .findFirst()
        .flatMap(
            it -> check.contactAt().map(at -> forReport(it, at).lasting(context.rules().lease())))
        .filter(it -> it.isPending(context.now()));
  }

  private static boolean isInvited(Phase.Standby phase, ClusterState state, Facts facts) {
    return phase.candidacyRequest().isPresent()
        || facts.resignation(state.epoch()).filter(Resignation::isPlanned).isPresent();
  }

  private static Delay forReport(MemberId member, Moment since) {
    return Delay.of(
        WaitReason.WAL_POSITION, member, member + " to report where its WAL ends", since);
  }

  /**
   * Makes a restarted member fetch WAL from the members that have more, before it becomes a
   * candidate. Returns the next phase, or empty if it fetches nothing now.
   *
   * <p>A restored primary fetches at once. A restored standby first awaits every report, because
   * the fetched WAL could remove the evidence of the restore. Any other standby fetches when
   * nothing else delays it, and becomes a candidate even if the fetch has failed. The failover is
   * then unverified, so the other members do not discard their extra WAL.
   */
  static Optional<Phase.Standby> fetch(
      Phase.Standby phase, ClusterState state, boolean isDelayed, DecisionContext context) {
    Facts facts = context.facts();
    SnapshotCheck check = facts.snapshotCheck();
    List<MemberId> sources = new ArrayList<>(ahead(state, check));
    if (sources.isEmpty() || !check.mayWork(context.now())) {
      return Optional.empty();
    }
    Optional<String> problem = problem(context.rules(), facts);
    if (problem.isPresent() && state.primary().equals(context.me())) {
      context.warn("%s: fetching the missing WAL", problem.get());
    } else {
      boolean isDue =
          problem.isPresent()
              ? unreported(context.rules(), facts).isEmpty()
              : !isDelayed && !isInvited(phase, state, facts);
      sources.removeIf(
          it -> !Objects.requireNonNull(check.reports().get(it)).isRecent(context.now()));
      if (!isDue
          || sources.isEmpty()
          || !isRecorded(check.reached(), state)
          || state.isUpgrading()
          // S5: a standby that has reported its final position to an election receives no more WAL.
          || facts.witnesses().detached().isAfter(state.epoch())) {
        return Optional.empty();
      }
      if (phase.moving()) {
        return Optional.of(phase);
      }
      context.log("%s has more WAL: fetching it before the election", sources.getFirst());
    }
    context.emit(
        new Effect.BlockUpstream(Optional.empty()), new Effect.FetchWal(List.copyOf(sources)));
    context.recordSnapshotCheck(check.withBusy(true));
    return Optional.of(phase.withoutUpstream(context.now()));
  }

  private static boolean isAwaited(Report report, DecisionContext context) {
    return report.isRecent(context.now())
        && report.since().isNewerThan(limit(report, context), context.now());
  }

  /** Limits the wait for a member, because PostgreSQL may take a very long time to start there. */
  private static Duration limit(Report report, DecisionContext context) {
    return Durations.times(
        report.expected() ? START_TIMEOUTS : 1, context.rules().timing().timeout());
  }

  /**
   * Whether to repeat the inquiry now, because an awaited member has answered the last inquiry
   * without its WAL position.
   */
  static boolean isFollowUpDue(Phase.Standby phase, DecisionContext context) {
    return phase.inquiredAt().isOlderThan(FOLLOW_UP, context.now())
        && context.facts().snapshotCheck().reports().values().stream()
            .anyMatch(
                it ->
                    it.expected() && isAwaited(it, context) && it.at().isAfter(phase.inquiredAt()));
  }

  /**
   * Describes why this member cannot be elected although the cluster state allows it: the member
   * has gone back in time, and another data member has more WAL or has not reported its WAL
   * position. Returns empty if there is no such problem.
   */
  public static Optional<String> problem(Rules rules, Facts facts) {
    SnapshotCheck check = facts.snapshotCheck();
    if (check.passed() || check.reached().equals(Position.NONE) || facts.clusterState().isEmpty()) {
      return Optional.empty();
    }
    ClusterState state = facts.clusterState().orElseThrow();
    boolean electable = facts.isNamedIn(state) || state.primaryCopy().equals(facts.copy());
    boolean restored = check.restored() || SnapshotEvidence.standbyLacksWal(state, facts);
    if (!restored || !electable || state.isUpgrading()) {
      return Optional.empty();
    }
    String prefix = "its data has gone back in time: its WAL ends at " + check.reached();
    List<MemberId> ahead = ahead(state, check);
    if (!ahead.isEmpty()) {
      String outcome = check.retryAt().isPresent() ? ", which could not be fetched" : "";
      return Optional.of("%s, and %s has more WAL%s".formatted(prefix, ahead.getFirst(), outcome));
    }
    return unreported(rules, facts)
        .map(
            member ->
                "%s, and %s may have more but has not reported its WAL position"
                    .formatted(prefix, member));
  }

  /**
   * Finds a data member that has not reported its WAL position. All data members count, because a
   * standby leaves the in-sync set when it is stopped, and may nevertheless have every commit.
   */
  private static Optional<MemberId> unreported(Rules rules, Facts facts) {
    if (facts.clusterState().filter(ClusterState::isForcedPromotionPending).isPresent()) {
      return Optional.empty();
    }
    return rules.of(facts.clusterState()).data().stream()
        .filter(
            member -> !member.equals(rules.me()) && end(member, facts.snapshotCheck()).isEmpty())
        .findFirst();
  }

  /**
   * Whether this member was the primary of the newest timeline, and has not passed the snapshot
   * check yet. A primary has all WAL of its own timeline. So if another member has more WAL of that
   * timeline, this member's disk must have been restored to an earlier state.
   */
  private static boolean wasLastPrimary(ClusterState state, Facts facts, MemberId me) {
    SnapshotCheck check = facts.snapshotCheck();
    return !check.passed()
        && state.primary().equals(me)
        && state.primaryCopy().equals(facts.copy())
        && !state.isUpgrading()
        && isRecorded(check.reached(), state)
        && state.history().getLast().primary().equals(me);
  }

  /**
   * The members that have more WAL than this member on the cluster's timeline history. The member
   * with the most WAL comes first.
   */
  private static List<MemberId> ahead(ClusterState state, SnapshotCheck check) {
    Function<MemberId, Position> end = it -> end(it, check).orElse(Position.NONE);
    return check.reports().keySet().stream()
        .filter(it -> end.apply(it).lsn().isAfter(check.reached().lsn()))
        .filter(it -> isRecorded(end.apply(it), state))
        .sorted()
        .sorted(Comparator.comparing(end.andThen(Position::lsn)).reversed())
        .toList();
  }

  private static Optional<Position> end(MemberId member, SnapshotCheck check) {
    return Optional.ofNullable(check.reports().get(member)).flatMap(Report::end);
  }

  /**
   * Whether the position is part of the cluster's timeline history. That is false if its timeline
   * is unknown, or if a later timeline branched off before the position.
   */
  private static boolean isRecorded(Position position, ClusterState state) {
    return state.history().stream().anyMatch(it -> it.timeline() == position.timeline())
        && state.history().stream().noneMatch(it -> it.abandons(position));
  }

  /**
   * Marks the snapshot check as not passed if a member that voted for this member has just
   * restarted. That voter may have been restored from a snapshot. Its outdated cluster state could
   * then list this member as in sync although this member has left the in-sync set.
   */
  static void checkVoters(VoteRound votes, DecisionContext context) {
    if (votes.granted().values().stream().anyMatch(Answer.VoteGranted::restarted)) {
      context.recordSnapshotCheck(context.facts().snapshotCheck().withPassed(false));
    }
  }

  /**
   * Marks a failover as unverified if the snapshot check has not passed. The flag makes the old
   * primary save any WAL that the new primary lacks before the old primary is rewound or cloned.
   */
  static PromotionRecord marked(PromotionRecord promotion, ClusterState state, Facts facts) {
    MemberId last = state.lastPromotion().orElse(promotion).primary();
    boolean failover = !last.equals(promotion.primary()) && !state.isForcedPromotionPending();
    return failover && !facts.snapshotCheck().passed() ? promotion.asUnverified() : promotion;
  }

  /**
   * Stores the confirmed position in the data directory whenever that position advances. Every
   * member that could be elected next has the WAL up to that position.
   */
  static void recordConfirmed(Phase.Primary before, Phase.Primary now, DecisionContext context) {
    Lsn confirmed = confirmed(now);
    if (confirmed.isAfter(confirmed(before)) && confirmed.isAfter(now.promotion().switchLsn())) {
      context.emit(new Effect.RecordConfirmed(new Position(now.promotion().timeline(), confirmed)));
    }
  }

  /**
   * Returns the confirmed position: the LSN that all in-sync standbys have replayed. Their flushed
   * positions are not used, because a flushed position may be inside an incomplete WAL record,
   * which a promotion discards.
   *
   * <p>A primary without in-sync standbys returns the end of its own WAL. No standby can join the
   * in-sync set, and so be elected, before it has confirmed that WAL (S7).
   */
  private static Lsn confirmed(Phase.Primary phase) {
    SyncReplication replication = phase.replication();
    Standbys standbys = replication.standbys();
    if (phase.isAlone()) {
      boolean settled = replication.syncStandbys().isEmpty() && replication.pending().isEmpty();
      return settled ? standbys.lsn() : Lsn.ZERO;
    }
    return phase.committed().inSync().copies().stream()
        .map(standbys::replayed)
        .min(Lsn::compareTo)
        .orElse(Lsn.ZERO);
  }
}
