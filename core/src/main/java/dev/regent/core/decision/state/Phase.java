package dev.regent.core.decision.state;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Upgrade;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What a member is doing. */
public sealed interface Phase {

  /** The phases in which this member is primary, or is being promoted. */
  sealed interface Writable extends Phase {
    /** The newest cluster state that this member proposed as primary. */
    ClusterState clusterState();
  }

  /** The phases of a promoted primary, including the handover to another member. */
  sealed interface Serving extends Phase {
    /** Whether clients may connect, and until when. */
    ClientAccess access();
  }

  /** The phases in which PostgreSQL is in recovery. */
  sealed interface InRecovery extends Phase {
    /** Whether PostgreSQL is expected to answer. */
    default boolean isRunning() {
      return true;
    }
  }

  /** The phases of a standby that takes part in an election. */
  sealed interface Electing extends InRecovery {
    /** The phase to which it returns unless it is promoted. */
    Standby base();
  }

  /** The phases in which PostgreSQL does not run or is not expected to answer. */
  sealed interface WithoutServer extends Phase {}

  /**
   * The member has just started, and asks the others what they know.
   *
   * @param refusal why it only votes, and leaves its data directory alone (S13)
   */
  record Starting(
      Map<MemberId, Answer.Known> known, Optional<Moment> askedAt, Optional<String> refusal)
      implements WithoutServer {
    public Starting {
      known = Map.copyOf(known);
    }

    public static Starting begin() {
      return new Starting(Map.of(), Optional.empty(), Optional.empty());
    }

    public Starting withAnswer(MemberId from, Answer.Known answer) {
      Map<MemberId, Answer.Known> all = new HashMap<>(known);
      all.put(from, answer);
      return new Starting(all, askedAt, refusal);
    }

    public Starting asked(Moment now) {
      return new Starting(known, Optional.of(now), refusal);
    }

    public Starting refusing(String reason) {
      return new Starting(known, askedAt, Optional.of(reason));
    }
  }

  /**
   * An arbiter whose witness has a record. It votes, but decides nothing.
   *
   * @param inquiring whether it has queried the other members since it last received a heartbeat
   */
  record Arbiter(Moment inquiredAt, boolean inquiring) implements WithoutServer {}

  /** The state of the local PostgreSQL of a member that is not the primary. */
  enum ServerState {
    /** There is no data directory. */
    ABSENT,
    /** PostgreSQL replays its local WAL. */
    STARTING,
    /** PostgreSQL is in recovery, and has replayed its local WAL. */
    RUNNING,
    /**
     * PostgreSQL is being stopped for a restart: because it does not answer, because it does not
     * stream, or at an operator's request.
     */
    STOPPING,
    /**
     * PostgreSQL exited, was stopped for a restart, or did not start. It is started again after a
     * delay.
     */
    FAILED,
    /** PostgreSQL exited during a pause, and is not restarted. */
    LEFT_STOPPED
  }

  /** The state of the last change of upstream. */
  enum UpstreamChange {
    DONE,
    UNDER_WAY,
    /** The change is repeated after a delay. */
    FAILED
  }

  /**
   * A request to become a candidate.
   *
   * @param until when the request expires
   * @param byOperator true if the request came from an operator, false if it came from another
   *     member
   */
  record CandidacyRequest(Moment until, boolean byOperator) {}

  /** The pause after a candidacy that has failed, and what that candidacy was waiting for. */
  record BackOff(Delay cause, Moment until) {}

