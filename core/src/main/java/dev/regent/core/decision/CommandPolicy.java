package dev.regent.core.decision;

import dev.regent.core.decision.primary.MembershipPolicy;
import dev.regent.core.decision.primary.PrimaryCopy;
import dev.regent.core.decision.primary.SuccessorPolicy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.RejoinAttempts;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Accepts an operator's command, or rejects it with a reason. */
final class CommandPolicy {
  private CommandPolicy() {}

  private static final String CHANGING = "the cluster state is being changed";

  /** How long {@code regent resume} waits for an election. */
  private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(30);

  static Phase onCommand(Phase phase, Event.CommandReceived event, DecisionContext context) {
    CommandReply reply = new CommandReply(phase, event.replyId(), context);
    return switch (event.command()) {
      case OperatorCommand.SwitchOver command -> switchOver(command, reply, context);
      case OperatorCommand.Failover command ->
          ManualFailoverPolicy.onCommand(command, reply, context);
      case OperatorCommand.Pause command ->
          whenSettled(reply, it -> pause(it, true, reply, context));
      case OperatorCommand.Resume(boolean force) -> resume(force, reply, context);
      case OperatorCommand.ForcePromotion command ->
          ForcedPromotionPolicy.onCommand(command, reply, context);
      case OperatorCommand.Reload command ->
          context.emit(new Effect.ReadSettings(reply.id())).to(phase);
      case OperatorCommand.Restart command -> restart(reply, context);
      case OperatorCommand.Add command ->
          changeMembers(reply, it -> MembershipPolicy.add(command.member(), context));
      case OperatorCommand.Remove command ->
          changeMembers(reply, it -> MembershipPolicy.remove(command.member(), it, context));
      case OperatorCommand.Move command ->
          changeMembers(reply, it -> MembershipPolicy.move(command, it, context));
      case OperatorCommand.Reinitialize command -> reinitialize(command.force(), reply, context);
      case OperatorCommand.CancelClone command -> RejoinPolicy.cancelClone(reply, context);
      case OperatorCommand.CatchUp command -> catchUp(!command.cancel(), reply, context);
      case OperatorCommand.CheckUpgrade command -> checkUpgrade(command, reply, context);
      case OperatorCommand.Upgrade command ->
          whenReady(reply, it -> UpgradePolicy.onCommand(it, command, reply, context));
      case OperatorCommand.UndoUpgrade command ->
          whenSettled(reply, it -> UpgradePolicy.rollBack(it, command.force(), reply, context));
      case OperatorCommand.FinishUpgrade command ->
          whenSettled(reply, it -> UpgradePolicy.finish(it, reply, context));
      case OperatorCommand.Restore command ->
          whenReady(reply, it -> RestorePolicy.onCommand(it, command, reply, context));
      case OperatorCommand.UndoRestore command ->
          whenSettled(reply, it -> RestorePolicy.undo(it, reply, context));
      case OperatorCommand.FinishRestore command ->
          whenSettled(reply, it -> RestorePolicy.finish(it, reply, context));
    };
  }

  /** Carries out a command that only the primary accepts. */
  private static Phase onPrimary(CommandReply reply, Function<Primary, Phase> command) {
    return reply.phase() instanceof Primary primary
        ? command.apply(primary)
        : reply.defer("%s is not primary now", reply.context().me());
  }

  /** Carries out a command that requires a primary with no other change in progress. */
  private static Phase whenSettled(CommandReply reply, Function<Primary, Phase> command) {
    return onPrimary(reply, it -> it.isChanging() ? reply.defer(CHANGING) : command.apply(it));
  }

  /** Carries out a command that requires a primary that could hand over now. */
  private static Phase whenReady(CommandReply reply, Function<Primary, Phase> command) {
    DecisionContext context = reply.context();
    if (!(reply.phase() instanceof Primary primary)) {
      return onPrimary(reply, command);
    }
    if (context.facts().stopping()) {
      return reply.defer("%s is about to stop, and is already handing over", context.me());
    }
    if (!SuccessorPolicy.isSettled(primary, context)) {
      return reply.defer(CHANGING);
    }
    if (!primary.access().open()) {
      return reply.defer("%s does not serve clients now", context.me());
    }
    Optional<String> unhealthy = SuccessorPolicy.health(context);
    return unhealthy.isPresent() ? reply.defer("%s", unhealthy.get()) : command.apply(primary);
  }

