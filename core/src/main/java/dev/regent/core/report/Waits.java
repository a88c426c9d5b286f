package dev.regent.core.report;

import dev.regent.core.decision.ElectionDelayPolicy;
import dev.regent.core.decision.FailingLoginsPolicy;
import dev.regent.core.decision.StandbyPolicy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Delay;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.StandbyProgress;
import dev.regent.core.decision.state.Standbys;
import dev.regent.core.decision.state.State;
import dev.regent.protocol.status.ReplayStatus;
import dev.regent.protocol.status.Wait;
import dev.regent.protocol.status.WaitReason;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reports what a member waits for. Each wait of an election comes from the decision that waits; the
 * others are the step that the member's phase is in.
 */
final class Waits {
  private Waits() {}

  static Optional<Wait> of(Rules rules, State state, Moment now) {
    Facts facts = state.facts();
    DecisionContext context =
        new DecisionContext(rules.of(facts.clusterState()).with(facts.commits()), facts, now);
    return delay(state.phase(), context)
        .map(
            it ->
                new Wait(
                    it.reason(),
                    it.member().name(),
                    rules.me() + " waits for " + it.subject(),
                    Math.max(0, now.since(it.since()).toMillis()),
                    it.until().filter(now::isBefore).map(end -> end.since(now).toMillis())));
  }

  /** Reports a standby's unreplayed WAL. */
  static Optional<ReplayStatus> replay(State state, Moment now) {
    Facts.Data data = state.facts().data();
    boolean replays =
        (state.phase() instanceof Phase.InRecovery standby && standby.isRunning())
            || state.phase() instanceof Phase.Promoting;
    if (!replays || data.replayed().equals(Lsn.ZERO)) {
      return Optional.empty();
    }
    long millis =
        data.backlog().flatMap(it -> it.remaining(now)).map(Duration::toMillis).orElse(0L);
    boolean isStalled = data.backlog().filter(it -> it.isStalled(now)).isPresent();
    return Optional.of(
        new ReplayStatus(
            Math.max(0, data.position().lsn().bytesAfter(data.replayed())),
            isStalled ? Optional.empty() : Optional.of(millis)));
  }

  private static Optional<Delay> delay(Phase phase, DecisionContext context) {
    MemberId me = context.me();
    Optional<ClusterState> known = context.facts().clusterState();
    Facts.FenceReport fence = context.facts().fence();
    // Until the fence has confirmed the block, it reports when it was opened.
    Moment blockedAt = fence.open() ? context.now() : fence.since();
    Delay shutdown = Delay.of(WaitReason.SHUTDOWN, me, "its PostgreSQL to stop", blockedAt);
    return switch (phase) {
      case Phase.Starting p -> Optional.empty();
      case Phase.Arbiter p -> Optional.empty();
      case Phase.Stopping p -> Optional.empty();
      case Phase.Standby p -> known.flatMap(state -> ofStandby(p, state, context));
      case Phase.Candidate p ->
          known.map(state -> ElectionDelayPolicy.forVotes(p.voteRound(), state, context));
      case Phase.Elected p -> Optional.of(ElectionDelayPolicy.forDetachment(p, context));
      case Phase.Detaching p ->
          Optional.of(
              Delay.of(
                  WaitReason.DETACHMENT, me, "the verification of its own WAL", p.base().since()));
      case Phase.Promoting p -> Optional.of(ofPromotion(p, context));
      case Phase.Primary p -> ofPrimary(p, context);
      case Phase.HandingOver p ->
          Optional.of(shutdown).filter(it -> p.step() == Phase.HandoverStep.STOPPING);
      case Phase.Demoting p -> Optional.of(shutdown);
      case Phase.Upgrading p ->
          Optional.of(
              Delay.of(
                  WaitReason.UPGRADE,
                  me,
                  "the switch to the upgraded or restored data, or back from it",
                  blockedAt));
      case Phase.Rejoining p ->
          Optional.of(
              Delay.of(WaitReason.COPY, me, "its data to be rewound or replaced", p.since()));
    };
  }

  private static Optional<Delay> ofStandby(
      Phase.Standby phase, ClusterState state, DecisionContext context) {
    MemberId me = context.me();
    Moment now = context.now();
    if (phase.server() == Phase.ServerState.ABSENT) {
      return Optional.of(
          Delay.of(
              WaitReason.COPY,
              state.primary(),
              "a primary from which it can be cloned",
              phase.since()));
    }
    if (!phase.isRunning() && phase.server() != Phase.ServerState.LEFT_STOPPED) {
      return Optional.of(
          Delay.of(
              WaitReason.POSTGRES_START,
              me,
              "its PostgreSQL to start and replay its WAL",
              phase.since()));
    }
    if (!StandbyPolicy.isSuspected(state, phase, context) && phase.isRunning()) {
      if (!context.facts().witnesses().hearsInTime(state, now)) {
        return ElectionDelayPolicy.forLease(state, context);
      }
      boolean joins = !context.facts().isNamed() && context.rules().promotable().contains(me);
      return context
          .facts()
          .data()
          .backlog()
          .filter(it -> joins)
          .map(it -> it.delay(me, phase.since(), now));
    }
    Moment since = context.facts().vacantSince(state.epoch());
    if (StandbyPolicy.mayBeCandidate(phase, state, context)) {
      // The wait ends with the last of the delays, and a delay without an end may be the last.
      return Stream.concat(
              ElectionDelayPolicy.delays(phase, state, context).stream(),
              ElectionDelayPolicy.forLease(state, context).stream())
          .max(
              Comparator.comparing((Delay it) -> it.until().isEmpty())
                  .thenComparing(it -> it.until().orElse(now).since(now)));
    }
    if (FailingLoginsPolicy.preventsElection(state, context) && !state.paused()) {
      MemberId other =
          state.primary().equals(me) ? state.inSync().members().getFirst() : state.primary();
      String subject = other + " to take over, because its own logins fail";
      return Optional.of(Delay.of(WaitReason.ELIGIBLE_MEMBER, other, subject, since));
    }
    return Optional.of(
        state.paused()
            ? Delay.of(
                WaitReason.OPERATOR,
                state.primary(),
                "regent resume, because the cluster is paused",
                since)
            : Delay.of(
                WaitReason.ELIGIBLE_MEMBER,
                state.primary(),
                "a member that has every commit, because its own copy is not in sync",
                since));
  }