  /**
   * A standby. It follows the primary named in the cluster state, or has no upstream.
   *
   * @param since when the server or its upstream last changed
   * @param candidateAt the end of its pause after a start, a demotion or a detachment, during which
   *     it waits for the heartbeat of a primary
   * @param inquiredAt when the other members were last asked what they know
   * @param leaving when it asked to leave the in-sync set, before a planned stop
   * @param candidacyRequest a request to become a candidate even if the primary is still reachable
   */
  @RecordBuilder
  record Standby(
      ServerState server,
      Optional<MemberId> upstream,
      UpstreamChange upstreamChange,
      Moment since,
      Moment candidateAt,
      Optional<BackOff> backOff,
      Moment inquiredAt,
      Optional<Moment> leaving,
      Optional<CandidacyRequest> candidacyRequest)
      implements InRecovery, StandbyBuilder.With {

    @Override
    public boolean isRunning() {
      return server == ServerState.RUNNING;
    }

    public static Standby begin(ServerState server, Moment now, Moment candidateAt) {
      return new Standby(
          server,
          Optional.empty(),
          UpstreamChange.DONE,
          now,
          candidateAt,
          Optional.empty(),
          now,
          Optional.empty(),
          Optional.empty());
    }

    public Standby withServerState(ServerState next, Moment now) {
      return withServer(next).withoutUpstream(now);
    }

    public Standby movingTo(MemberId primary, Moment now) {
      return changed(Optional.of(primary), UpstreamChange.UNDER_WAY, now);
    }

    public Standby moved(boolean done, Moment now) {
      return done
          ? changed(upstream, UpstreamChange.DONE, now)
          : changed(Optional.empty(), UpstreamChange.FAILED, now);
    }

    public boolean moving() {
      return upstreamChange == UpstreamChange.UNDER_WAY;
    }

    /** Describes the standby without an upstream. */
    public Standby withoutUpstream(Moment now) {
      return changed(Optional.empty(), UpstreamChange.DONE, now);
    }

    private Standby changed(Optional<MemberId> next, UpstreamChange change, Moment now) {
      return StandbyBuilder.from(this).upstream(next).upstreamChange(change).since(now).build();
    }

    /** Describes the standby after a planned stop was cancelled. */
    public Standby staying() {
      return withLeaving(Optional.empty());
    }

    /** Describes the standby after a request to become a candidate. */
    public Standby candidacyRequested(Moment from, CandidacyRequest next) {
      return withCandidateAt(from)
          .withBackOff(Optional.empty())
          .withCandidacyRequest(Optional.of(next));
    }

    public Standby withoutCandidacyRequest() {
      return withCandidacyRequest(Optional.empty());
    }

    public boolean isCandidacyRequested(Moment now) {
      return candidacyRequest.filter(it -> now.isBefore(it.until())).isPresent();
    }
  }

  /** The steps that repair a data directory that cannot follow the primary. */
  enum RejoinStep {
    STOPPING_TO_REWIND,
    REWINDING,
    STOPPING_TO_CLONE,
    STOPPING_TO_REINITIALIZE,
    CLONING,
    STOPPING_TO_ROLL_BACK,
    ROLLING_BACK
  }

  /**
   * This member cannot follow the primary with its current data. PostgreSQL is stopped, and then
   * the data directory is rewound or replaced.
   */
  record Rejoining(RejoinStep step, Moment since) implements WithoutServer {}

  /** A standby that collects votes. */
  record Candidate(Standby base, VoteRound voteRound) implements Electing {}

  /**
   * The member was elected, and detaches the in-sync set from the old primary (S5).
   *
   * @param own the result of this member's own detachment
   * @param detachedStandbys the answers of the in-sync standbys that have detached, including this
   *     member. Each answer contains the standby's WAL position
   * @param refused whether a standby has answered that it cannot detach
   */
  @RecordBuilder
  record Elected(
      Standby base,
      Epoch epoch,
      ClusterState newestClusterState,
      long round,
      Optional<Event.Detached> own,
      Map<MemberId, Answer.Detached> detachedStandbys,
      boolean refused,
      Moment until)
      implements Electing, ElectedBuilder.With {
    public Elected {
      detachedStandbys = Map.copyOf(detachedStandbys);
    }

    /** The in-sync standbys that have not detached yet. */
    public List<MemberId> awaited() {
      return newestClusterState.inSync().members().stream()
          .filter(member -> !detachedStandbys.containsKey(member))
          .toList();
    }

    public Elected withDetachedStandby(MemberId member, Answer.Detached answer) {
      Map<MemberId, Answer.Detached> all = new HashMap<>(detachedStandbys);
      all.put(member, answer);
      return withDetachedStandbys(all);
    }
  }

