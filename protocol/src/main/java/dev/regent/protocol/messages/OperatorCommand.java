package dev.regent.protocol.messages;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.util.Optional;
import java.util.Set;

/** An operator's command. The failover policy accepts it, or rejects it with a reason. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "order")
@JsonSubTypes({
  @JsonSubTypes.Type(value = OperatorCommand.SwitchOver.class, name = "switch-over"),
  @JsonSubTypes.Type(value = OperatorCommand.Failover.class, name = "failover"),
  @JsonSubTypes.Type(value = OperatorCommand.Pause.class, name = "pause"),
  @JsonSubTypes.Type(value = OperatorCommand.Resume.class, name = "resume"),
  @JsonSubTypes.Type(value = OperatorCommand.ForcePromotion.class, name = "force-promotion"),
  @JsonSubTypes.Type(value = OperatorCommand.Reload.class, name = "reload"),
  @JsonSubTypes.Type(value = OperatorCommand.Restart.class, name = "restart"),
  @JsonSubTypes.Type(value = OperatorCommand.Add.class, name = "add"),
  @JsonSubTypes.Type(value = OperatorCommand.Remove.class, name = "remove"),
  @JsonSubTypes.Type(value = OperatorCommand.Move.class, name = "move"),
  @JsonSubTypes.Type(value = OperatorCommand.Reinitialize.class, name = "reinitialize"),
  @JsonSubTypes.Type(value = OperatorCommand.CancelClone.class, name = "cancel-clone"),
  @JsonSubTypes.Type(value = OperatorCommand.CatchUp.class, name = "catch-up"),
  @JsonSubTypes.Type(value = OperatorCommand.CheckUpgrade.class, name = "check-upgrade"),
  @JsonSubTypes.Type(value = OperatorCommand.Upgrade.class, name = "upgrade"),
  @JsonSubTypes.Type(value = OperatorCommand.UndoUpgrade.class, name = "undo-upgrade"),
  @JsonSubTypes.Type(value = OperatorCommand.FinishUpgrade.class, name = "finish-upgrade"),
  @JsonSubTypes.Type(value = OperatorCommand.Restore.class, name = "restore"),
  @JsonSubTypes.Type(value = OperatorCommand.UndoRestore.class, name = "undo-restore"),
  @JsonSubTypes.Type(value = OperatorCommand.FinishRestore.class, name = "finish-restore")
})
public sealed interface OperatorCommand {

  /**
   * Makes the primary hand over to this member or, if none is named, to the standby with the most
   * WAL (S14).
   *
   * @param during the epoch that was current when the operator ran the command. The command is
   *     rejected in any other epoch, so that a repeated command does not cause a second switchover
   * @param waitSeconds how long to wait for long transactions before the switchover is cancelled; 0
   *     to end them. Versions before 0.6.0 ignore this field
   */
  record SwitchOver(Optional<MemberId> to, Optional<Epoch> during, int waitSeconds)
      implements OperatorCommand {
    public SwitchOver(Optional<MemberId> to, Optional<Epoch> during) {
      this(to, during, 0);
    }
  }

  /**
   * Allows the in-sync standbys to replace a failed primary although failover is manual.
   *
   * @param during the epoch of the failed primary. The command is rejected in any other epoch
   */
  record Failover(Optional<Epoch> during) implements OperatorCommand {}

  /**
   * Suspends all failover decisions until {@link Resume}. PostgreSQL is left as it is on every
   * member.
   */
  record Pause() implements OperatorCommand {}

  /**
   * Promotes a member without an election, because a majority of the voters is permanently lost.
   * The epoch jumps to a new generation (see {@link Epoch}).
   *
   * @param off the members that the operator has confirmed to be powered off ({@code --off}). The
   *     old primary must be among them unless it is the member to promote, because it could
   *     otherwise keep serving clients
   * @param generation the lowest generation number to use. The value increases with time, so that
   *     two members that cannot reach each other do not start the same generation if both are
   *     promoted by force
   */
  record ForcePromotion(MemberId member, Set<MemberId> off, long generation)
      implements OperatorCommand {
    public ForcePromotion {
      off = Set.copyOf(off);
    }
  }

  /**
   * Makes every member reload its configuration and apply the settings that can change at run time.
   */
  record Reload() implements OperatorCommand {}

  /**
   * Restarts PostgreSQL on a standby. A primary is restarted through a switchover instead.
   *
   * @param lowerLimits whether the standby may start with a lower {@code max_connections} (and
   *     related limits) than the primary. It is true if a switchover to this standby follows the
   *     restart. Earlier versions of Regent ignore this field
   */
  record Restart(MemberId member, boolean lowerLimits) implements OperatorCommand {
    public Restart(MemberId member) {
      this(member, false);
    }
  }

  /**
   * Adds a member, or changes the priority and similar settings of an existing member. The command
   * cannot change the address, role or site of an existing member.
   */
  record Add(Member member) implements OperatorCommand {}

  /** Removes a member. The member first loses its vote, and commits stop waiting for it. */
  record Remove(MemberId member) implements OperatorCommand {}

  /**
   * Stores the new host of a member in the cluster state. The member's witness record must move to
   * that host and the old node must stop, because two nodes with the same name would both vote
   * (S1).
   */
  record Move(MemberId member, String host) implements OperatorCommand {}

  /**
   * Replaces a standby's data directory with a new clone.
   *
   * @param force whether to proceed even if no other member could take over during the clone
   */
  record Reinitialize(MemberId member, boolean force) implements OperatorCommand {}

  /** Ends a member's running clone. The member keeps the files that have arrived. */
  record CancelClone(MemberId member) implements OperatorCommand {}

  /**
   * Makes a delayed standby replay all pending WAL now, so that it can become the primary.
   *
   * @param cancel whether the standby instead returns to its configured delay and upstream, because
   *     the switchover has failed. Earlier versions of Regent ignore this field
   */
  record CatchUp(MemberId member, boolean cancel) implements OperatorCommand {
    public CatchUp(MemberId member) {
      this(member, false);
    }
  }

  /**
   * Makes a member check for obstacles to an upgrade to this PostgreSQL major version.
   *
   * @param rehearse whether to also run a trial upgrade of the complete schema
   */
  record CheckUpgrade(MemberId member, int version, boolean rehearse) implements OperatorCommand {}

  /**
   * Upgrades the cluster to this PostgreSQL major version.
   *
   * @param limitMillis how long clients may be blocked; after that a standby takes over with the
   *     current version
   */
  record Upgrade(int version, long limitMillis) implements OperatorCommand {}

  /**
   * Rolls back a major version upgrade.
   *
   * @param force whether to proceed even though clients have written since the upgrade; their
   *     commits are lost
   */
  record UndoUpgrade(boolean force) implements OperatorCommand {}

  /**
   * Deletes the data directories of the old major version, after which a rollback is impossible.
   */
  record FinishUpgrade() implements OperatorCommand {}

  /**
   * Switches the cluster to a database that was restored from a backup on the primary's machine.
   *
   * @param systemId the system identifier of the restored database
   */
  record Restore(String systemId) implements OperatorCommand {}

  /** Returns to the data from before a restore. The commits since the restore are discarded. */
  record UndoRestore() implements OperatorCommand {}

  /** Deletes the data from before a restore, after which the restore cannot be undone. */
  record FinishRestore() implements OperatorCommand {}

  /**
   * Ends a pause. If there is no primary, a standby then becomes a candidate.
   *
   * @param force whether to allow an election although another site has not answered (S17)
   */
  record Resume(boolean force) implements OperatorCommand {}
}
