package dev.regent.core.decision;

import dev.regent.core.decision.primary.MembershipPolicy;
import dev.regent.core.decision.primary.PrimaryCopy;
import dev.regent.core.decision.primary.SuccessorPolicy;
import dev.regent.core.decision.state.ClusterStateUpdate;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Accepts an operator's command, or rejects it with a reason. */
final class CommandPolicy {
  private CommandPolicy() {}

  /** How long {@code regent resume} waits for an election. */
  private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(30);

  static Phase onCommand(Phase phase, Event.CommandReceived event, DecisionContext context) {
    return switch (event.command()) {
      case OperatorCommand.SwitchOver command ->
          switchOver(phase, command, event.replyId(), context);
      case OperatorCommand.Failover command ->
          context.facts().paused()
              ? context.declineWhilePaused(event.replyId()).to(phase)
              : ManualFailoverPolicy.onCommand(phase, command, event.replyId(), context);
      case OperatorCommand.Pause pause -> pause(phase, true, event.replyId(), context);
      case OperatorCommand.Resume(boolean force) -> resume(phase, force, event.replyId(), context);
      case OperatorCommand.ForcePromotion command ->
          ForcedPromotionPolicy.onCommand(phase, command, event.replyId(), context);
      case OperatorCommand.Reload command ->
          context.emit(new Effect.ReadSettings(event.replyId())).to(phase);
      case OperatorCommand.Restart command -> restart(phase, event.replyId(), context);
      case OperatorCommand.Add command ->
          change(
              phase,
              primary -> MembershipPolicy.objection(command, context),
              primary -> Optional.empty(),
              MembershipPolicy.wanted(command, context),
              event.replyId(),
              context);
      case OperatorCommand.Remove command ->
          change(
              phase,
              primary -> MembershipPolicy.objection(command, primary, context),
              primary -> MembershipPolicy.reasonToWait(command, primary, context),
              MembershipPolicy.wanted(command, context),
              event.replyId(),
              context);
      case OperatorCommand.Move command ->
          change(
              phase,
              primary -> MembershipPolicy.objection(command, primary, context),
              primary -> MembershipPolicy.reasonToWait(command, context),
              MembershipPolicy.wanted(command, context),
              event.replyId(),
              context);
      case OperatorCommand.Reinitialize command ->
          reinitialize(phase, command, event.replyId(), context);
      case OperatorCommand.CatchUp command ->
          catchUp(phase, !command.cancel(), event.replyId(), context);
      case OperatorCommand.CheckUpgrade command ->
          checkUpgrade(phase, command, event.replyId(), context);
      case OperatorCommand.Upgrade command ->
          executeOnPrimary(
              phase,
              event.replyId(),
              context,
              primary -> temporaryObstacle(primary, context),
              primary -> UpgradePolicy.onCommand(primary, command, event.replyId(), context));
      case OperatorCommand.UndoUpgrade command ->
          executeOnPrimary(
              phase,
              event.replyId(),
              context,
              CommandPolicy::pendingChange,
              primary -> UpgradePolicy.rollBack(primary, command, event.replyId(), context));
      case OperatorCommand.FinishUpgrade command ->
          executeOnPrimary(
              phase,
              event.replyId(),
              context,
              CommandPolicy::pendingChange,
              primary -> UpgradePolicy.finish(primary, event.replyId(), context));
      case OperatorCommand.Restore command ->
          executeOnPrimary(
              phase,
              event.replyId(),
              context,
              primary -> temporaryObstacle(primary, context),
              primary -> RestorePolicy.onCommand(primary, command, event.replyId(), context));
      case OperatorCommand.UndoRestore command ->
          executeOnPrimary(
              phase,
              event.replyId(),
              context,
              CommandPolicy::pendingChange,
              primary -> RestorePolicy.undo(primary, event.replyId(), context));
      case OperatorCommand.FinishRestore command ->
          executeOnPrimary(
              phase,
              event.replyId(),
              context,
              CommandPolicy::pendingChange,
              primary -> RestorePolicy.finish(primary, event.replyId(), context));
    };
  }

