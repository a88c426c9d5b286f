package dev.regent.core.decision;

import dev.regent.core.decision.state.ClusterStateUpdate;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.UpgradeRequest;
import dev.regent.core.decision.state.Phase.UpgradeStep;
import dev.regent.core.decision.state.Phase.Upgrading;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.Upgrade;
import java.time.Duration;
import java.util.Optional;

/**
 * Starts the switch to a database that was restored from a backup, and starts the undo of that
 * switch. Like an upgraded database, a restored database has a new system identifier. {@link
 * UpgradePolicy} therefore carries out the switch like a major upgrade, and the undo like a
 * rollback (S15).
 */
final class RestorePolicy {
  /**
   * How long the primary waits for its re-election, with PostgreSQL stopped, before it cancels the
   * switch.
   */
  private static final Duration ELECTION_LIMIT = Duration.ofMinutes(1);

  private static final String NOTHING_KEPT = "no data from before a restore is kept";

  private RestorePolicy() {}

  /**
   * Begins the switch. Unlike an upgrade, it needs no standby, because the primary's own data
   * directory stays intact.
   */
  static Phase onCommand(
      Primary phase, OperatorCommand.Restore command, CommandReply reply, DecisionContext context) {
    ClusterState now = phase.committed();
    String current = now.systemId().orElseThrow();
    if (current.equals(command.systemId())) {
      return reply.accept("the cluster already uses the restored database");
    }
    if (now.paused()) {
      return reply.rejectWhilePaused();
    }
    if (now.formerSystem().isPresent() && !now.hasUnfinishedRestore()) {
      return reply.reject(UpgradePolicy.UNFINISHED_UPGRADE);
    }
    String kept = now.formerSystem().map(DatabaseSystem::id).orElse(current);
    reply.accept("%s switches to the restored database", context.me());
    context.warn("restore requested: preparing the switch to the restored database");
    context.emit(new Effect.PrepareRestore(command.systemId(), kept));
    UpgradeRequest request = new UpgradeRequest(Upgrade.RESTORE, ELECTION_LIMIT);
    return HandingOver.begin(phase, Optional.empty()).withUpgrade(Optional.of(request));
  }

  /**
   * Makes the system from before the restore the current one again. PostgreSQL is shut down cleanly
   * instead of being killed, so that it archives the commits that the undo discards.
   */
  static Phase undo(Primary phase, CommandReply reply, DecisionContext context) {
    if (!phase.committed().hasUnfinishedRestore()) {
      return reply.reject(NOTHING_KEPT);
    }
    if (phase.committed().paused()) {
      return reply.rejectWhilePaused();
    }
    reply.accept("the cluster returns to the data from before the restore");
    context.warn("undoing the restore: blocking client connections");
    context.emit(new Effect.BlockClientAccess(), new Effect.AdmitReaders(false), new Effect.Stop());
    ClusterStateUpdate update = ClusterStateUpdate.begin(phase.committed().rolledBack(), context);
    return Upgrading.rollback(
        UpgradeStep.ROLLING_BACK, phase, update, DemotionPolicy.deadline(context));
  }

  /** Makes every member delete its data from before the restore. */
  static Phase finish(Primary phase, CommandReply reply, DecisionContext context) {
    if (!phase.committed().hasUnfinishedRestore()) {
      return reply.accept(NOTHING_KEPT);
    }
    reply.accept("deleting the data from before the restore");
    return phase.propose(phase.committed().withoutFormerSystem(), context);
  }
}
