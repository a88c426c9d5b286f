package dev.regent.core.decision.state;

import dev.regent.core.values.Retention;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Voters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An instruction that results from a decision. Every instruction is idempotent. */
public sealed interface Effect {

  /** An instruction that the coordinator forwards to an actuator, the actor that carries it out. */
  sealed interface ToActuator extends Effect {}

  /** An operator's request that an add-on carries out and answers. */
  sealed interface ToAddOn extends ToActuator {
    long replyId();
  }

  /** An instruction to PostgreSQL or the fence. Arbiters have neither. */
  sealed interface ToDatabase extends ToActuator {}

  /**
   * Sends a request to these members, and repeats it until they answer or another request replaces
   * it.
   *
   * @param round identifies the request; each answer carries it. A request that is sent again may
   *     keep its round
   */
  record Ask(long round, Set<MemberId> to, Request request) implements ToActuator {}

  /** Connects to the primary's {@code port}. Answered by {@link Event.PrimaryProbed}. */
  record ProbePrimary(MemberId primary) implements ToActuator {}

  /** Answers a request of another member or of an operator. */
  record Reply(long replyId, Answer answer) implements ToActuator {}

  /** Reads this member's configuration again, and answers the operator with the result. */
  record ReadSettings(long replyId) implements ToActuator {}

  /** Starts the checks for a major upgrade, and tells the operator whether they have started. */
  record CheckUpgrade(long replyId, int version, boolean rehearse) implements ToAddOn {}

  /** Suspends a standby's replay delay if {@code wanted} is true, and otherwise restores it. */
  record CatchUp(boolean wanted) implements ToActuator {}

  /**
   * Makes this member's witness write to disk that the member has detached from the old primary for
   * the election of this epoch.
   */
  record RecordDetachment(Epoch epoch) implements ToActuator {}

  /**
   * Sends heartbeats with this epoch and revision from now on.
   *
   * @param voters the members whose acknowledgements count
   */
  record SendHeartbeats(Epoch epoch, long revision, Voters voters) implements ToActuator {
    public static SendHeartbeats under(ClusterState committed) {
      return new SendHeartbeats(committed.epoch(), committed.revision(), committed.voters());
    }
  }

  record StopHeartbeats() implements ToActuator {}

  /** An instruction to the fence. */
  sealed interface ToFence extends ToDatabase {}

  /** Admits clients until this time. */
  record OpenClientAccess(Moment until) implements ToFence {}

  /** Blocks clients at once, and resets their sessions even if they are held. */
  record BlockClientAccess() implements ToFence {}

  /**
   * Arms or disarms the hold. While it is armed, an expired lease holds established sessions for a
   * limited time instead of resetting them (S10).
   */
  record HoldSessions(boolean armed) implements ToFence {}

  /** Admits or blocks the read-only clients of a standby (S9). */
  record AdmitReaders(boolean admitted) implements ToFence {}

  /**
   * Blocks connections from this member to the PostgreSQL server of {@code upstream} (S5). An empty
   * {@code upstream} removes the block.
   */
  record BlockUpstream(Optional<MemberId> upstream) implements ToFence {}

  /** An instruction to PostgreSQL itself. */
  sealed interface ToServer extends ToDatabase {}

  /** An instruction to start, stop or kill PostgreSQL. */
  sealed interface ToLifecycle extends ToServer {}

  /** An instruction that creates or replaces the data directory. */
  sealed interface ToRejoin extends ToServer {}

  /** An instruction about streaming or synchronous standbys. */
  sealed interface ToReplication extends ToServer {}

  /** Creates a new, empty database system. */
  record Initialize() implements ToRejoin {}

  /** Starts PostgreSQL in recovery, without an upstream (S8). */
  record Start() implements ToLifecycle {}

  /** Makes PostgreSQL stream from this member. */
  record Follow(MemberId upstream) implements ToReplication {}

  /** Stops receiving WAL, and reports the end position of the WAL received so far (S5). */
  record Detach(Epoch epoch) implements ToReplication {}

  /** An instruction that keeps commits from being lost or destroyed (S16, S18). */
  sealed interface ToWal extends ToServer {}

  /**
   * Stops streaming, then fetches and replays any additional WAL from the archive and from these
   * members.
   */
  record FetchWal(List<MemberId> members) implements ToWal {}