  private static Delay ofPromotion(Phase.Promoting phase, DecisionContext context) {
    MemberId me = context.me();
    Moment since = phase.update().begunAt();
    return switch (phase.step()) {
      case RECORDING_ELECTION, RECORDING_SYSTEM, RECORDING_PROMOTION ->
          Delay.of(
              WaitReason.RECORDING,
              missingVoter(phase.clusterState(), phase.update().recordedBy(), context),
              "a majority to record its promotion",
              since);
      case INITIALIZING -> Delay.of(WaitReason.PROMOTION, me, "its new data directory", since);
      case STARTING -> Delay.of(WaitReason.PROMOTION, me, "its PostgreSQL to start", since);
      case FETCHING_WAL ->
          Delay.of(WaitReason.PROMOTION, me, "WAL from the archive and other members", since);
      case SETTING_SYNC_STANDBYS ->
          Delay.of(
              WaitReason.PROMOTION,
              me,
              "synchronous_standby_names to be set and its readers to be disconnected",
              since);
      case PROMOTING ->
          context
              .facts()
              .data()
              .backlog()
              .map(it -> it.delay(me, since, context.now()))
              .orElse(Delay.of(WaitReason.PROMOTION, me, "the promotion of its PostgreSQL", since));
    };
  }

  private static Optional<Delay> ofPrimary(Phase.Primary phase, DecisionContext context) {
    ClusterState state = phase.committed();
    if (phase.access().permitted() && !phase.isAlone() && !context.facts().fence().open()) {
      MemberId voter = missingVoter(state, context.facts().heard().answering(), context);
      return Optional.of(
          Delay.of(
              WaitReason.VOTES,
              voter,
              "a majority to grant it a lease",
              Moment.later(context.facts().fence().since(), phase.votersSince())));
    }
    if (state.inSync().isEmpty()) {
      return forStandby(phase, context);
    }
    if (phase.access().permitted()) {
      return forSlowStandby(phase, context.rules());
    }
    return state.inSync().copies().stream()
        .min(Comparator.comparing(phase.replication().standbys()::confirmed))
        .map(
            copy ->
                Delay.of(
                    WaitReason.CONFIRMATION,
                    copy.member(),
                    copy.member() + " to confirm its WAL before it admits clients",
                    phase.votersSince()));
  }

  /** Names a standby that delays commits, unless enough others confirm them in time. */
  private static Optional<Delay> forSlowStandby(Phase.Primary phase, Rules rules) {
    InSyncSet set = phase.committed().inSync();
    Standbys standbys = phase.replication().standbys();
    List<Delay> slow =
        set.copies().stream()
            .sorted(Comparator.comparing(standbys::confirmed).reversed())
            .flatMap(
                copy ->
                    standbys.delaysCommitsSince(copy, rules).stream()
                        .map(
                            since ->
                                Delay.of(
                                    WaitReason.CONFIRMATION,
                                    copy.member(),
                                    copy.member() + " to catch up, which delays commits",
                                    since)))
            .toList();
    boolean commitsWait =
        !rules.commits().asynchronous() && set.copies().size() - slow.size() < set.acks();
    return commitsWait ? slow.stream().findFirst() : Optional.empty();
  }

  /** The standby that is closest to becoming the first synchronous one. */
  private static Optional<Delay> forStandby(Phase.Primary phase, DecisionContext context) {
    Standbys standbys = phase.replication().standbys();
    return context.rules().promotable().stream()
        .filter(member -> !member.equals(context.me()))
        .max(
            Comparator.comparing(
                member -> standbys.streaming(member).map(standbys::confirmed).orElse(Lsn.ZERO)))
        .map(member -> forStandby(member, phase, context.now()));
  }

  private static Delay forStandby(MemberId member, Phase.Primary phase, Moment now) {
    Optional<StandbyProgress> progress =
        phase.replication().standbys().standbys().entrySet().stream()
            .filter(it -> it.getKey().member().equals(member))
            .map(Map.Entry::getValue)
            .max(
                Comparator.comparing(StandbyProgress::streaming)
                    .thenComparing(it -> it.seenAt().since(now)));
    if (progress.filter(StandbyProgress::streaming).isEmpty()) {
      return Delay.of(
          WaitReason.STANDBY,
          member,
          member + " to start streaming",
          progress.map(StandbyProgress::seenAt).orElse(phase.votersSince()));
    }
    StandbyProgress it = progress.orElseThrow();
    return now.isBefore(it.outUntil())
        ? Delay.of(
                WaitReason.STANDBY,
                member,
                "the pause before " + member + " may be in sync again",
                it.outSince())
            .endingAt(it.outUntil())
        : Delay.of(
            WaitReason.STANDBY,
            member,
            member + " to catch up and confirm a commit",
            it.outSince());
  }

  /** A voter that has not answered. One that is reachable is more likely to end the wait. */
  private static MemberId missingVoter(
      ClusterState state, Set<MemberId> answered, DecisionContext context) {
    return state.voters().members().stream()
        .filter(voter -> !answered.contains(voter))
        .min(Comparator.comparing(context.facts().lost()::contains))
        .orElse(context.me());
  }
}
