package dev.regent.core.decision.state;

import dev.regent.core.values.BegunPromotion;
import dev.regent.core.values.FetchedWal;
import dev.regent.core.values.Health;
import dev.regent.core.values.PortState;
import dev.regent.core.values.ProcessFailure;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A report to the coordinator. It comes from a sensor (an actor that observes something) or from an
 * actuator (an actor that carries out an {@code Effect}).
 */
public sealed interface Event {

  /** A report from a witness, a node or gossip, of this member or another. */
  sealed interface FromMembers extends Event {}

  /** A report about the local PostgreSQL or its fence. */
  sealed interface FromDatabase extends Event {}

  /** A request of an operator to this member. */
  sealed interface FromOperator extends Event {}

  /** Time has passed, so deadlines have to be checked. */
  record Ticked() implements Event {}

  // From this member's own witness.

  /** The current record of this member's witness. */
  record WitnessReported(
      Epoch promise,
      Optional<ClusterState> clusterState,
      Optional<Resignation> resignation,
      Epoch detached)
      implements FromMembers {}

  /**
   * This member's witness acknowledged a primary's heartbeat, and granted a lease of this length.
   */
  record HeartbeatHeard(MemberId from, Epoch epoch, Duration lease, boolean skipsReplay)
      implements FromMembers {
    public HeartbeatHeard(MemberId from, Epoch epoch, Duration lease) {
      this(from, epoch, lease, false);
    }
  }

  /**
   * This member's witness has written to disk that the member has detached from the old primary for
   * the election of this epoch.
   */
  record DetachmentRecorded(Epoch epoch) implements FromMembers {}

  // From other members.

  /** An answer to the request whose number is {@code round}. */
  record Answered(long round, MemberId from, Answer answer) implements FromMembers {}

  /** The member elected for this epoch asks this member to detach from the old primary. */
  record DetachRequested(MemberId from, Epoch epoch, long replyId) implements FromMembers {}

  /**
   * A candidate found that this member is the better choice, usually because it has more WAL, and
   * asks this member to become a candidate.
   */
  record CandidacyRequested(MemberId from, Epoch epoch) implements FromMembers {}

  /** A standby is about to stop or has a full disk, and asks to leave the in-sync set. */
  record LeaveRequested(MemberId from) implements FromMembers {}

  /** Another member has a fault, and has asked this member to examine the same place. */
  record ExaminationRequested(MemberId from) implements FromMembers {}

  /** The members that are unreachable according to this node's gossip. */
  record GossipObserved(Set<MemberId> lost) implements FromMembers {}

  /** The result of {@link Effect.ProbePrimary}. */
  record PrimaryProbed(PortState result) implements FromMembers {}

  // From the heartbeat.

  /** A majority acknowledged a heartbeat, which extends the lease to this time. */
  record LeaseExtended(Epoch epoch, Moment until, Moment sentAt) implements FromMembers {
    /** Creates the event without a meaningful send time, on which no decision depends. */
    public LeaseExtended(Epoch epoch, Moment until) {
      this(epoch, until, until);
    }
  }

  /** A witness refused a heartbeat. */
  record HeartbeatRefused(
      Epoch promise, Optional<ClusterState> clusterState, Optional<Resignation> resignation)
      implements FromMembers {}

  /** A witness acknowledges heartbeats, but lacks the newest revision of the cluster state. */
  record WitnessBehind(MemberId witness, long revision) implements FromMembers {}

  /**
   * Which witnesses acknowledge heartbeats.
   *
   * @param answering the members that acknowledged a heartbeat within the last lease period
   * @param silent the members that have acknowledged no heartbeat for so long that they may be
   *     removed from the voters
   */
  record WitnessesHeard(Set<MemberId> answering, Set<MemberId> silent) implements FromMembers {}

  // From the database.

  /** What the data directory holds; always the first event of a data member. */
  record DirectoryFound(Directory directory) implements FromDatabase {}

  /**
   * PostgreSQL runs in recovery, and has replayed all local WAL that is not delayed.
   *
   * @param confirmed the position that {@link Effect.RecordConfirmed} last stored in this data
   *     directory
   */
  record Started(Position end, Position confirmed) implements FromDatabase {
    public Started(Position end) {
      this(end, Position.NONE);
    }
  }