  private static Phase switchOver(
      Phase phase, OperatorCommand.SwitchOver command, long replyId, DecisionContext context) {
    if (phase instanceof HandingOver handing) {
      boolean same = command.to().map(to -> handing.target().equals(Optional.of(to))).orElse(true);
      boolean again = same && isForCurrentEpoch(command, handing.clusterState());
      return again
          ? context.accept(replyId, "%s is handing over".formatted(context.me())).to(phase)
          : context
              .decline(replyId, "%s is already handing over".formatted(context.me()), false)
              .to(phase);
    }
    if (!(phase instanceof Primary primary)) {
      return rejectAsNotPrimary(phase, replyId, context);
    }
    if (!isForCurrentEpoch(command, primary.committed())) {
      String sentence =
          "epoch %s has begun since the command was sent".formatted(primary.committed().epoch());
      return context.decline(replyId, sentence, false).to(phase);
    }

    if (primary.committed().paused()) {
      return context.declineWhilePaused(replyId).to(phase);
    }
    Optional<String> temporaryObstacle = temporaryObstacle(primary, context);
    if (temporaryObstacle.isPresent()) {
      return context.decline(replyId, temporaryObstacle.get(), true).to(phase);
    }
    Optional<MemberId> target = command.to().or(() -> SuccessorPolicy.target(primary, context));
    if (target.isEmpty()) {
      boolean passing = SuccessorPolicy.isAnyCatchingUp(primary, context);
      return context
          .decline(replyId, "no standby is in sync, so none can take over", passing)
          .to(phase);
    }
    Optional<SuccessorPolicy.Objection> objection =
        SuccessorPolicy.objection(target.get(), primary, context);
    if (objection.isPresent()) {
      boolean passing = SuccessorPolicy.mayBeTemporary(target.get(), primary, context);
      Answer.Declined declined =
          new Answer.Declined(objection.get().reason(), passing, objection.get().shortfall());
      return context.emit(new Effect.Reply(replyId, declined)).to(phase);
    }
    String sentence =
        "%s is handing over to %s; epoch %s ends"
            .formatted(context.me(), target.get(), primary.committed().epoch());
    return HandoverPolicy.switchOver(primary, target.get(), context.accept(replyId, sentence));
  }

  private static Phase catchUp(Phase phase, boolean wanted, long replyId, DecisionContext context) {
    String action = wanted ? "is replaying its delayed WAL" : "returns to its delay and upstream";
    return phase instanceof Standby
        ? context
            .accept(replyId, context.me() + " " + action)
            .emit(new Effect.CatchUp(wanted))
            .to(phase)
        : context.decline(replyId, "%s is not a standby".formatted(context.me()), false).to(phase);
  }

  private static Phase checkUpgrade(
      Phase phase, OperatorCommand.CheckUpgrade command, long replyId, DecisionContext context) {
    return phase instanceof Phase.Arbiter
        ? context.decline(replyId, "%s has no database".formatted(context.me()), false).to(phase)
        : context
            .emit(new Effect.CheckUpgrade(replyId, command.version(), command.rehearse()))
            .to(phase);
  }

  /** Carries out a command that requires a primary with no other change in progress. */
  private static Phase executeOnPrimary(
      Phase phase,
      long replyId,
      DecisionContext context,
      Function<Primary, Optional<String>> temporaryObstacle,
      Function<Primary, Phase> order) {
    if (!(phase instanceof Primary primary)) {
      String reason = "%s is not primary now, or is busy".formatted(context.me());
      return context.decline(replyId, reason, true).to(phase);
    }
    Optional<String> obstacle = temporaryObstacle.apply(primary);
    return obstacle.isPresent()
        ? context.decline(replyId, obstacle.get(), true).to(phase)
        : order.apply(primary);
  }

  /** Restarts a standby, unless it may be needed for a failover. */
  private static Phase restart(Phase phase, long replyId, DecisionContext context) {
    if (phase instanceof Phase.Writable) {
      String reason =
          "%s is the primary: run regent switchover to restart it".formatted(context.me());
      return context.decline(replyId, reason, false).to(phase);
    }
    if (context.facts().paused()) {
      return context.declineWhilePaused(replyId).to(phase);
    }
    boolean followed = context.facts().clusterState().filter(context::hears).isPresent();
    if (!(phase instanceof Standby standby) || !standby.isRunning() || !followed) {
      String reason = "%s is not following a primary".formatted(context.me());
      return context.decline(replyId, reason, true).to(phase);
    }
    return StandbyPolicy.leave(
        standby, context.accept(replyId, "%s is restarting PostgreSQL".formatted(context.me())));
  }