  /**
   * Stores this position in a file in the data directory. Every member that could be elected next
   * has the WAL up to this position. A later promotion at an earlier LSN therefore reveals that WAL
   * was lost (S18).
   */
  record RecordConfirmed(Position position) implements ToWal {}

  /** Forgets the lost files of the data directory, because an operator has accepted their loss. */
  record AcceptLoss() implements ToWal {}

  /** Stores the current time as that of the last switchover that damage has caused (S20). */
  record RecordDamageSwitchover() implements ToWal {}

  /** Sets {@code synchronous_standby_names} (S7). */
  record SetSyncStandbys(InSyncSet list) implements ToReplication {}

  /** Promotes PostgreSQL, on the timeline that belongs to this epoch (S13). */
  record Promote(Epoch epoch, int timeline) implements ToServer {}

  /**
   * Prepares a handover. The actuator waits, for at most {@code patience}, until the successor has
   * the replication slots that must survive the handover. The actuator also runs checkpoints until
   * few dirty buffers are left, so that the shutdown is short.
   *
   * @param forTransactions how long to wait for long transactions; zero to end them
   */
  record Checkpoint(Optional<MemberId> successor, Duration patience, Duration forTransactions)
      implements ToLifecycle {
    public Checkpoint(Optional<MemberId> successor, Duration patience) {
      this(successor, patience, Duration.ZERO);
    }
  }

  /**
   * Prepares an upgrade to this major version while clients are still served. It creates an empty
   * database with the new version, and then does the same as {@link Checkpoint}.
   */
  record PrepareUpgrade(int version, MemberId successor, Duration patience)
      implements ToLifecycle {}

  /**
   * Prepares the switch to a restored database while clients are still served. It checks that this
   * member has that database, and then does the same as {@link Checkpoint}.
   *
   * @param keptSystemId the system identifier of the database that the members keep, so that the
   *     restore can be undone
   */
  record PrepareRestore(String systemId, String keptSystemId) implements ToLifecycle {}

  /**
   * Blocks writers, runs a checkpoint, and waits until logical replication consumers have confirmed
   * the last change. The answer is {@link Event.Checkpointed}. Writers are admitted again if this
   * fails, or if PostgreSQL is not stopped within a few seconds.
   */
  record DrainConsumers() implements ToLifecycle {}

  /** Shuts PostgreSQL down cleanly, after it has sent its WAL to the standbys. */
  record Stop() implements ToLifecycle {}

  /**
   * Shuts PostgreSQL down cleanly. It waits until the successor has all WAL, but does not wait for
   * the other standbys.
   */
  record Demote(Copy successor) implements ToLifecycle {}

  /** Kills every process of PostgreSQL at once. */
  record Kill() implements ToLifecycle {}

  /** Runs {@code pg_rewind} against this primary. */
  record Rewind(MemberId primary, Retention retention) implements ToRejoin {}

  /** Replaces the data directory with a base backup of {@code source}, a primary or a standby. */
  record Clone(MemberId source, Retention retention) implements ToRejoin {}

  /** Runs {@code pg_upgrade}. The current data directory stays in place. */
  record Upgrade(int version) implements ToRejoin {}

  /** Replaces the data directory by the upgraded one. */
  record UseUpgraded() implements ToRejoin {}

  /**
   * Inspects the restored database that {@link PrepareRestore} named. The result is reported in an
   * {@code Upgraded} event.
   */
  record InspectRestored() implements ToRejoin {}

  /** Replaces the data directory by the restored one. */
  record UseRestored() implements ToRejoin {}

  /** Switches back to the data directory that was kept from before an upgrade or a restore. */
  record UseFormer() implements ToRejoin {}

  /**
   * Checks whether clients may have written since the upgrade. The check works while PostgreSQL
   * runs and after a clean shutdown. Its result carries the reply id of the command that requested
   * it.
   */
  record CheckForWrites(long replyId) implements ToRejoin {}

  /** Deletes the data directory that was kept from before an upgrade or a restore. */
  record DropFormer() implements ToRejoin {}

  /**
   * Applies a new member list. The list determines which members receive messages, which members
   * the fence admits, and which members have a replication slot.
   */
  record SetMembers(MemberList memberList) implements ToActuator {}

  /** Changes how often {@code pg_stat_replication} or the WAL receiver is polled. */
  record PollReplication(Duration period) implements ToActuator {}

  record Log(boolean warning, String sentence) implements Effect {}

  /** Makes the node exit. */
  record Exit(int status, String sentence) implements ToActuator {}
}
