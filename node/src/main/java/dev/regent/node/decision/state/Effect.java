package dev.regent.node.decision.state;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Voters;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** An instruction that results from a decision. Every instruction is idempotent. */
public sealed interface Effect {

  /** An instruction that the coordinator forwards to an actuator. */
  sealed interface ToActuator extends Effect {}

  /** An instruction to PostgreSQL or the fence. Arbiters have neither. */
  sealed interface ToDatabase extends ToActuator {}

  /**
   * Sends a request to these members, and repeats it until they answer or another request replaces
   * it.
   *
   * @param round identifies the request; each answer carries it
   */
  record Ask(long round, Set<MemberId> to, Request request) implements ToActuator {}

  /** Answers a request of another member or of an operator. */
  record Reply(long replyId, Answer answer) implements ToActuator {}

  /** Reads this member's configuration again, and answers the operator with the result. */
  record ReadSettings(long replyId) implements ToActuator {}

  /** Starts the checks for a major upgrade, and tells the operator whether they have started. */
  record CheckUpgrade(long replyId, int version, boolean rehearse) implements ToActuator {}

  /** Suspends the configured replay delay for some minutes. */
  record CatchUp() implements ToActuator {}

  /** Makes this member's witness record that the member has detached for this epoch. */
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

  /** Admits clients until this time, in monotonic nanoseconds. */
  record OpenClientAccess(long until) implements ToFence {}

  record BlockClientAccess() implements ToFence {}

  /** Admits or blocks the read-only clients of a standby (S9). */
  record AdmitReaders(boolean admitted) implements ToFence {}

  /** Blocks connections from here to the PostgreSQL of this member; empty to unblock them (S5). */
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

  /** Stops receiving WAL, and reports how far the received WAL reaches (S5). */
  record Detach(Epoch epoch) implements ToReplication {}

  /** Sets {@code synchronous_standby_names} (S7). */
  record SetSyncStandbys(InSyncSet list) implements ToReplication {}

  /** Promotes PostgreSQL, on the timeline that belongs to this epoch (S13). */
  record Promote(Epoch epoch) implements ToServer {}

  /**
   * Makes checkpoints until little is left to write, so that the following shutdown is short. Then
   * waits until the successor has the replication slots that must survive, for at most {@code
   * patience} nanoseconds.
   */
  record Checkpoint(Optional<MemberId> successor, long patience) implements ToLifecycle {}

  /**
   * Prepares an upgrade to this major version while clients are served: makes an empty database of
   * it, then does the same as {@link Checkpoint}.
   */
  record PrepareUpgrade(int version, MemberId successor, long patience) implements ToLifecycle {}

  /** Shuts PostgreSQL down cleanly, after it has sent its WAL to the standbys. */
  record Stop() implements ToLifecycle {}

  /** Shuts PostgreSQL down cleanly, and waits only until the successor's copy has all WAL. */
  record Demote(Copy successor) implements ToLifecycle {}

  /** Kills every process of PostgreSQL at once. */
  record Kill() implements ToLifecycle {}

  /** Runs {@code pg_rewind} against this primary. */
  record Rewind(MemberId primary) implements ToRejoin {}

  /** Replaces the data directory by a copy from this primary or standby. */
  record Clone(MemberId source) implements ToRejoin {}

  /** Runs {@code pg_upgrade}. The current data directory stays in place. */
  record Upgrade(int version) implements ToRejoin {}

  /** Replaces the data directory by the upgraded one. */
  record UseUpgraded() implements ToRejoin {}

  /** Replaces the data directory by the one of the version before the upgrade. */
  record UseFormer() implements ToRejoin {}

  /**
   * Finds out whether clients may have written since the upgrade, while PostgreSQL runs or after a
   * clean shutdown. The answer carries the reply id of the command that asked.
   */
  record LookForWrites(long replyId) implements ToRejoin {}

  /** Deletes the data directory of the version before the upgrade. */
  record DropFormer() implements ToRejoin {}

  /**
   * Changes the members that receive messages, that the fence admits, and that have a replication
   * slot.
   */
  record SetMembers(MemberList memberList) implements ToActuator {}

  /** Changes how often {@code pg_stat_replication} or the WAL receiver is polled. */
  record PollReplication(Duration period) implements ToActuator {}

  record Log(boolean warning, String sentence) implements Effect {}

  /** Makes the node exit. */
  record Exit(int status, String sentence) implements ToActuator {}
}
