package dev.regent.core.decision;

import dev.regent.core.decision.primary.SuccessorPolicy;
import dev.regent.core.decision.state.ClusterStateUpdate;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Event.Operation;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.DemotionReason;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.HandingOver.Expected;
import dev.regent.core.decision.state.Phase.HandoverStep;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.UpgradeRequest;
import dev.regent.core.decision.state.Phase.UpgradeStep;
import dev.regent.core.decision.state.Phase.Upgrading;
import dev.regent.core.decision.state.UpgradingBuilder;
import dev.regent.core.decision.state.VoteRound;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.PromotionRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Upgrades the cluster to another major version of PostgreSQL, or rolls the upgrade back (S15). The
 * primary upgrades its own data directory. If that fails, a standby that has received all WAL takes
 * over with the old version.
 */
final class UpgradePolicy {
  /**
   * The reply id of the final check for writes, which runs after PostgreSQL has shut down and
   * belongs to no command.
   */
  private static final long FINAL_CHECK_ID = 0;

  private static final String UNFINISHED_RESTORE =
      "the data from before the last restore is still kept: run regent restore --finish or regent restore --undo first";

  static final String UNFINISHED_UPGRADE =
      "the data from before the last upgrade is still kept: run regent upgrade --finish first";
  private static final String NOTHING_KEPT = "no data from before an upgrade is kept";

  private UpgradePolicy() {}

  /** Begins to prepare an upgrade, while clients are served. */
  static Phase onCommand(
      Primary phase, OperatorCommand.Upgrade command, CommandReply reply, DecisionContext context) {
    if (phase.committed().paused()) {
      return reply.rejectWhilePaused();
    }
    if (phase.committed().formerSystem().isPresent()) {
      return reply.reject(
          phase.committed().hasUnfinishedRestore() ? UNFINISHED_RESTORE : UNFINISHED_UPGRADE);
    }
    Optional<MemberId> target = SuccessorPolicy.target(phase, context);
    if (target.isEmpty()) {
      return reply.reject("no standby is in sync, so a failed upgrade could not be rolled back");
    }
    Optional<Answer.Declined> objection = SuccessorPolicy.objection(target.get(), phase, context);
    if (objection.isPresent()) {
      return reply.send(new Answer.Declined(objection.get().reason(), objection.get().passing()));
    }
    int version = command.version();
    reply.accept(
        "%s is preparing the upgrade to PostgreSQL %d; %s keeps the old version",
        context.me(), version, target.get());
    // PostgreSQL is stopped as in a switchover, but the target takes over only if the upgrade
    // fails.
    context.log("upgrade to PostgreSQL %d requested: preparing it", version);
    context.emit(
        new Effect.PrepareUpgrade(version, target.get(), HandoverPolicy.waitLimit(context)));
    UpgradeRequest upgrade = new UpgradeRequest(version, Duration.ofMillis(command.limitMillis()));
    return HandingOver.begin(phase, target).withUpgrade(Optional.of(upgrade));
  }

  /**
   * Whether PostgreSQL has shut down cleanly for an upgrade, so that {@code pg_upgrade} can begin.
   */
  static boolean isReadyToBegin(HandingOver phase, Event event, DecisionContext context) {
    return phase.upgrade().isPresent()
        && phase.step() == HandoverStep.STOPPING
        && event instanceof Event.Stopped stopped
        && stopped.end().isPresent()
        && (phase.target().isPresent() || phase.isRestore())
        && !context.facts().stopping()
        && !context.facts().hasSuccessor(phase.clusterState());
  }

  static Phase begin(HandingOver phase, Event event, DecisionContext context) {
    UpgradeRequest request = phase.upgrade().orElseThrow();
    ClusterState next = phase.clusterState().upgradingTo(request.version());
    if (request.isRestore()) {
      context.log("PostgreSQL has stopped: switching to the restored database");
      context.emit(new Effect.InspectRestored());
    } else {
      context.log("PostgreSQL has stopped: upgrading it to version %d", request.version());
      context.emit(new Effect.Upgrade(request.version()));
    }
    return UpgradingBuilder.builder()
        .step(UpgradeStep.UPGRADING)
        .before(phase.before())
        .version(request.version())
        .successor(phase.target())
        .end(((Event.Stopped) event).end())
        .update(ClusterStateUpdate.begin(next, context))
        .until(context.now().plus(request.limit()))
        .build();
  }