  /**
   * PostgreSQL has replayed all WAL that could be fetched from the archive and from other members.
   */
  record WalFetched(FetchedWal result) implements FromDatabase {
    /** Creates the event for a fetch in which no source has failed. */
    public WalFetched(Position end) {
      this(new FetchedWal(end, List.of(), 0));
    }
  }

  /** The files show that the WAL reaches this position, which PostgreSQL has not replayed yet. */
  record WalFound(Position end) implements FromDatabase {}

  /** The data directory has the time of an {@link Effect.RecordDamageSwitchover}. */
  record DamageSwitchoverFound(Duration age) implements FromDatabase {}

  /** The postmaster has exited. */
  record Exited() implements FromDatabase {}

  /** A background process of PostgreSQL failed. */
  record ProcessFailed(ProcessFailure failure) implements FromDatabase {}

  /** PostgreSQL is configured to stream from this member. */
  record Followed(MemberId upstream) implements FromDatabase {}

  /**
   * PostgreSQL has stopped receiving WAL. Its WAL ends at this position.
   *
   * @param commitsWait whether the first commit after a promotion is known to wait for {@code
   *     synchronous_standby_names}, because the checkpointer has read a list that is not empty (S7)
   */
  record Detached(Epoch epoch, Position position, boolean commitsWait) implements FromDatabase {}

  /** The list of synchronous standbys is in force for all commits after this LSN. */
  record SyncStandbysSet(InSyncSet list, Lsn after) implements FromDatabase {}

  /** PostgreSQL was promoted and accepts writes. */
  record Promoted(PromotionRecord promotion) implements FromDatabase {}

  /**
   * The checkpoints before a handover are complete. If {@code hindrance} is present, it is a reason
   * to cancel the handover.
   */
  record Checkpointed(Optional<String> hindrance) implements FromDatabase {}

  /**
   * PostgreSQL was shut down cleanly, and the successor has all WAL up to {@code end}. No session
   * is left, and no new session can begin. {@link Stopped} follows when the last process has
   * exited.
   */
  record ShutDown(Position end) implements FromDatabase {}

  /**
   * All processes of PostgreSQL have exited. The end of the WAL is known only after a clean
   * shutdown.
   */
  record Stopped(Optional<Position> end) implements FromDatabase {}

  /**
   * A new data directory is in place: after {@code initdb}, a rewind or a clone, or after a switch
   * to an upgraded, restored or former directory.
   */
  record DirectoryMade(Directory directory) implements FromDatabase {}

  /**
   * The directory that {@code pg_upgrade} or a restore has created is ready. It has not replaced
   * the data directory yet.
   */
  record Upgraded(Directory directory) implements FromDatabase {}

  /** Whether clients may have written since the upgrade. */
  record CheckedForWrites(long replyId, boolean found) implements FromDatabase {}

  /** An operation on PostgreSQL failed. */
  record Failed(Operation operation, String reason) implements FromDatabase {}

  /** The result of a probe of PostgreSQL. */
  record Probed(Health health) implements FromDatabase {}

  /**
   * The result of a disk space check. If there is no space for more WAL, {@code shortage} describes
   * the problem.
   */
  record DiskSpaceSeen(Optional<String> shortage) implements FromDatabase {}

  /** The state of replication, as this primary or standby sees it. */
  record ReplicationSeen(ReplicationView view) implements FromDatabase {}

  // From the fence.

  /** Whether the fence admits clients now. */
  record ClientAccessChanged(boolean open) implements FromDatabase {}

  /** The fence's lease is about to expire, and the fence is able to hold sessions. */
  record RenewalOverdue() implements FromDatabase {}

  /** Whether the fence holds established sessions whenever it has no lease. */
  record HoldChanged(boolean armed) implements FromDatabase {}

  /**
   * The fence has killed PostgreSQL, because the lease had expired and clients could not be blocked
   * otherwise.
   */
  record Killed() implements FromDatabase {}

  /** Whether the fence admits read-only clients now (S9). */
  record ReaderAccessChanged(boolean admitted) implements FromDatabase {}

