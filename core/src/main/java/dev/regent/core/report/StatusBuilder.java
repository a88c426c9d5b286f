package dev.regent.core.report;

import dev.regent.core.decision.PossibleLoss;
import dev.regent.core.decision.SiteRestartPolicy;
import dev.regent.core.decision.SnapshotPolicy;
import dev.regent.core.decision.primary.PrimaryCopy;
import dev.regent.core.decision.state.ClientAccess;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.HandoverStep;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.RejoinAttempts;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.Standbys;
import dev.regent.core.decision.state.State;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatusBuilder;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds a member's own status from the state of its coordinator. */
public final class StatusBuilder {
  private StatusBuilder() {}

  private static final String DEGRADED = "lets clients in, but ";

  private static final Description ROLLING_BACK =
      new Description(
          PhaseCode.ROLLING_BACK, "going back to the data from before the upgrade or restore");

  private static final long SECONDS_PER_MINUTE = 60;
  private static final long HOUR = 60 * SECONDS_PER_MINUTE;

  /**
   * Returns the member's status. The caller adds the values that the coordinator does not know,
   * such as the kind of fence and the software versions.
   */
  public static MemberStatus of(Rules rules, State state, Moment now) {
    Facts facts = state.facts();
    Position position = facts.data().position();
    long leaseLeft =
        access(state.phase())
            .map(it -> Math.max(0, it.admittedUntil().since(now).toNanos()))
            .orElse(0L);
    Facts.FenceReport fence = facts.fence();
    Description phase = phase(rules, state, now);
    MemberStatus status =
        MemberStatus.builder(
                rules.me(),
                role(rules, state.phase()),
                phase.code(),
                phase.text() + attempts(rejoinAttempts(state)))
            .promise(facts.witnesses().promise())
            .clusterState(facts.clusterState())
            .ready(isReady(rules.of(facts.clusterState()), state, now))
            .timeline(position.timeline())
            .lsn(position.lsn())
            .copy(facts.copy().map(Copy::id).orElse(""))
            .leaseLeftMillis(leaseLeft / 1_000_000)
            .fence(
                new MemberStatus.Fence(
                    "",
                    admitsClients(state, now),
                    now.since(fence.since()).toMillis(),
                    "",
                    fence.holdsSessions()))
            .standbys(state.phase() instanceof Primary primary ? standbys(primary) : List.of())
            .unreachable(facts.lost())
            .loss(PossibleLoss.of(rules.of(facts.clusterState()), state, now).orElse(""))
            .replayDelayMillis(
                state.phase() instanceof Phase.Standby
                    ? facts.data().remote().delay().toMillis()
                    : 0)
            .upstream(
                state.phase() instanceof Phase.Standby ? facts.data().remote().upstream() : "")
            .manualFailover(facts.failover().manual())
            .waitingFor(Waits.of(rules, state, now))
            .replay(Waits.replay(state, now))
            .build();
    // Other members decide by this finding, so a more urgent one must not hide it.
    Optional<Finding> fault =
        facts
            .health()
            .fault()
            .found()
            .map(
                it ->
                    DamageFinding.of(
                        state.phase(),
                        new DecisionContext(
                            rules.of(facts.clusterState()).with(facts.commits()), facts, now)));
    return status.withFindings(
        Stream.concat(finding(rules, state, now).stream(), fault.stream()).toList());
  }

  /** Marks a primary as degraded while PostgreSQL rejects new logins. */
  public static MemberStatus withoutLogins(MemberStatus status) {
    return status.phaseCode() == PhaseCode.ACCEPTING_CLIENTS
        ? MemberStatusBuilder.from(status)
            .phaseCode(PhaseCode.DEGRADED)
            .phase(DEGRADED + "PostgreSQL rejects all logins")
            .build()
        : status;
  }

  /** Whether this witness has no record, and waits for another one that has none either (S2). */
  private static boolean cannotRecoverRecord(State state) {
    return state.phase() instanceof Phase.Starting starting
        && !state.facts().witnesses().witnessed()
        && state.facts().clusterState().isPresent()
        && starting.known().values().stream().anyMatch(it -> !it.recorded());
  }

