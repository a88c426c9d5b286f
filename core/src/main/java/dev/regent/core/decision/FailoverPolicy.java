package dev.regent.core.decision;

import dev.regent.core.decision.primary.PrimaryCopy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.HeldSessions;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Arbiter;
import dev.regent.core.decision.state.Phase.Candidate;
import dev.regent.core.decision.state.Phase.Demoting;
import dev.regent.core.decision.state.Phase.DemotionReason;
import dev.regent.core.decision.state.Phase.Detaching;
import dev.regent.core.decision.state.Phase.Elected;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.InRecovery;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.Rejoining;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Phase.Starting;
import dev.regent.core.decision.state.Phase.Stopping;
import dev.regent.core.decision.state.Phase.Upgrading;
import dev.regent.core.decision.state.Phase.Writable;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.values.ClusterState;
import java.util.Optional;

/**
 * The failover decision: what a member does next. It is a pure function, so the same arguments
 * always give the same transition.
 *
 * <p>This class has the rules that hold in every phase. Each phase also has its own policy class.
 * An event that a policy does not mention changes nothing. The test file {@code
 * golden/decisions.txt} shows the outcome of each event in each phase.
 */
public final class FailoverPolicy {
  private FailoverPolicy() {}

  /**
   * Decides what the member does next.
   *
   * @param now the time on this member's monotonic clock
   */
  public static Transition decide(Rules rules, State state, Event event, Moment now) {
    Facts facts = state.facts().learn(event, now);
    DecisionContext context =
        new DecisionContext(rules.of(facts.clusterState()).with(facts.commits()), facts, now);
    if (hasNewMembers(state.facts(), facts)) {
      context.emit(new Effect.SetMembers(context.rules().memberList()));
    }
    if (isFormerSystemGivenUp(state.facts().clusterState(), facts.clusterState())
        && !(state.phase() instanceof Starting) // S13: the directory may be foreign.
        && !context.rules().isArbiter()) {
      context.emit(new Effect.DropFormer());
    }
    // The order of these calls does not matter. Each updates its own part of the facts, and reads
    // no part that another one updates. All of them must precede the policy of the phase.
    RejoinPolicy.learn(state.facts(), context);
    ServerFaultPolicy.learn(state.phase(), event, context);
    SiteRestartPolicy.learn(state.phase(), event, context);
    SnapshotPolicy.learn(state, event, context);
    ElectionDelayPolicy.learn(state.facts(), context);
    SlowPrimaryPolicy.learn(state.phase(), event, context);
    ManualFailoverPolicy.learn(event, context);
    Phase next = next(state, event, context);
    HeldSessions.between(state.facts().fence(), facts.fence())
        .ifPresent(change -> change.log(context));
    return new Transition(new State(context.facts(), next), context.effects());
  }

  private static boolean hasNewMembers(Facts before, Facts after) {
    return !before
        .clusterState()
        .flatMap(ClusterState::memberList)
        .equals(after.clusterState().flatMap(ClusterState::memberList));
  }

  /**
   * Whether an operator has just finished an upgrade or a restore, so that the old data is no
   * longer needed for a rollback.
   */
  private static boolean isFormerSystemGivenUp(
      Optional<ClusterState> before, Optional<ClusterState> now) {
    return before.flatMap(ClusterState::formerSystem).isPresent()
        && now.filter(it -> it.formerSystem().isEmpty())
            .filter(it -> it.systemId().equals(before.get().systemId()))
            .isPresent();
  }

  private static Phase next(State before, Event event, DecisionContext context) {
    // S12: a newer cluster state than its own proves that another primary was elected, or that this
    // member was restored from a snapshot (S18). Block clients before anything else.
    if (before.phase() instanceof Writable writable) {
      Optional<ClusterState> successor =
          context.facts().clusterState().filter(it -> it.isNewerThan(writable.clusterState()));
      if (successor.isPresent()) {

        context.warn(
            "%s was elected primary for epoch %s: blocking clients and stopping PostgreSQL here",
            successor.get().primary(), successor.get().epoch());
        return DemotionPolicy.demote(DemotionReason.REPLACED, writable.clusterState(), context);
      }
      Optional<Phase> demoted = ServerFaultPolicy.demoteIfRowsAreLost(writable, context);
      if (demoted.isPresent()) {
        return demoted.get();
      }
    } else {
      PrimaryCopy.logProblemOnce(before.facts(), context);
    }
    if (isStrayPrimary(before.phase(), event)) {
      context.warn("PostgreSQL was promoted without an election: stopping it");
      return DemotionPolicy.demote(
          DemotionReason.FAILED, context.facts().clusterState().orElseThrow(), context);
    }
    if (event instanceof Event.CommandReceived received) {
      return CommandPolicy.onCommand(before.phase(), received, context);
    }
    return switch (before.phase()) {
      case Starting phase -> StartPolicy.starting(phase, event, context);
      case Arbiter phase -> StartPolicy.arbiter(phase, context);
      case Standby phase -> StandbyPolicy.standby(phase, event, context);
      case Rejoining phase -> RejoinPolicy.rejoining(phase, event, context);
      case Phase.Electing phase when context.facts().stopping() ->
          DemotionPolicy.stop(true, context);
      case Phase.Electing phase when event instanceof Event.Exited ->
          phase.base().withServerState(Phase.ServerState.FAILED, context.now());
      case Candidate phase ->
          ElectionPolicy.candidate(
              phase, event, hasNewMembers(before.facts(), context.facts()), context);
      case Elected phase -> DetachmentPolicy.elected(phase, event, context);
      case Detaching phase -> DetachmentPolicy.detaching(phase, event, context);
      case Promoting phase -> PromotionPolicy.promoting(phase, event, context);
      case Primary phase when event instanceof Event.CheckedForWrites looked ->
          UpgradePolicy.onWritesChecked(phase, looked, context);
      case Primary phase -> PrimaryPolicy.primary(phase, event, context);
      case HandingOver phase when UpgradePolicy.isReadyToBegin(phase, event, context) ->
          UpgradePolicy.begin(phase, event, context);
      case HandingOver phase -> HandoverPolicy.handingOver(phase, event, context);
      case Upgrading phase -> UpgradePolicy.upgrading(phase, event, context);
      case Demoting phase -> DemotionPolicy.demoting(phase, event, context);
      case Stopping phase -> DemotionPolicy.stopping(phase, event, context);
    };
  }

  /** S8: whether PostgreSQL accepts writes although this member was not elected. */
  private static boolean isStrayPrimary(Phase phase, Event event) {
    return phase instanceof InRecovery standby
        && standby.isRunning()
        && event instanceof Event.ReplicationSeen(ReplicationView view)
        && !view.inRecovery();
  }
}