  /**
   * An in-sync standby that detaches from the old primary, because another standby was elected.
   *
   * @param requested whether it was asked meanwhile to become a candidate itself
   */
  @RecordBuilder
  record Detaching(
      Standby base,
      Epoch epoch,
      long replyId,
      Optional<Position> position,
      boolean requested,
      Moment until)
      implements Electing, DetachingBuilder.With {}

  enum PromotionStep {
    /** The witnesses are recording the election. */
    RECORDING_ELECTION,
    /**
     * {@code initdb} is creating the database of a new cluster, or the data directory is being
     * replaced with an upgraded or restored one.
     */
    INITIALIZING,
    /** The witnesses are recording the system identifier of the new database. */
    RECORDING_SYSTEM,
    /** PostgreSQL is starting in recovery. */
    STARTING,
    /**
     * Before a forced promotion, all WAL that the archive and other members have is being fetched
     * and replayed.
     */
    FETCHING_WAL,
    /** The synchronous standbys that the new primary needs are being set. */
    SETTING_SYNC_STANDBYS,
    /** PostgreSQL is being promoted. */
    PROMOTING,
    /** The witnesses are adding the promotion to the history in the cluster state. */
    RECORDING_PROMOTION
  }

  /**
   * The member was elected, and is being promoted.
   *
   * @param promotion the promotion that PostgreSQL reported; empty before that
   * @param renewal the re-election in progress, if any. It is needed when a witness has promised a
   *     higher epoch and therefore refuses the update (S12)
   */
  @RecordBuilder
  record Promoting(
      PromotionStep step,
      ClusterStateUpdate update,
      Optional<PromotionRecord> promotion,
      Optional<VoteRound> renewal)
      implements Writable, PromotingBuilder.With {
    public static Promoting begin(ClusterStateUpdate election) {
      return new Promoting(
          PromotionStep.RECORDING_ELECTION, election, Optional.empty(), Optional.empty());
    }

    @Override
    public ClusterState clusterState() {
      return update.clusterState();
    }

    public Promoting update(ClusterStateUpdate next) {
      return PromotingBuilder.from(this).update(next).renewal(Optional.empty()).build();
    }

    public Promoting promoted(PromotionRecord made) {
      return withStep(PromotionStep.RECORDING_PROMOTION).withPromotion(Optional.of(made));
    }
  }