  private static Phase switchOver(
      OperatorCommand.SwitchOver command, CommandReply reply, DecisionContext context) {
    if (reply.phase() instanceof HandingOver handing) {
      boolean same = command.to().isEmpty() || command.to().equals(handing.target());
      return same && isForCurrentEpoch(command, handing.clusterState())
          ? reply.accept("%s is handing over", context.me())
          : reply.reject("%s is already handing over", context.me());
    }
    if (reply.phase() instanceof Primary primary) {
      if (!isForCurrentEpoch(command, primary.committed())) {
        return reply.reject(
            "epoch %s has begun since the command was sent", primary.committed().epoch());
      }
      if (primary.committed().paused()) {
        return reply.rejectWhilePaused();
      }
    }
    return whenReady(reply, it -> handOver(it, command, reply, context));
  }

  private static Phase handOver(
      Primary primary,
      OperatorCommand.SwitchOver command,
      CommandReply reply,
      DecisionContext context) {
    Optional<MemberId> target = command.to().or(() -> SuccessorPolicy.target(primary, context));
    if (target.isEmpty()) {
      boolean passing = SuccessorPolicy.isAnyCatchingUp(primary, context);
      return reply.send(
          new Answer.Declined("no standby is in sync, so none can take over", passing));
    }
    Optional<Answer.Declined> objection = SuccessorPolicy.objection(target.get(), primary, context);
    if (objection.isPresent()) {
      return reply.send(objection.get());
    }
    Epoch epoch = primary.committed().epoch();
    reply.accept("%s is handing over to %s; epoch %s ends", context.me(), target.get(), epoch);
    return HandoverPolicy.switchOver(
        primary, target.get(), Duration.ofSeconds(command.waitSeconds()), context);
  }

  private static Phase catchUp(boolean wanted, CommandReply reply, DecisionContext context) {
    if (!(reply.phase() instanceof Standby standby)) {
      return reply.reject("%s is not a standby", context.me());
    }
    String action = wanted ? "is replaying its delayed WAL" : "returns to its delay and upstream";
    reply.accept("%s %s", context.me(), action);
    return context.emit(new Effect.CatchUp(wanted)).to(standby);
  }

  private static Phase checkUpgrade(
      OperatorCommand.CheckUpgrade command, CommandReply reply, DecisionContext context) {
    if (reply.phase() instanceof Phase.Arbiter) {
      return reply.reject("%s has no database", context.me());
    }
    context.emit(new Effect.CheckUpgrade(reply.id(), command.version(), command.rehearse()));
    return reply.phase();
  }

  /** Restarts a standby, unless it may be needed for a failover. */
  private static Phase restart(CommandReply reply, DecisionContext context) {
    if (reply.phase() instanceof Phase.Writable) {
      return reply.reject("%s is the primary: run regent switchover to restart it", context.me());
    }
    if (context.facts().paused()) {
      return reply.rejectWhilePaused();
    }
    boolean followed = context.facts().clusterState().filter(context::hears).isPresent();
    if (!(reply.phase() instanceof Standby standby) || !standby.isRunning() || !followed) {
      return reply.defer("%s is not following a primary", context.me());
    }
    reply.accept("%s is restarting PostgreSQL", context.me());
    return StandbyPolicy.leave(standby, context);
  }

  /** Changes the list of members. */
  private static Phase changeMembers(
      CommandReply reply, Function<Primary, MembershipPolicy.Proposal> command) {
    if (!(reply.phase() instanceof Primary primary)) {
      return reply.defer("%s is not primary now", reply.context().me());
    }
    MembershipPolicy.Proposal proposal = command.apply(primary);
    if (proposal.objection().isPresent()) {
      return reply.reject("%s", proposal.objection().get());
    }
    if (primary.isChanging()) {
      return reply.defer(CHANGING);
    }
    if (proposal.members().equals(reply.context().rules().memberList())) {
      // No revision is pending, so this member list is already in force.
      return reply.accept("the members are %s", proposal.members());
    }
    if (primary.committed().paused()) {
      return reply.rejectWhilePaused();
    }
    if (proposal.reasonToWait().isPresent()) {
      return reply.defer("%s", proposal.reasonToWait().get());
    }
    reply.accept("waiting for a majority to record the change");
    return MembershipPolicy.change(primary, proposal.members(), reply.context());
  }

  private static boolean isForCurrentEpoch(
      OperatorCommand.SwitchOver command, ClusterState clusterState) {
    return command.during().filter(epoch -> !epoch.equals(clusterState.epoch())).isEmpty();
  }

  /**
   * Pauses or resumes the cluster. The pause is part of the cluster state, so it survives restarts.
   */
  private static Phase pause(
      Primary primary, boolean paused, CommandReply reply, DecisionContext context) {
    if (primary.committed().paused() == paused) {
      return reply.accept(paused ? "the cluster is already paused" : "the cluster is not paused");
    }
    context.log(
        paused
            ? "paused by an operator: no other member is elected until you run regent resume"
            : "resumed by an operator");
    reply.accept("waiting for a majority to record the change");
    return primary.propose(primary.committed().withPaused(paused), context);
  }

