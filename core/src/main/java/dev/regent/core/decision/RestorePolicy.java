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
      Primary phase, OperatorCommand.Restore command, long replyId, DecisionContext context) {
    ClusterState now = phase.committed();
    String current = now.systemId().orElseThrow();
    if (current.equals(command.systemId())) {
      return context.accept(replyId, "the cluster already uses the restored database").to(phase);
    }
    if (now.paused()) {
      return context.declineWhilePaused(replyId).to(phase);
    }
    if (now.formerSystem().isPresent() && !now.hasUnfinishedRestore()) {
      String reason =
          "the data from before the last upgrade is still kept: run regent upgrade --finish first";
      return context.decline(replyId, reason, false).to(phase);
    }
    String kept = now.formerSystem().map(DatabaseSystem::id).orElse(current);
    return context
        .accept(replyId, "%s switches to the restored database".formatted(context.me()))
        .warn("restore requested: preparing the switch to the restored database")
        .emit(new Effect.PrepareRestore(command.systemId(), kept))
        .to(
            HandingOver.begin(phase, Optional.empty())
                .toUpgrade(new UpgradeRequest(Upgrade.RESTORE, ELECTION_LIMIT)));
  }

  /**
   * Makes the system from before the restore the current one again. PostgreSQL is shut down cleanly
   * instead of being killed, so that it archives the commits that the undo discards.
   */
  static Phase undo(Primary phase, long replyId, DecisionContext context) {
    ClusterState now = phase.committed();
    if (!now.hasUnfinishedRestore()) {
      return context.decline(replyId, NOTHING_KEPT, false).to(phase);
    }
    if (now.paused()) {
      return context.declineWhilePaused(replyId).to(phase);
    }
    return context
        .accept(replyId, "the cluster returns to the data from before the restore")
        .warn("undoing the restore: blocking client connections")
        .emit(new Effect.BlockClientAccess(), new Effect.AdmitReaders(false), new Effect.Stop())
        .to(
            new Upgrading(
                UpgradeStep.ROLLING_BACK,
                phase,
                Upgrade.RESTORE,
                Optional.empty(),
                Optional.empty(),
                ClusterStateUpdate.begin(now.rolledBack(), context),
                Optional.empty(),
                Optional.empty(),
                DemotionPolicy.deadline(context)));
  }

  /** Makes every member delete its data from before the restore. */
  static Phase finish(Primary phase, long replyId, DecisionContext context) {
    ClusterState now = phase.committed();
    return now.hasUnfinishedRestore()
        ? context
            .accept(replyId, "deleting the data from before the restore")
            .to(phase.update(ClusterStateUpdate.begin(now.withoutFormerSystem(), context)))
        : context.accept(replyId, NOTHING_KEPT).to(phase);
  }
}