  /** Changes the list of members. */
  private static Phase change(
      Phase phase,
      Function<Primary, Optional<String>> objection,
      Function<Primary, Optional<String>> reasonToWait,
      MemberList next,
      long replyId,
      DecisionContext context) {
    if (!(phase instanceof Primary primary)) {
      return rejectAsNotPrimary(phase, replyId, context);
    }
    Optional<String> reason = objection.apply(primary);
    if (reason.isPresent()) {
      return context.decline(replyId, reason.get(), false).to(phase);
    }
    Optional<String> pendingChange = pendingChange(primary);
    if (pendingChange.isPresent()) {
      return context.decline(replyId, pendingChange.get(), true).to(phase);
    }
    if (next.equals(context.rules().memberList())) {
      // No revision is pending, so this member list is already in force.
      return context.accept(replyId, "the members are %s".formatted(next)).to(phase);
    }
    if (primary.committed().paused()) {
      return context.declineWhilePaused(replyId).to(phase);
    }
    Optional<String> wait = reasonToWait.apply(primary);
    if (wait.isPresent()) {
      return context.decline(replyId, wait.get(), true).to(phase);
    }
    return context
        .accept(replyId, "waiting for a majority to record the change")
        .to(MembershipPolicy.change(primary, next, context));
  }

  private static boolean isForCurrentEpoch(
      OperatorCommand.SwitchOver command, ClusterState clusterState) {
    return command.during().filter(epoch -> !epoch.equals(clusterState.epoch())).isEmpty();
  }

  /**
   * Pauses or resumes the cluster. The pause is part of the cluster state, so it survives restarts.
   */
  private static Phase pause(Phase phase, boolean paused, long replyId, DecisionContext context) {
    if (!(phase instanceof Primary primary)) {
      return rejectAsNotPrimary(phase, replyId, context);
    }
    Optional<String> pendingChange = pendingChange(primary);
    if (pendingChange.isPresent()) {
      return context.decline(replyId, pendingChange.get(), true).to(phase);
    }
    if (primary.committed().paused() == paused) {
      return context
          .accept(replyId, paused ? "the cluster is already paused" : "the cluster is not paused")
          .to(phase);
    }
    context.log(
        paused
            ? "paused by an operator: no other member is elected until you run regent resume"
            : "resumed by an operator");
    return context
        .accept(replyId, "waiting for a majority to record the change")
        .to(
            primary.update(
                ClusterStateUpdate.begin(primary.committed().withPaused(paused), context)));
  }

  /**
   * Ends a pause. Normally the primary does that by changing the cluster state. If there is no
   * primary, this standby becomes a candidate, and its election ends the pause.
   */
  private static Phase resume(Phase phase, boolean force, long replyId, DecisionContext context) {
    if (!(phase instanceof Standby standby) || context.facts().clusterState().isEmpty()) {
      return pause(phase, false, replyId, context);
    }
    ClusterState clusterState = context.facts().clusterState().get();
    boolean waiting = SiteRestartPolicy.isWaiting(context);
    if (waiting && !force) {
      String sentence =
          ("%s is waiting for another site, which may have been promoted. If you are sure that it"
                  + " was not, run regent resume --ignore-other-site")
              .formatted(context.me());
      return context.decline(replyId, sentence, true).to(phase);
    }
    if (waiting) {
      SiteRestartPolicy.waive(context);
      // Reject the command as temporary, so that the sender also passes it to the other members,
      // which may be waiting too. This member accepts the command when it is repeated.
      return context
          .decline(
              replyId, "%s has stopped waiting for the other site".formatted(context.me()), true)
          .to(phase);
    }
    if (!clusterState.paused()) {
      return context.accept(replyId, "the cluster is not paused").to(phase);
    }
    if (context.hears(clusterState)) {
      return context
          .decline(
              replyId,
              "only the primary, %s, can resume the cluster".formatted(clusterState.primary()),
              true)
          .to(phase);
    }
    if (standby.server() == ServerState.FAILED || standby.server() == ServerState.LEFT_STOPPED) {
      return context
          .decline(replyId, "%s is still starting its PostgreSQL".formatted(context.me()), true)
          .emit(new Effect.Start())
          .to(standby.withServerState(ServerState.STARTING, context.now()));
    }
    if (PrimaryCopy.isHere(clusterState, context)) {
      // This member was the primary. It is re-elected first, and then ends the pause.
      return context
          .decline(replyId, "%s has not been re-elected yet".formatted(context.me()), true)
          .to(phase);
    }
    if (standby.isCandidacyRequested(context.now())) {
      // A repeated command does not extend the deadlines.
      return context.accept(replyId, "%s is requesting votes".formatted(context.me())).to(phase);
    }
    Moment from =
        Moment.later(
            standby.candidateAt(),
            context.now().plus(CandidatePriorityPolicy.startDelay(clusterState, context.rules())));
    Standby candidate =
        standby.candidacyRequested(
            from, new Phase.CandidacyRequest(from.plus(RESUME_TIMEOUT), true));
    if (!StandbyPolicy.mayBeCandidate(candidate, clusterState, context)) {
      return context
          .decline(replyId, "%s cannot be elected: %s".formatted(context.me(), clusterState), true)
          .to(phase);
    }
    ManualFailoverPolicy.permit(context);
    return context.accept(replyId, "%s is requesting votes".formatted(context.me())).to(candidate);
  }