  /**
   * Ends a pause. Normally the primary does that by changing the cluster state. If there is no
   * primary, this standby becomes a candidate, and its election ends the pause.
   */
  private static Phase resume(boolean force, CommandReply reply, DecisionContext context) {
    if (!(reply.phase() instanceof Standby standby) || context.facts().clusterState().isEmpty()) {
      return whenSettled(reply, it -> pause(it, false, reply, context));
    }
    ClusterState state = context.facts().clusterState().get();
    MemberId me = context.me();
    if (SiteRestartPolicy.isWaiting(context)) {
      if (!force) {
        return reply.defer(
            "%s is waiting for another site, which may have been promoted. If you are sure that it"
                + " was not, run regent resume --ignore-other-site",
            me);
      }
      SiteRestartPolicy.waive(context);
      // Reject the command as temporary, so that the sender also passes it to the other members,
      // which may be waiting too. This member accepts the command when it is repeated.
      return reply.defer("%s has stopped waiting for the other site", me);
    }
    if (!state.paused()) {
      return reply.accept("the cluster is not paused");
    }
    if (context.hears(state)) {
      return reply.defer("only the primary, %s, can resume the cluster", state.primary());
    }
    if (standby.server() == ServerState.FAILED || standby.server() == ServerState.LEFT_STOPPED) {
      reply.defer("%s is still starting its PostgreSQL", me);
      context.emit(new Effect.Start());
      return standby.withServerState(ServerState.STARTING, context.now());
    }
    if (PrimaryCopy.isHere(state, context)) {
      // This member was the primary. It is re-elected first, and then ends the pause.
      return reply.defer("%s has not been re-elected yet", me);
    }
    if (standby.isCandidacyRequested(context.now())) {
      // A repeated command does not extend the deadlines.
      return reply.accept("%s is requesting votes", me);
    }
    Duration delay = CandidatePriorityPolicy.startDelay(state, context.rules());
    Moment from = Moment.later(standby.candidateAt(), context.now().plus(delay));
    Standby candidate =
        standby.candidacyRequested(
            from, new Phase.CandidacyRequest(from.plus(RESUME_TIMEOUT), true));
    if (!StandbyPolicy.mayBeCandidate(candidate, state, context)) {
      return reply.defer("%s cannot be elected: %s", me, state);
    }
    ManualFailoverPolicy.permit(context);
    reply.accept("%s is requesting votes", me);
    return candidate;
  }

  /**
   * Replaces this standby's data directory with a new clone. The data of an in-sync standby is
   * never replaced (S4). An in-sync standby therefore asks the primary to remove it from the
   * in-sync set, and rejects the command as temporary. The clone begins when the command is
   * repeated after that removal.
   */
  private static Phase reinitialize(boolean force, CommandReply reply, DecisionContext context) {
    Phase phase = reply.phase();
    MemberId me = context.me();
    boolean without = phase instanceof Standby it && it.server() == ServerState.ABSENT;
    if (without) {
      context.recordRejoinAttempts(RejoinAttempts::reset);
    }
    // With repair = report, only this command replaces a directory that cannot be read.
    if (without
        && context.facts().health().fault().reportsOnly()
        && context.facts().damage().isPresent()) {
      if (RejoinPolicy.confirmed(context).isEmpty()) {
        return reply.defer("%s is not following a primary", me);
      }
      reply.accept("%s is being cloned again", me);
      return RejoinPolicy.copy(context);
    }
    if (without || phase instanceof Phase.Rejoining) {
      return reply.accept("%s is already being cloned", me);
    }
    if (!(phase instanceof Standby standby)) {
      boolean passing = !(phase instanceof Primary || phase instanceof Phase.Arbiter);
      return reply.send(new Answer.Declined(me + " is not a standby", passing));
    }
    Optional<MemberId> primary = RejoinPolicy.confirmed(context);
    if (primary.isEmpty() || standby.moving() || standby.server() == ServerState.STOPPING) {
      return reply.defer("%s is not following a primary", me);
    }
    if (context.facts().paused()) {
      return reply.rejectWhilePaused();
    }
    if (!context.facts().isNamed()) {
      reply.accept("%s is being cloned again", me);
      return RejoinPolicy.reinitialize(context);
    }
    boolean last = context.facts().clusterState().orElseThrow().inSync().copies().size() == 1;
    if (last && context.rules().commits().strict()) {
      return reply.reject(
          "the last in-sync standby cannot be rebuilt in strict mode: set replication.strict to false first");
    }
    if (last && !force) {
      return reply.reject("%s is the only member that could take over from %s", me, primary.get());
    }
    context.ask(Set.of(primary.get()), new Request.Leave());
    return reply.defer("on %s, commits still wait for %s", primary.get(), me);
  }
}