  /** Returns the most urgent problem that the coordinator knows of. */
  private static Optional<Finding> finding(Rules rules, State state, Moment now) {
    MemberId me = rules.me();
    Facts facts = state.facts();
    RejoinAttempts attempts = rejoinAttempts(state);
    return facts
        .data()
        .shortage()
        .map(MemberFindings::diskAlmostFull)
        .or(() -> refusal(state).map(MemberFindings::foreignDirectory))
        .or(
            () ->
                Optional.of(MemberFindings.witnessRecordMissing())
                    .filter(it -> cannotRecoverRecord(state)))
        .or(
            () ->
                facts
                    .damage()
                    .map(
                        it ->
                            MemberFindings.damagedDirectory(
                                it, facts.health().fault().reportsOnly())))
        .or(
            () ->
                PrimaryCopy.problem(facts, me)
                    .map(
                        it ->
                            PrimaryCopy.isRolledBack(facts)
                                ? MemberFindings.rolledBack(
                                    it, facts.clusterState().orElseThrow().inSync())
                                : MemberFindings.primaryDataMissing(it)))
        .or(
            () ->
                SnapshotPolicy.problem(rules, facts)
                    .filter(
                        it -> state.phase() instanceof Phase.Standby standby && standby.isRunning())
                    // Missing WAL is no problem while there is a primary, which streams it.
                    .filter(it -> !facts.witnesses().hears(facts.clusterState().orElseThrow(), now))
                    .map(it -> MemberFindings.primaryDataOutdated(it)))
        .or(() -> restoredPrimaryLost(facts))
        .or(
            () ->
                attempts
                    .kept()
                    .map(
                        reason ->
                            attempts.failedStarts() > 0
                                ? MemberFindings.unreadableDataKept(me, reason)
                                : MemberFindings.dataDiverged(me, reason)))
        .or(
            () ->
                Optional.of(SiteRestartPolicy.awaited(rules, state, now))
                    .filter(silent -> !silent.isEmpty())
                    .map(MemberFindings::waitingForOtherSite))
        .or(
            () ->
                attempts
                    .lastError()
                    .filter(complaint -> attempts.failedStarts() > 0)
                    .map(MemberFindings::startFailed))
        .or(() -> attempts.failure().map(reason -> withoutData(facts, reason)))
        .or(() -> notStreaming(state))
        .or(() -> unrecordedAddress(rules, facts));
  }

  private static Optional<String> refusal(State state) {
    return state.phase() instanceof Phase.Starting phase ? phase.refusal() : Optional.empty();
  }

  private static Optional<Finding> restoredPrimaryLost(Facts facts) {
    return facts
        .clusterState()
        .filter(known -> known.hasUnfinishedRestore() && known.inSync().isEmpty())
        .filter(known -> facts.lost().contains(known.primary()))
        .filter(known -> known.formerSystem().map(DatabaseSystem::id).equals(facts.systemId()))
        .map(known -> MemberFindings.restoredPrimaryLost(known.primary()));
  }

  /**
   * Reports a failure to create the data directory. If the cluster has no system identifier yet,
   * there is no database to clone, so the failed step was initdb.
   */
  private static Finding withoutData(Facts facts, String reason) {
    return facts.clusterState().filter(known -> known.systemId().isEmpty()).isPresent()
        ? MemberFindings.initdbFailed(reason)
        : MemberFindings.cloneFailed(reason);
  }

  /**
   * Reports that this member's configured host differs from its host in the cluster state. There is
   * no finding once the member has heard from a primary. A primary sends its messages to the host
   * in the cluster state, so their arrival proves that both hosts refer to this machine.
   */
  private static Optional<Finding> unrecordedAddress(Rules configured, Facts facts) {
    Optional<Member> own = configured.memberList().member(configured.me());
    return facts
        .clusterState()
        .filter(known -> facts.witnesses().heardUnder().equals(Epoch.NONE))
        .flatMap(ClusterState::memberList)
        .flatMap(members -> members.member(configured.me()))
        .flatMap(
            recorded ->
                own.filter(it -> !it.host().equals(recorded.host()))
                    .map(it -> MemberFindings.addressNotRecorded(it.host(), recorded.host())));
  }