  /**
   * Replaces this standby's data directory with a new clone. The data of an in-sync standby is
   * never replaced (S4). An in-sync standby therefore asks the primary to remove it from the
   * in-sync set, and rejects the command as temporary. The clone begins when the command is
   * repeated after that removal.
   */
  private static Phase reinitialize(
      Phase phase, OperatorCommand.Reinitialize command, long replyId, DecisionContext context) {
    MemberId me = context.me();
    boolean without = phase instanceof Standby it && it.server() == ServerState.ABSENT;
    if (without) {
      context.forgetRejoinAttempts();
    }
    if (without || phase instanceof Phase.Rejoining) {
      return context.accept(replyId, "%s is already being cloned".formatted(me)).to(phase);
    }
    if (!(phase instanceof Standby standby)) {
      boolean passing = !(phase instanceof Primary || phase instanceof Phase.Arbiter);
      return context.decline(replyId, "%s is not a standby".formatted(me), passing).to(phase);
    }
    Optional<MemberId> primary = RejoinPolicy.confirmed(context);
    if (primary.isEmpty() || standby.moving() || standby.server() == ServerState.STOPPING) {
      return context
          .decline(replyId, "%s is not following a primary".formatted(me), true)
          .to(phase);
    }
    if (context.facts().paused()) {
      return context.declineWhilePaused(replyId).to(phase);
    }
    InSyncSet inSync = context.facts().clusterState().orElseThrow().inSync();
    Optional<Copy> named = context.facts().copy().filter(inSync::contains);
    if (named.isEmpty()) {
      return RejoinPolicy.reinitialize(
          context.accept(replyId, "%s is being cloned again".formatted(me)));
    }
    boolean last = inSync.without(named.get()).isEmpty();
    if (last && context.rules().commits().strict()) {
      return context
          .decline(
              replyId,
              "the last in-sync standby cannot be rebuilt in strict mode: set replication.strict to false first",
              false)
          .to(phase);
    }
    if (last && !command.force()) {
      return context
          .decline(
              replyId,
              "%s is the only member that could take over from %s".formatted(me, primary.get()),
              false)
          .to(phase);
    }
    context.ask(Set.of(primary.get()), new Request.Leave());
    return context
        .decline(replyId, "on %s, commits still wait for %s".formatted(primary.get(), me), true)
        .to(phase);
  }

  private static Optional<String> pendingChange(Primary primary) {
    return primary.isChanging()
        ? Optional.of("the cluster state is being changed")
        : Optional.empty();
  }

  /** A temporary reason why the primary cannot hand over; empty if there is none. */
  private static Optional<String> temporaryObstacle(Primary primary, DecisionContext context) {
    if (context.facts().stopping()) {
      return Optional.of(
          "%s is about to stop, and is already handing over".formatted(context.me()));
    }
    return (SuccessorPolicy.isSettled(primary, context)
            ? Optional.<String>empty()
            : pendingChange(primary))
        .or(
            () ->
                primary.access().open()
                    ? Optional.empty()
                    : Optional.of("%s does not serve clients now".formatted(context.me())))
        .or(() -> SuccessorPolicy.health(context));
  }

  private static Phase rejectAsNotPrimary(Phase phase, long replyId, DecisionContext context) {
    return context
        .decline(replyId, "%s is not primary now".formatted(context.me()), true)
        .to(phase);
  }
}