  static Phase upgrading(Upgrading phase, Event event, DecisionContext context) {
    if (phase.end().isEmpty()) {
      return rollingBack(phase, event, context);
    }
    boolean isRestore = phase.clusterState().isRestoring();
    if (context.facts().stopping() || context.now().isAfter(phase.until())) {
      context.warn(
          "%s is cancelled: %s",
          isRestore ? "the restore" : "the upgrade to PostgreSQL " + phase.version(),
          context.facts().stopping()
              ? "this member was asked to stop"
              : "clients have waited too long");
      context.emit(new Effect.Kill());
      return HandoverPolicy.stopped(handingOver(phase), context).withoutDeadline();
    }
    return switch (event) {
      case Event.Failed(Operation operation, String reason) when operation == Operation.UPGRADE -> {
        if (isRestore) {
          context.warn("the restore is cancelled, and the cluster keeps its data: %s", reason);
        } else {
          context.warn(
              "the upgrade failed, and %s takes over with the old version: %s",
              phase.successor().orElseThrow(), reason);
        }
        yield HandoverPolicy.resign(handingOver(phase), phase.end(), false, context);
      }
      case Event.Upgraded(Directory made) -> {
        context.log(
            "%s: asking for re-election, in a new epoch",
            isRestore ? "the restored database is ready" : "PostgreSQL is upgraded");
        Optional<VoteRound> votes = Optional.of(VoteRound.beginReelection(context));
        yield phase.withStep(UpgradeStep.ELECTING).withMade(Optional.of(made)).withVotes(votes);
      }
      case Event.Answered answer when phase.votes().isPresent() ->
          elected(phase.withVotes(phase.votes().map(it -> it.answered(answer, context))), context);
      case Event.Ticked due when phase.votes().isPresent() ->
          phase.withVotes(VoteRound.advanceRenewal(phase.votes(), phase.clusterState(), context));
      case Event.Ticked due -> record(phase, event, context);
      case Event.FromMembers other -> record(phase, event, context);
      case Event.FromDatabase other -> phase;
      case Event.FromOperator other -> phase;
    };
  }

  /** Continues to record the revision that announces the upgrade or the rollback. */
  private static Upgrading record(Upgrading phase, Event event, DecisionContext context) {
    ClusterStateUpdate update = phase.update();
    if (event instanceof Event.Answered answer) {
      return phase.withUpdate(update.answered(answer, context).orElse(update));
    }
    return event instanceof Event.Ticked ? phase.withUpdate(update.resendIfDue(context)) : phase;
  }

  /**
   * Promotes the upgraded database once this member is re-elected (S15). The cluster state changes
   * in two steps. The first revision lists the new database next to the old database, and must be
   * stored before the upgraded data directory is used. The second revision makes the new database
   * the current one, and must be stored before clients are admitted.
   */
  private static Phase elected(Upgrading phase, DecisionContext context) {
    Directory made = phase.made().orElseThrow();
    Optional<ClusterState> next =
        phase.votes().flatMap(votes -> votes.renewed(phase.clusterState(), context));
    if (next.isEmpty()) {
      return phase;
    }
    DatabaseSystem system =
        new DatabaseSystem(made.systemId().orElseThrow(), made.copy(), InSyncSet.EMPTY, List.of());
    return PromotionPolicy.begin(next.get().withNextSystem(system), context);
  }

  private static HandingOver handingOver(Upgrading phase) {
    return HandingOver.begin(phase.before(), phase.successor())
        .at(HandoverStep.STOPPING, 0)
        .withServer(Expected.NOTHING);
  }

  /**
   * Rolls back to the old version. Unless the rollback is forced, the WAL is first checked for
   * writes since the upgrade. The check is needed even if this primary has admitted no clients: an
   * earlier primary may have admitted some, and a logical replication subscription writes without a
   * client connection.
   */
  static Phase rollBack(Primary phase, boolean force, CommandReply reply, DecisionContext context) {
    if (memberWithOldData(phase).isEmpty()) {
      return reply.reject(NOTHING_KEPT);
    }
    if (phase.committed().paused()) { // No standby could be elected.
      return reply.rejectWhilePaused();
    }
    return force
        ? leave(phase, UpgradeStep.ROLLING_BACK, reply, context)
        : context.emit(new Effect.CheckForWrites(reply.id())).to(phase);
  }

  /** The member that has kept a data directory of the old version. */
  private static Optional<MemberId> memberWithOldData(Primary phase) {
    return phase
        .committed()
        .formerSystem()
        .filter(former -> !former.precedesRestore())
        .flatMap(former -> former.inSync().members().stream().findFirst());
  }

  /** Rolls back if nothing has been written, or reports what would be lost. */
  static Phase onWritesChecked(
      Primary phase, Event.CheckedForWrites event, DecisionContext context) {
    CommandReply reply = new CommandReply(phase, event.replyId(), context);
    if (phase.isChanging() || memberWithOldData(phase).isEmpty()) {
      return reply.defer("the cluster state is being changed");
    }
    return event.found()
        ? reply.reject("%s", loss(phase, context))
        : leave(phase, UpgradeStep.CHECKING_ROLLBACK, reply, context);
  }