  /** Returns why a standby receives no WAL, once PostgreSQL has logged a reason. */
  private static Optional<Finding> notStreaming(State state) {
    Facts.Data data = state.facts().data();
    return state.phase() instanceof Phase.Standby standby
            && standby.isRunning()
            && !data.receiving()
        ? data.rejoinAttempts()
            .lastError()
            .map(said -> MemberFindings.notStreaming(said.sentence()))
        : Optional.empty();
  }

  /**
   * Whether clients can connect. The fence's last report is not enough, so the lease is checked
   * too. If this process was paused, the lease may have expired and the kernel may be blocking
   * clients, while the last report still says that access is open.
   */
  private static boolean admitsClients(State state, Moment now) {
    boolean lapsed =
        access(state.phase()).filter(it -> !it.admittedUntil().isAfter(now)).isPresent();
    return state.facts().fence().open() && !lapsed;
  }

  private static Optional<ClientAccess> access(Phase phase) {
    return phase instanceof Phase.Serving primary
        ? Optional.of(primary.access())
        : Optional.empty();
  }

  private static String role(Rules rules, Phase phase) {
    if (rules.isArbiter()) {
      return "arbiter";
    }
    return switch (phase) {
      case Phase.Serving p -> "primary";
      case Phase.InRecovery p -> p.isRunning() ? "standby" : "none";
      case Phase.Promoting p -> "none";
      case Phase.WithoutServer p -> "none";
    };
  }

  /**
   * A phase's code and its text. Earlier versions of Regent match on the first words of the text,
   * so do not change them.
   */
  private record Description(PhaseCode code, String text) {}

  private static Description phase(Rules rules, State state, Moment now) {
    return switch (state.phase()) {
      case Phase.Starting p -> new Description(PhaseCode.STARTING, starting(rules, p));
      case Phase.Arbiter p -> new Description(PhaseCode.VOTING, "voting");
      case Phase.Standby p when p.isRunning() && state.facts().failover().awaitsCommand() ->
          new Description(PhaseCode.AWAITING_FAILOVER, "waits for regent failover");
      case Phase.Standby p ->
          p.upstream()
              .map(upstream -> following(upstream, state.facts().data()))
              .orElseGet(() -> idle(p.server()));
      case Phase.Rejoining p ->
          switch (p.step()) {
            case STOPPING_TO_REWIND ->
                new Description(PhaseCode.REWINDING, "stopping PostgreSQL, to rewind");
            case REWINDING -> new Description(PhaseCode.REWINDING, "rewinding");
            case STOPPING_TO_CLONE, STOPPING_TO_REINITIALIZE ->
                new Description(PhaseCode.CLONING, "stopping PostgreSQL, to clone");
            case CLONING -> new Description(PhaseCode.CLONING, "cloning");
            case STOPPING_TO_ROLL_BACK, ROLLING_BACK -> ROLLING_BACK;
          };
      case Phase.Candidate p ->
          new Description(
              PhaseCode.CANDIDATE,
              "candidate for epoch %s: asks for votes".formatted(p.voteRound().epoch()));
      case Phase.Elected p ->
          new Description(
              PhaseCode.ELECTED,
              "elected for epoch %s: disconnects from the old primary".formatted(p.epoch()));
      case Phase.Detaching p ->
          new Description(
              PhaseCode.DETACHING,
              "disconnects from the old primary because another member was elected for epoch "
                  + p.epoch());
      case Phase.Promoting p ->
          new Description(
              PhaseCode.PROMOTING,
              "promoting for epoch %s: %s".formatted(p.clusterState().epoch(), step(p.step())));
      case Phase.Primary p -> primary(p, admitsClients(state, now), state.facts());
      case HandingOver p -> handingOver(p);
      case Phase.Upgrading p when p.clusterState().isRestoring() ->
          new Description(
              PhaseCode.UPGRADING, "switching to the restored database: asks for votes");
      case Phase.Upgrading p ->
          p.end().isEmpty()
              ? ROLLING_BACK
              : new Description(
                  PhaseCode.UPGRADING,
                  "upgrading to PostgreSQL %d: %s"
                      .formatted(
                          p.version(),
                          p.step() == Phase.UpgradeStep.UPGRADING
                              ? "pg_upgrade"
                              : "asks for votes"));
      case Phase.Demoting p ->
          new Description(
              PhaseCode.DEMOTING,
              "demoting: "
                  + switch (p.reason()) {
                    case REPLACED -> "another primary was elected";
                    case CRASHED -> "PostgreSQL crashed or did not answer";
                    case FAILED -> "the promotion failed";
                  });
      case Phase.Stopping p -> new Description(PhaseCode.STOPPING, "stopping");
    };
  }

