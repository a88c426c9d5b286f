package dev.regent.core.decision.state;

import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.values.BegunPromotion;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * What this member knows, independent of its phase.
 *
 * @param lost the members that are unreachable according to this node's gossip
 * @param heard which witnesses acknowledge this primary's heartbeats
 * @param data the state of this member's data directory and WAL
 * @param health the health of the local PostgreSQL
 * @param fence the last report of the fence
 * @param poolers the poolers that ask this member whether to pause
 * @param commits the settings for synchronous commits, if they were reloaded since the node started
 * @param stoppingSince when an operator asked the node to stop
 * @param siteCheck what is known about a forced promotion in another site
 * @param snapshotCheck what is known about a restore of this member from a snapshot
 * @param elections what this member remembers of recent elections
 * @param failover whether a failover needs a command
 * @param forced the last forced promotion that this node has begun
 * @param round the number of the last request
 */
@RecordBuilder
public record Facts(
    WitnessKnowledge witnesses,
    Set<MemberId> lost,
    Event.WitnessesHeard heard,
    Data data,
    DatabaseHealth health,
    FenceReport fence,
    Poolers poolers,
    Optional<Rules.Commits> commits,
    Optional<Moment> stoppingSince,
    SiteCheck siteCheck,
    SnapshotCheck snapshotCheck,
    Elections elections,
    FailoverMode failover,
    Optional<ForcedPromotion> forced,
    long round)
    implements FactsBuilder.With {

  /** Whether the fence admits clients, since when, and whether its hold is armed. */
  public record FenceReport(boolean open, Moment since, boolean holdArmed) {
    public FenceReport moved(boolean isOpen, Moment now) {
      return isOpen == open ? this : new FenceReport(isOpen, now, holdArmed);
    }

    public FenceReport withHoldArmed(boolean armed) {
      return new FenceReport(open, since, armed);
    }

    public boolean holdsSessions() {
      return holdArmed && !open;
    }
  }

  /**
   * The end of the primary's WAL, as this standby last saw it during the given epoch.
   *
   * @param completeAt when this standby was last seen to have all of the primary's WAL; empty if
   *     that never happened
   */
  public record Source(Epoch epoch, Position end, Optional<Moment> completeAt) {}

  /**
   * The state of this member's data directory, and its WAL position at the last check.
   *
   * @param syncStandbys the synchronous standbys known to be in force in the running server
   * @param syncStandbysAhead the synchronous standbys that this member last set as a standby, to
   *     prepare for its own promotion
   * @param readers whether read-only clients may be connected (S9)
   * @param readersAdmitted whether the fence has confirmed that it admits them
   * @param rejoinAttempts the attempts to make this member follow the primary again
   * @param shortage why the disk has no space for more WAL
   * @param shortageSince when the shortage was first seen
   * @param source the end of the primary's WAL, as of the last time that this standby received WAL
   * @param replayed the replayed position; zero if it is not known
   * @param remote the replay delay and the WAL source of a standby whose primary is in another site
   * @param withoutWorkers see {@link ReplicationView#withoutWorkers}
   * @param backlog the unreplayed WAL, if there is much
   * @param onDisk the end of the last complete WAL record, if it was read before its replay
   */
  @RecordBuilder
  public record Data(
      Optional<Directory> directory,
      Position position,
      boolean receiving,
      Optional<InSyncSet> syncStandbys,
      Optional<InSyncSet> syncStandbysAhead,
      boolean readers,
      boolean readersAdmitted,
      RejoinAttempts rejoinAttempts,
      Optional<String> shortage,
      Moment shortageSince,
      Optional<Source> source,
      Lsn replayed,
      ReplicationView.Remote remote,
      boolean withoutWorkers,
      Optional<Backlog> backlog,
      Optional<Position> onDisk)
      implements DataBuilder.With {
    /** Whether {@code regent adopt} has marked an existing database on this member. */
    public boolean isToBeAdopted() {
      return directory.flatMap(Event.Directory::toAdopt).isPresent();
    }

    public Data of(Directory found) {
      return DataBuilder.from(this)
          .directory(Optional.of(found))
          .onDisk(Optional.empty())
          .syncStandbys(Optional.empty())
          .build();
    }

    public Data at(Position seen, boolean nowReceiving) {
      return DataBuilder.from(this).position(seen).receiving(nowReceiving).build();
    }

    public Data replayed(Lsn seen, ReplicationView.Remote how) {
      return DataBuilder.from(this).replayed(seen).remote(how).build();
    }

    /**
     * Whether a promotion with the WAL up to this position may start a background worker that
     * reports commits to another system. Such a worker does not wait until clients are admitted.
     */
    public boolean mayStartWorkers(Position end) {
      return !withoutWorkers || end.lsn().isAfter(replayed);
    }

    public Data diskSpaceSeen(Optional<String> why, Moment now) {
      return DataBuilder.from(this)
          .shortage(why)
          .shortageSince(shortage.isPresent() ? shortageSince : now)
          .build();
    }

    /**
     * Notes a promotion as soon as it is requested, because the promotion may succeed even if its
     * result is never reported (S13).
     */
    public Data promoting(BegunPromotion begun) {
      Directory marked = directory.orElse(Directory.ABSENT).promoting(begun);
      return DataBuilder.from(this)
          .directory(Optional.of(marked))
          .rejoinAttempts(rejoinAttempts.withKept(Optional.empty()))
          .build();
    }
  }

  /** The system identifier of the local data directory. */
  public Optional<String> systemId() {
    return data().directory().flatMap(Directory::systemId);
  }

  /** Whether the in-sync set of this cluster state contains the local data directory (S4). */
  public boolean isNamedIn(ClusterState known) {
    return copy().filter(known.inSync()::contains).isPresent();
  }

  /**
   * Whether the in-sync set of the newest known cluster state contains the local data directory.
   */
  public boolean isNamed() {
    return clusterState().filter(this::isNamedIn).isPresent();
  }

  public static Facts none(Moment now) {
    Data data =
        DataBuilder.builder()
            .position(Position.NONE)
            .rejoinAttempts(RejoinAttempts.NONE)
            .shortageSince(now)
            .replayed(Lsn.ZERO)
            .remote(ReplicationView.Remote.NONE)
            .build();
    return FactsBuilder.builder()
        .witnesses(WitnessKnowledge.none(now))
        .lost(Set.of())
        .heard(new Event.WitnessesHeard(Set.of(), Set.of()))
        .data(data)
        .health(DatabaseHealth.NONE)
        .fence(new FenceReport(false, now, false))
        .poolers(Poolers.NONE)
        .siteCheck(SiteCheck.NONE)
        .snapshotCheck(SnapshotCheck.NONE)
        .elections(Elections.NONE)
        .failover(FailoverMode.AUTOMATIC)
        .build();
  }

  /** Adds what the event reports. */
  public Facts learn(Event event, Moment now) {
    return switch (event) {
      case Event.FromMembers told -> learn(told, now);
      case Event.FromDatabase seen -> learn(seen, now);
      case Event.StopRequested e -> withStoppingSince(stoppingSince.or(() -> Optional.of(now)));
      case Event.CommitsChanged e -> withCommits(Optional.of(e.commits()));
      case Event.FailoverModeSet e -> withFailover(failover.withManual(e.manual()));
      case Event.RepairModeSet e ->
          withHealth(health.withFault(health.fault().withReportsOnly(e.reportsOnly())));
      case Event.CommandReceived e -> this;
      case Event.PromotionRequested e -> this;
      case Event.Ticked e -> this;
    };
  }

  private Facts learn(Event.FromMembers event, Moment now) {
    return switch (event) {
      case Event.WitnessReported e ->
          withWitnesses(
              witnesses
                  .merge(e.promise(), e.clusterState(), e.resignation(), now)
                  .witnessed(e.detached()));
      case Event.HeartbeatHeard e ->
          isOfThePrimary(e)
              ? withWitnesses(witnesses.heard(e, now)).withElections(elections.heartbeatHeard())
              : this;
      case Event.HeartbeatRefused e ->
          withWitnesses(witnesses.merge(e.promise(), e.clusterState(), e.resignation(), now));
      case Event.Answered e -> learn(e.answer(), now);
      case Event.GossipObserved e -> withLost(Set.copyOf(e.lost()));
      case Event.WitnessesHeard e -> withHeard(e);
      case Event.DetachmentRecorded e -> this;
      case Event.DetachRequested e -> this;
      case Event.CandidacyRequested e -> this;
      case Event.LeaveRequested e -> this;
      case Event.ExaminationRequested e -> this;
      case Event.LeaseExtended e -> this;
      case Event.WitnessBehind e -> this;
      case Event.PrimaryProbed e -> this;
    };
  }

  private Facts learn(Answer answer, Moment now) {
    return switch (answer) {
      case Answer.VoteGranted a ->
          withWitnesses(
              witnesses.merge(
                  WitnessKnowledge.lastUsedEpoch(a), a.clusterState(), a.resignation(), now));
      case Answer.Refused a ->
          withWitnesses(witnesses.merge(a.promise(), a.clusterState(), a.resignation(), now));
      case Answer.Known a ->
          withWitnesses(witnesses.merge(a.promise(), a.clusterState(), a.resignation(), now));
      case Answer.Confirmation a -> this;
      case Answer.ToOperator a -> this;
    };
  }

  private Facts learn(Event.FromDatabase event, Moment now) {
    return switch (event) {
      case Event.DirectoryFound e -> withData(data.of(e.directory()));
      case Event.DirectoryMade e ->
          withData(data.of(e.directory()).withRejoinAttempts(data.rejoinAttempts().completed(now)));
      case Event.Started e ->
          withData(
                  data.at(e.end(), false)
                      .replayed(Lsn.ZERO, data.remote())
                      .withBacklog(Optional.empty())
                      .withSyncStandbys(Optional.empty())
                      .withSyncStandbysAhead(Optional.empty())
                      .withRejoinAttempts(data.rejoinAttempts().started()))
              .withHealth(health.started());
      case Event.Detached e -> withData(data.at(e.position(), false));
      case Event.ReplicationSeen e -> withData(seen(e.view(), now));
      case Event.ReaderAccessChanged e ->
          withData(data.withReaders(e.admitted()).withReadersAdmitted(e.admitted()));
      case Event.Promoted e -> withData(promoted(e));
      case Event.SyncStandbysSet e -> withData(data.withSyncStandbys(Optional.of(e.list())));
      case Event.Failed e -> withData(failed(e, now));
      case Event.Exited e -> withData(stopped()).withHealth(health.seenExiting(now));
      case Event.Killed e -> withHealth(health.withKilled(true));
      case Event.Stopped e -> withData(stopped()).withHealth(health.ended());
      case Event.ProcessFailed e ->
          withData(data.withRejoinAttempts(data.rejoinAttempts().withError(e.failure())));
      case Event.DiskSpaceSeen e -> withData(data.diskSpaceSeen(e.shortage(), now));
      case Event.Probed e -> withHealth(health.probed(e.health(), now));
      case Event.ClientAccessChanged e -> withFence(fence.moved(e.open(), now));
      case Event.HoldChanged e -> withFence(fence.withHoldArmed(e.armed()));
      case Event.RenewalOverdue e -> this;
      case Event.PoolerSeen e -> withPoolers(poolers.seen(e.pooler(), e.paused(), now));
      case Event.WalFetched e -> withData(data.at(e.result().end(), false));
      case Event.DamageSwitchoverFound e ->
          withHealth(health.withFault(health.fault().switchoverFound(now.plus(e.age().negated()))));
      case Event.WalFound e -> withData(data.withOnDisk(Optional.of(e.end())));
      case Event.Followed e -> this;
      case Event.Checkpointed e -> this;
      case Event.ShutDown e -> this;
      case Event.Upgraded e -> this;
      case Event.CheckedForWrites e -> this;
    };
  }

  public boolean stopping() {
    return stoppingSince.isPresent();
  }

  /** Whether more than {@code timeout} has passed since the node was asked to stop. */
  public boolean isLate(Duration timeout, Moment now) {
    return stoppingSince.filter(since -> since.isOlderThan(timeout, now)).isPresent();
  }

  public Optional<ClusterState> clusterState() {
    return witnesses.clusterState();
  }

  public boolean paused() {
    return clusterState().filter(ClusterState::paused).isPresent();
  }

  public Optional<Copy> copy() {
    return data.directory().flatMap(Directory::copy);
  }

  /** Why the data directory cannot be read; empty if it can, or if there is none. */
  public Optional<String> damage() {
    return data.directory().flatMap(Directory::damage);
  }

  /** Whether the primary of that epoch has resigned. */
  public boolean hasResigned(Epoch epoch) {
    return resignation(epoch).isPresent();
  }

  /** When the primary of that epoch resigned, or else was last heard. */
  public Moment vacantSince(Epoch epoch) {
    return hasResigned(epoch) ? witnesses.resignedAt() : witnesses.heardAt();
  }

  /** The resignation of this epoch's primary. */
  public Optional<Resignation> resignation(Epoch epoch) {
    return witnesses.resignation().filter(it -> it.epoch().equals(epoch));
  }

  /** The end of the WAL of this epoch's primary, if it has resigned after a clean shutdown. */
  public Optional<Position> finalPosition(Epoch epoch) {
    return resignation(epoch).flatMap(Resignation::finalPosition);
  }

  /** The end of the primary's WAL as this standby last saw it, if that was during this epoch. */
  public Optional<Source> source(Epoch epoch) {
    return data.source().filter(it -> it.epoch().equals(epoch));
  }

  /** Whether a cluster state with a higher epoch is known. */
  public boolean hasSuccessor(ClusterState of) {
    return clusterState().filter(newest -> newest.epoch().isAfter(of.epoch())).isPresent();
  }

  public Facts withRejoinAttempts(RejoinAttempts next) {
    return withData(data.withRejoinAttempts(next));
  }

  /** Replaces the expected promotion, which was noted in advance, with the actual promotion. */
  private Data promoted(Event.Promoted event) {
    BegunPromotion done =
        new BegunPromotion(event.promotion().epoch(), event.promotion().timeline());
    return data.of(
            data.directory()
                .orElse(Directory.ABSENT)
                .promoting(done)
                .withTimeline(event.promotion()))
        .withSyncStandbys(data.syncStandbys());
  }

  private Data seen(ReplicationView view, Moment now) {
    // A damaged standby streams between two attempts to clone it, which must not reset their delay.
    boolean isIntact = health.fault().found().isEmpty();
    RejoinAttempts rejoinAttempts = data.rejoinAttempts();
    if (view.receiving()) {
      rejoinAttempts = isIntact ? rejoinAttempts.reset() : rejoinAttempts.started();
    }
    Data next =
        data.at(view.position(), view.receiving())
            .withRejoinAttempts(rejoinAttempts)
            .replayed(view.replayed(), view.remote())
            .withWithoutWorkers(view.withoutWorkers())
            .withBacklog(Backlog.seen(data.backlog(), view, now));
    Position end = new Position(view.timeline(), view.sourceEnd());
    boolean told = view.receiving() && view.sourceEnd().isAfter(Lsn.ZERO);
    if (!told || clusterState().isEmpty()) {
      return next;
    }
    Epoch epoch = clusterState().get().epoch();
    Optional<Moment> completeAt =
        view.sourceEnd().isAfter(view.lsn())
            ? source(epoch).flatMap(Source::completeAt)
            : Optional.of(now);
    return next.withSource(Optional.of(new Source(epoch, end, completeAt)));
  }

  private Data stopped() {
    return data.withSyncStandbys(Optional.empty())
        .withBacklog(Optional.empty())
        .withOnDisk(Optional.empty())
        .withRejoinAttempts(data.rejoinAttempts().stopped());
  }

  private Data failed(Event.Failed event, Moment now) {
    return switch (event.operation()) {
      case SET_SYNC_STANDBYS -> data.withSyncStandbys(Optional.empty());
      case START ->
          // A failed start is not counted while the disk is full, because the data is probably not
          // at fault.
          data.shortage().isPresent()
              ? data
              : data.withRejoinAttempts(data.rejoinAttempts().failedToStart(event.reason()));
      case INITIALIZE, REWIND, CLONE ->
          data.withRejoinAttempts(data.rejoinAttempts().failed(event.reason(), now));
      case FOLLOW, DETACH, FETCH_WAL, PROMOTE, STOP, UPGRADE -> data;
    };
  }

  private boolean isOfThePrimary(Event.HeartbeatHeard heartbeat) {
    return clusterState()
        .filter(m -> m.primary().equals(heartbeat.from()) && m.epoch().equals(heartbeat.epoch()))
        .isPresent();
  }
}