  /**
   * The primary, from its promotion until it hands over or is demoted.
   *
   * @param committed the newest cluster state that a majority is known to have recorded
   * @param update a newer revision that is being recorded, and may be in force already
   * @param renewal the re-election in progress, if any. It is needed when a witness has promised a
   *     higher epoch than this primary's (S12)
   * @param votersSince when the current voters came into force, or when this member became primary
   */
  @RecordBuilder
  record Primary(
      PromotionRecord promotion,
      ClusterState committed,
      Optional<ClusterStateUpdate> update,
      Optional<VoteRound> renewal,
      SyncReplication replication,
      ClientAccess access,
      Moment votersSince)
      implements Writable, Serving, PrimaryBuilder.With {
    @Override
    public ClusterState clusterState() {
      return update.map(ClusterStateUpdate::clusterState).orElse(committed);
    }

    public Primary committed(ClusterState clusterState, Moment now) {
      boolean same = clusterState.voters().equals(committed.voters());
      return PrimaryBuilder.from(this)
          .committed(clusterState)
          .update(Optional.empty())
          .renewal(Optional.empty())
          .votersSince(same ? votersSince : now)
          .access(same ? access : access.withFormerLease(access.lease()))
          .build();
    }

    /** Adds a lease. The previous voters may have granted it if it was requested in their time. */
    public Primary leased(Moment until, Moment sentAt) {
      ClientAccess next = access.withLeaseExtendedTo(until);
      return withAccess(
          sentAt.isAfter(votersSince)
              ? next
              : next.withFormerLease(Moment.later(next.formerLease(), until)));
    }

    /**
     * Whether every lease of the previous voters has expired (S10). Such a lease may be longer than
     * the configured one, because a reload can lower that setting.
     */
    public boolean hasSettledVoters(Duration lease, Moment now) {
      return votersSince.isOlderThan(lease, now) && !access.formerLease().isAfter(now);
    }

    public Primary update(ClusterStateUpdate next) {
      return PrimaryBuilder.from(this).update(Optional.of(next)).renewal(Optional.empty()).build();
    }

    public Primary withStandbys(Standbys next) {
      return withReplication(replication.withStandbys(next));
    }

    /** Begins to record this revision. */
    public Primary propose(ClusterState next, DecisionContext context) {
      return update(ClusterStateUpdate.begin(next, context));
    }

    /** Whether a revision is being recorded, or a re-election is in progress. */
    public boolean isChanging() {
      return update.isPresent() || renewal.isPresent();
    }

    /**
     * Whether this is a lone primary (S11): the in-sync set is empty both in the cluster state in
     * force and in any newer revision that has been proposed.
     */
    public boolean isAlone() {
      return committed.inSync().isEmpty()
          && update.map(sent -> sent.clusterState().inSync().isEmpty()).orElse(true);
    }
  }

  /**
   * A major upgrade of PostgreSQL that an operator has requested.
   *
   * @param limit how long clients may be blocked
   */
  record UpgradeRequest(int version, Duration limit) {
    /** Whether the new database system comes from a backup instead of {@code pg_upgrade}. */
    public boolean isRestore() {
      return version == Upgrade.RESTORE;
    }
  }

  enum UpgradeStep {
    /** {@code pg_upgrade} runs. */
    UPGRADING,
    /** The upgraded database needs an epoch of its own, so this member asks for its re-election. */
    ELECTING,
    /**
     * PostgreSQL is being shut down for a rollback, which is cancelled if a client has written
     * since the upgrade.
     */
    CHECKING_ROLLBACK,
    /**
     * PostgreSQL is being stopped for a rollback that does not check for writes: a forced rollback
     * of an upgrade, or the undo of a restore.
     */
    ROLLING_BACK
  }

  /**
   * The primary upgrades its PostgreSQL. It blocks clients but remains the primary, so no other
   * member is elected unless the upgrade or this member fails. In that case a standby that has all
   * WAL takes over with the old version.
   *
   * @param before the primary's state before PostgreSQL was stopped
   * @param successor the standby that takes over if the upgrade fails
   * @param end the end of the WAL of the old version; empty during a rollback
   * @param update the revision of the cluster state that announces the upgrade or the rollback
   * @param made the upgraded directory, once it is complete
   * @param until when the upgrade is cancelled and a standby takes over
   */
  @RecordBuilder
  record Upgrading(
      UpgradeStep step,
      Primary before,
      int version,
      Optional<MemberId> successor,
      Optional<Position> end,
      ClusterStateUpdate update,
      Optional<Event.Directory> made,
      Optional<VoteRound> votes,
      Moment until)
      implements Writable, WithoutServer, UpgradingBuilder.With {
    @Override
    public ClusterState clusterState() {
      return update.clusterState();
    }

    public static Upgrading rollback(
        UpgradeStep step, Primary before, ClusterStateUpdate update, Moment until) {
      return UpgradingBuilder.builder()
          .step(step)
          .before(before)
          .update(update)
          .until(until)
          .build();
    }

    /**
     * Returns this rollback after every process of PostgreSQL has exited. The step {@code ELECTING}
     * marks that state, although this member requests no votes in a rollback.
     */
    public Upgrading ended() {
      return withStep(UpgradeStep.ELECTING);
    }
  }