  /**
   * Describes how much WAL a rollback would lose. The amount is measured from the oldest promotion
   * in the history, which is normally the promotion that completed the upgrade. If the history has
   * reached its maximum length, that promotion may have been dropped, so the amount is only a
   * minimum.
   */
  private static String loss(Primary phase, DecisionContext context) {
    List<PromotionRecord> history = phase.committed().history();
    long bytes = context.facts().data().position().lsn().bytesAfter(history.getFirst().switchLsn());
    return "clients may have written since the upgrade: %d MB of WAL%s would be lost by a rollback"
        .formatted(
            Math.ceilDiv(bytes, 1L << 20),
            history.size() < context.rules().promotions() ? "" : " or more");
  }

  /**
   * Begins the rollback: blocks clients and stops PostgreSQL. The cluster state then names the
   * database from before the upgrade as the current one, and a member that has kept that database
   * is elected in the usual way.
   */
  private static Phase leave(
      Primary phase, UpgradeStep step, CommandReply reply, DecisionContext context) {
    boolean sure = step == UpgradeStep.ROLLING_BACK;
    context.warn("rolling back the upgrade: blocking client connections");
    reply.accept("%s", takesOver(phase));
    context.emit(new Effect.BlockClientAccess(), new Effect.AdmitReaders(false));
    context.emit(sure ? new Effect.Kill() : new Effect.Stop());
    ClusterStateUpdate update =
        sure
            ? ClusterStateUpdate.begin(phase.committed().rolledBack(), context)
            : ClusterStateUpdate.inForce(phase.committed(), context.now());
    return Upgrading.rollback(step, phase, update, DemotionPolicy.deadline(context))
        .withSuccessor(memberWithOldData(phase).filter(it -> !it.equals(context.me())));
  }

  private static String takesOver(Primary phase) {
    return memberWithOldData(phase).orElseThrow()
        + " takes over with the data from before the upgrade";
  }

  /** S15: checks for writes again after the shutdown, when no client can write any more. */
  private static Phase checkingForWrites(Upgrading phase, Event event, DecisionContext context) {
    boolean unclean = event instanceof Event.Stopped stopped && stopped.end().isEmpty();
    boolean written = event instanceof Event.CheckedForWrites looked && looked.found();
    if (unclean || written || context.now().isAfter(phase.until())) {
      context.warn(
          "rollback cancelled: clients may have written since the upgrade, so the new version stays");
      return DemotionPolicy.demote(DemotionReason.FAILED, phase.clusterState(), context);
    }
    if (event instanceof Event.Stopped) {
      return context.emit(new Effect.CheckForWrites(FINAL_CHECK_ID)).to(phase);
    }
    if (!(event instanceof Event.CheckedForWrites looked)) {
      return phase;
    }
    // Only the result of the final check may start the rollback. Any other result belongs to a
    // repeated command, whose check may have run while clients could still write.
    if (looked.replyId() != FINAL_CHECK_ID) {
      return new CommandReply(phase, looked.replyId(), context)
          .accept("%s", takesOver(phase.before()));
    }
    ClusterState rolledBack = phase.clusterState().rolledBack();
    return phase.ended().withUpdate(ClusterStateUpdate.begin(rolledBack, context));
  }

  private static Phase rollingBack(Upgrading before, Event event, DecisionContext context) {
    if (before.step() == UpgradeStep.CHECKING_ROLLBACK) {
      return checkingForWrites(before, event, context);
    }
    Upgrading phase =
        record(event instanceof Event.Stopped ? before.ended() : before, event, context);
    if (phase.step() == UpgradeStep.ROLLING_BACK) {
      return phase; // S3: no other member may serve before every process has exited.
    }
    if (phase.update().isCommitted()) {
      return HandoverPolicy.resign(handingOver(phase), Optional.empty(), false, context);
    }
    if (!context.now().isAfter(phase.until())) {
      return phase;
    }
    context.warn("rollback failed: no majority of the voters recorded it in time");
    return DemotionPolicy.demote(DemotionReason.FAILED, phase.clusterState(), context);
  }

  /** Finishes the upgrade, so that every member deletes its data of the old version. */
  static Phase finish(Primary phase, CommandReply reply, DecisionContext context) {
    if (phase.committed().hasUnfinishedRestore()) {
      return reply.reject(UNFINISHED_RESTORE);
    }
    if (phase.committed().formerSystem().isEmpty()) {
      return reply.accept(NOTHING_KEPT);
    }
    reply.accept("deleting the data from before the upgrade");
    return phase.propose(phase.committed().withoutFormerSystem(), context);
  }
}