  // From clients' poolers.

  /**
   * A connection pooler asks whether it should pause. Each pooler asks several times a second.
   *
   * @param paused whether the pooler is queuing its clients and has no open transaction on this
   *     server
   */
  record PoolerSeen(String pooler, boolean paused) implements FromDatabase {}

  // From the operator.

  record StopRequested() implements FromOperator {}

  /**
   * An operator's command, possibly forwarded by another member. {@code replyId} identifies the
   * request to answer.
   */
  record CommandReceived(OperatorCommand command, long replyId) implements FromOperator {}

  /** The configuration was reloaded, and the settings for synchronous commits have changed. */
  record CommitsChanged(Rules.Commits commits) implements FromOperator {}

  /** The setting {@code failover}. It is reported before any other event, and after each reload. */
  record FailoverModeSet(boolean manual) implements FromOperator {}

  /** The setting {@code repair}. It is reported at the start, and after each reload. */
  record RepairModeSet(boolean reportsOnly) implements FromOperator {}

  /**
   * An operator created the trigger file. That requests an election, and does not force a
   * promotion.
   */
  record PromotionRequested() implements FromOperator {}

  /** An operation on PostgreSQL that the decision can request. */
  enum Operation {
    INITIALIZE("initdb"),
    START("starting PostgreSQL"),
    FOLLOW("connecting to the primary"),
    DETACH("disconnecting from the old primary"),
    SET_SYNC_STANDBYS("setting synchronous_standby_names"),
    PROMOTE("promoting PostgreSQL"),
    STOP("stopping PostgreSQL"),
    FETCH_WAL("fetching WAL"),

    REWIND("rewinding"),
    CLONE("cloning"),
    UPGRADE("upgrading PostgreSQL");

    private final String description;

    Operation(String inWords) {
      this.description = inWords;
    }

    public String description() {
      return description;
    }
  }

  /**
   * What the data directory holds.
   *
   * @param copy the identity of the data directory; empty if there is no data directory, or it has
   *     not been adopted yet
   * @param promotion the last promotion that was begun in this directory
   * @param foreignReason the reason why Regent must not touch the directory; empty unless it
   *     belongs to another cluster
   * @param timelineStarts the LSN at which each timeline of its history began
   * @param damage why a directory that Regent created cannot be read. It then counts as absent, and
   *     a clone sets it aside
   */
  @RecordBuilder
  record Directory(
      Optional<Copy> copy,
      Optional<String> systemId,
      Optional<BegunPromotion> promotion,
      Optional<String> foreignReason,
      Map<Integer, Lsn> timelineStarts,
      Optional<String> damage)
      implements DirectoryBuilder.With {
    /** There is no data directory. */
    public static final Directory ABSENT =
        new Directory(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    public Directory {
      timelineStarts = Map.copyOf(timelineStarts);
    }

    /** Describes a data directory that is not damaged. */
    public Directory(
        Optional<Copy> copy,
        Optional<String> systemId,
        Optional<BegunPromotion> promotion,
        Optional<String> alien,
        Map<Integer, Lsn> timelineStarts) {
      this(copy, systemId, promotion, alien, timelineStarts, Optional.empty());
    }

    /** Describes a data directory whose timeline history is unknown. */
    public Directory(
        Optional<Copy> copy,
        Optional<String> systemId,
        Optional<BegunPromotion> promotion,
        Optional<String> alien) {
      this(copy, systemId, promotion, alien, Map.of());
    }

    public Directory promoting(BegunPromotion begun) {
      return withPromotion(Optional.of(begun));
    }

    Directory withTimeline(PromotionRecord promotion) {
      Map<Integer, Lsn> all = new HashMap<>(timelineStarts);
      all.put(promotion.timeline(), promotion.switchLsn());
      return withTimelineStarts(all);
    }

    /** Whether there is a database that belongs to this cluster. */
    public boolean isPresent() {
      return copy.isPresent();
    }

    /** The system identifier of an existing database that is to be adopted. */
    public Optional<String> toAdopt() {
      return copy.isEmpty() && foreignReason.isEmpty() && damage.isEmpty()
          ? systemId
          : Optional.empty();
    }
  }
}