  private static Description handingOver(HandingOver phase) {
    boolean upgrade = phase.upgrade().isPresent();
    String step =
        switch (phase.step()) {
          case CHECKPOINTING -> upgrade ? "preparing it" : "checkpoint";
          case STOPPING -> "shutting down PostgreSQL";
          case RESIGNING_ALONE, RESIGNING -> "waits for the new primary";
        };
    return upgrade
        ? new Description(
            PhaseCode.UPGRADING,
            (phase.isRestore() ? "switching to the restored database: " : "upgrading: ") + step)
        : new Description(PhaseCode.HANDING_OVER, "handing over: " + step);
  }

  /**
   * Describes the starting phase. If no other member answers, the text suggests {@code regent add},
   * because members ignore a node that has not been added yet.
   */
  private static String starting(Rules rules, Phase.Starting phase) {
    if (phase.refusal().isPresent()) {
      return "starting: only votes, because its data directory cannot be used";
    }
    boolean alone = phase.known().keySet().stream().allMatch(rules.me()::equals);
    return alone
        ? "starting: no other member answers; if they are running, add this member to the cluster: regent add %s"
            .formatted(rules.me())
        : "starting: waits for the other members to answer";
  }

  private static Description following(MemberId primary, Facts.Data data) {
    return new Description(
        PhaseCode.FOLLOWING,
        "following "
            + primary
            + remoteDetails(data.remote())
            + (data.receiving() ? "" : ", but receives no WAL"));
  }

  /** Describes a remote standby's upstream and apply delay. */
  private static String remoteDetails(ReplicationView.Remote remote) {
    String upstream = remote.upstream().isEmpty() ? "" : " by way of " + remote.upstream();
    return remote.delay().isZero()
        ? upstream
        : "%s, delayed by %s as configured".formatted(upstream, format(remote.delay()));
  }

  /** Formats the delay in the largest unit that gives a whole number. */
  private static String format(Duration delay) {
    long seconds = delay.toSeconds();
    return seconds % HOUR == 0
        ? seconds / HOUR + " h"
        : seconds % SECONDS_PER_MINUTE == 0
            ? seconds / SECONDS_PER_MINUTE + " min"
            : seconds + " s";
  }

  private static Description idle(Phase.ServerState server) {
    return switch (server) {
      case ABSENT -> new Description(PhaseCode.NO_DATA, "no data yet");
      case STARTING -> new Description(PhaseCode.POSTGRES_STARTING, "PostgreSQL starts");
      case RUNNING -> new Description(PhaseCode.WAITING_FOR_PRIMARY, "has no primary to follow");
      case STOPPING ->
          new Description(PhaseCode.POSTGRES_STARTING, "PostgreSQL is being restarted");
      case FAILED ->
          new Description(PhaseCode.POSTGRES_DOWN, "PostgreSQL is down and will be restarted");
      case LEFT_STOPPED ->
          new Description(PhaseCode.POSTGRES_DOWN, "PostgreSQL is down until regent resume");
    };
  }

