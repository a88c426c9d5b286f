package dev.regent.node.decision.state;

import dev.regent.node.values.BegunPromotion;
import dev.regent.node.values.Health;
import dev.regent.node.values.ProcessFailure;
import dev.regent.node.values.ReplicationView;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Order;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A fact that a sensor or an actuator reports. */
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
  record HeartbeatHeard(MemberId from, Epoch epoch, long leaseNanos) implements FromMembers {}

  /** This member's witness has recorded that the member has detached for this epoch. */
  record DetachmentRecorded(Epoch epoch) implements FromMembers {}

  // From other members.

  /** An answer to the request with this number. */
  record Answered(long round, MemberId from, Answer answer) implements FromMembers {}

  /** The member elected for this epoch asks this member to detach from the old primary. */
  record DetachRequested(MemberId from, Epoch epoch, long replyId) implements FromMembers {}

  /** A candidate found that this member has more WAL, and asks it to become a candidate. */
  record CandidacyRequested(MemberId from, Epoch epoch) implements FromMembers {}

  /** A standby is about to stop or has a full disk, and asks to leave the in-sync set. */
  record LeaveRequested(MemberId from) implements FromMembers {}

  /** The members that are unreachable according to this node's gossip. */
  record GossipObserved(Set<MemberId> lost) implements FromMembers {}

  // From the heartbeat.

  /** A majority acknowledged a heartbeat, which extends the lease to this time. */
  record LeaseExtended(Epoch epoch, long until) implements FromMembers {}

  /** A witness refused a heartbeat. */
  record HeartbeatRefused(
      Epoch promise, Optional<ClusterState> clusterState, Optional<Resignation> resignation)
      implements FromMembers {}

  /** A witness acknowledges heartbeats, but lacks the newest revision of the cluster state. */
  record WitnessBehind(MemberId witness, long revision) implements FromMembers {}

  /**
   * Which witnesses acknowledge heartbeats.
   *
   * @param answering members that acknowledged one within the lease
   * @param silent members that have not acknowledged any for so long that they may lose their vote
   */
  record WitnessesHeard(Set<MemberId> answering, Set<MemberId> silent) implements FromMembers {}

  // From the database.

  /** What the data directory holds; always the first event of a data member. */
  record DirectoryFound(Directory directory) implements FromDatabase {}

  /** PostgreSQL runs in recovery, and has replayed all local WAL. */
  record Started(Position end) implements FromDatabase {}

  /** The postmaster has exited. */
  record Exited() implements FromDatabase {}

  /** A background process of PostgreSQL failed. */
  record ProcessFailed(ProcessFailure failure) implements FromDatabase {}

  /** PostgreSQL is configured to stream from this member. */
  record Followed(MemberId upstream) implements FromDatabase {}

  /** PostgreSQL has stopped receiving WAL; what it has reaches to this position. */
  record Detached(Epoch epoch, Position position) implements FromDatabase {}

  /** The list of synchronous standbys is in force for all commits after this LSN. */
  record SyncStandbysSet(InSyncSet list, Lsn after) implements FromDatabase {}

  /** PostgreSQL was promoted and accepts writes. */
  record Promoted(PromotionRecord promotion) implements FromDatabase {}

  /**
   * The checkpoints before a handover are complete. The hindrance, if any, says why the handover
   * should be cancelled.
   */
  record Checkpointed(Optional<String> hindrance) implements FromDatabase {}

  /**
   * PostgreSQL was shut down cleanly, and the successor has all WAL up to this end. No session is
   * left and none can begin. {@link Stopped} follows when the last process has exited.
   */
  record ShutDown(Position end) implements FromDatabase {}

  /**
   * All processes of PostgreSQL have ended. The end of its WAL is known after a clean shutdown
   * only.
   */
  record Stopped(Optional<Position> end) implements FromDatabase {}

  /** {@code initdb}, a rewind or a clone has created a new data directory. */
  record DirectoryMade(Directory directory) implements FromDatabase {}

  /** {@code pg_upgrade} has made this directory, which is not in place yet. */
  record Upgraded(Directory directory) implements FromDatabase {}

  /** Whether clients may have written since the upgrade. */
  record LookedForWrites(long replyId, boolean found) implements FromDatabase {}

  /** An operation on PostgreSQL failed. */
  record Failed(Operation operation, String reason) implements FromDatabase {}

  /** The result of a probe of PostgreSQL. */
  record Probed(Health health) implements FromDatabase {}

  /** Whether the disk has space for more WAL; the shortage says why not. */
  record DiskSpaceSeen(Optional<String> shortage) implements FromDatabase {}

  /** The state of replication, as this primary or standby sees it. */
  record ReplicationSeen(ReplicationView view) implements FromDatabase {}

  // From the fence.

  /** Whether the fence admits clients now. */
  record ClientAccessChanged(boolean open) implements FromDatabase {}

  /**
   * The fence has killed PostgreSQL, because the lease had expired and clients could not be blocked
   * otherwise.
   */
  record Killed() implements FromDatabase {}

  /** Whether the fence admits read-only clients now (S9). */
  record ReaderAccessChanged(boolean admitted) implements FromDatabase {}

  // From clients' poolers.

  /**
   * A pooler asks whether to pause, as it does several times a second.
   *
   * @param paused whether its clients wait, and none of them has a transaction open here
   */
  record PoolerSeen(String pooler, boolean paused) implements FromDatabase {}

  // From the operator.

  record StopRequested() implements FromOperator {}

  /**
   * An operator's command, possibly forwarded by another member. {@code replyId} identifies the
   * request to answer.
   */
  record Ordered(Order order, long replyId) implements FromOperator {}

  /** The configuration was read again, and changes what commits wait for. */
  record CommitsChanged(Rules.Commits commits) implements FromOperator {}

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
    REWIND("rewinding"),
    CLONE("cloning"),
    UPGRADE("upgrading PostgreSQL");

    private final String inWords;

    Operation(String inWords) {
      this.inWords = inWords;
    }

    public String inWords() {
      return inWords;
    }
  }

  /**
   * What the data directory holds.
   *
   * @param copy empty if there is no data directory, or it has not been adopted yet
   * @param promotion the last promotion that was begun in this directory
   * @param alien why it must not be touched, if it belongs to another cluster
   * @param past the LSN at which each timeline of its history began
   */
  record Directory(
      Optional<Copy> copy,
      Optional<String> systemId,
      Optional<BegunPromotion> promotion,
      Optional<String> alien,
      Map<Integer, Lsn> past) {
    /** There is no data directory. */
    public static final Directory ABSENT =
        new Directory(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    public Directory {
      past = Map.copyOf(past);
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
      return new Directory(copy, systemId, Optional.of(begun), alien, past);
    }

    /** Whether there is a database that belongs to this cluster. */
    public boolean isPresent() {
      return copy.isPresent();
    }

    /** The system identifier of an existing database that is to be adopted. */
    public Optional<String> toAdopt() {
      return copy.isEmpty() && alien.isEmpty() ? systemId : Optional.empty();
    }
  }
}