  enum HandoverStep {
    CHECKPOINTING,
    STOPPING,
    RESIGNING_ALONE,
    RESIGNING
  }

  /**
   * The primary hands over, before its node stops or because an operator wants another primary.
   *
   * @param before the state of the primary, which is still updated until the shutdown of PostgreSQL
   *     begins
   * @param server the operation of PostgreSQL that the handover is waiting for
   * @param until the deadline of the current wait; empty if it has none
   * @param poolersAskedAt since when poolers are asked to pause; empty if they are not
   * @param upgrade the upgrade for which PostgreSQL is stopped; the target takes over only if it
   *     fails
   */
  @RecordBuilder
  record HandingOver(
      HandoverStep step,
      Primary before,
      Expected server,
      Optional<MemberId> target,
      Set<MemberId> notified,
      long round,
      Optional<Moment> until,
      Optional<Moment> poolersAskedAt,
      Optional<UpgradeRequest> upgrade)
      implements Serving, HandingOverBuilder.With {

    public enum Expected {
      /** PostgreSQL makes checkpoints while it serves clients, so that the shutdown is short. */
      CHECKPOINT,
      /** Writers are blocked, and logical replication consumers are confirming the last change. */
      DRAIN,
      NOTHING,
      /** PostgreSQL is shut down, and its last processes are about to exit. */
      EXIT
    }

    public HandingOver {
      notified = Set.copyOf(notified);
    }

    public static HandingOver begin(Primary primary, Optional<MemberId> target) {
      return HandingOverBuilder.builder()
          .step(HandoverStep.CHECKPOINTING)
          .before(primary)
          .server(Expected.CHECKPOINT)
          .target(target)
          .notified(Set.of())
          .build();
    }

    /** Whether PostgreSQL is stopped in order to switch to a restored database. */
    public boolean isRestore() {
      return upgrade.filter(UpgradeRequest::isRestore).isPresent();
    }

    public ClusterState clusterState() {
      return before.clusterState();
    }

    @Override
    public ClientAccess access() {
      return before.access();
    }

    public HandingOver at(HandoverStep next, long asked) {
      return HandingOverBuilder.from(this).step(next).round(asked).build();
    }

    public HandingOver until(Moment then) {
      return withUntil(Optional.of(then));
    }

    public HandingOver withoutDeadline() {
      return withUntil(Optional.empty());
    }

    public boolean isOverdue(Moment now) {
      return until.filter(now::isAfter).isPresent();
    }

    /**
     * Whether poolers should queue their clients. Clients that connect directly are still served.
     */
    public boolean asksPoolersToPause() {
      return poolersAskedAt.isPresent();
    }

    public HandingOver notified(MemberId member) {
      Set<MemberId> all = new HashSet<>(notified);
      all.add(member);
      return withNotified(all);
    }
  }

  /** Why PostgreSQL is being killed. */
  enum DemotionReason {
    /** Another primary was elected (S12), or this member has already resigned. */
    REPLACED,
    /** PostgreSQL crashed, or its probes failed (S3). */
    CRASHED,
    /**
     * The promotion or a rollback failed, or PostgreSQL must return to recovery for another reason,
     * such as a promotion without an election.
     */
    FAILED
  }

  /**
   * Clients are blocked, and every process of PostgreSQL is being killed.
   *
   * @param alone whether no other member can be elected meanwhile (S11)
   * @param ended whether PostgreSQL has exited, and this member's witness is recording the
   *     resignation
   * @param until when a stopping node gives up waiting for its witness to record the resignation;
   *     empty before PostgreSQL has exited
   */
  record Demoting(
      DemotionReason reason,
      ClusterState clusterState,
      boolean alone,
      boolean ended,
      long round,
      Optional<Moment> until)
      implements WithoutServer {}

  /** PostgreSQL is being stopped, and then the node. */
  record Stopping(boolean killing) implements WithoutServer {}
}