  private static String step(Phase.PromotionStep step) {
    return switch (step) {
      case RECORDING_ELECTION, RECORDING_SYSTEM, RECORDING_PROMOTION -> "recording the promotion";
      case INITIALIZING -> "initdb";
      case STARTING -> "PostgreSQL starts";
      case FETCHING_WAL -> "fetching and replaying WAL";
      case SETTING_SYNC_STANDBYS -> "setting synchronous_standby_names";
      case PROMOTING -> "promoting PostgreSQL";
    };
  }

  private static Description primary(Primary phase, boolean open, Facts facts) {
    if (open) {
      return facts
          .health()
          .since()
          .map(since -> "PostgreSQL does not answer: " + facts.health().reason())
          .or(
              () ->
                  Optional.of(facts.health().fault())
                      .filter(fault -> fault.preventsReadiness(true))
                      .map(fault -> "new sessions fail: " + fault.reason()))
          .or(() -> facts.data().shortage().map(full -> "writes may fail: " + full))
          .map(reason -> new Description(PhaseCode.DEGRADED, DEGRADED + reason))
          .orElse(new Description(PhaseCode.ACCEPTING_CLIENTS, "accepts clients"));
    }
    return new Description(PhaseCode.BLOCKING_CLIENTS, "blocks clients: " + whyBlocked(phase));
  }

  private static String whyBlocked(Primary phase) {
    if (phase.access().permitted()) {
      return "no lease, because no majority of the voters is reachable";
    }
    return phase.committed().inSync().isEmpty()
        ? "waits for a standby (replication.strict)"
        : "waits for a standby to confirm";
  }

  /**
   * A member that was promoted by force no longer needs the clone that had failed before. A failure
   * to create the cluster's first database is still reported.
   */
  private static RejoinAttempts rejoinAttempts(State state) {
    return state.phase() instanceof Phase.Writable writable
            && writable.clusterState().systemId().isPresent()
        ? RejoinAttempts.NONE
        : state.facts().data().rejoinAttempts();
  }

  private static String attempts(RejoinAttempts it) {
    return it.clones() > 1 ? " (attempt %d)".formatted(it.clones()) : "";
  }

  /**
   * Whether the member is ready. A primary is ready when it accepts clients, and an arbiter when it
   * votes. A standby is ready when it streams WAL, its PostgreSQL responds, and it has enough disk
   * space. A standby in the primary's site must also be in the in-sync set.
   */
  private static boolean isReady(Rules rules, State state, Moment now) {
    Facts facts = state.facts();
    if (hasFault(state)) {
      return false;
    }
    return switch (state.phase()) {
      case Phase.Arbiter p -> true;
      case Primary p -> admitsClients(state, now);
      case HandingOver p -> p.step() == HandoverStep.CHECKPOINTING && admitsClients(state, now);
      case Phase.Standby p ->
          facts.data().receiving()
              && facts.health().since().isEmpty()
              && facts.data().shortage().isEmpty()
              && (facts.isNamed() || rules.isRemote(rules.me()));
      case Phase.InRecovery p -> false;
      case Phase.Promoting p -> false;
      case Phase.WithoutServer p -> false;
    };
  }

  private static List<MemberStatus.Standby> standbys(Primary phase) {
    Standbys standbys = phase.replication().standbys();
    ClusterState clusterState = phase.committed();
    return standbys.standbys().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .filter(
            each -> each.getValue().streaming() || clusterState.inSync().contains(each.getKey()))
        .map(
            each ->
                new MemberStatus.Standby(
                    each.getKey().applicationName(),
                    each.getKey().member(),
                    each.getValue().streaming() ? "streaming" : "gone",
                    each.getValue().confirmed(),
                    standbys.lsn().bytesAfter(each.getValue().confirmed()),
                    0))
        .toList();
  }

  /** Whether clients should stay away from this member, because its server is damaged. */
  static boolean hasFault(State state) {
    return state.facts().health().fault().preventsReadiness(state.phase() instanceof Phase.Serving);
  }
}
