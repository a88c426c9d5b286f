package dev.regent.core.simulation;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.invariants.Violation;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.member.Node;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Changes the failover mode of single members at random moments, runs {@code regent failover}
 * whether or not the primary has failed, and checks that no member in manual mode requests votes
 * against a primary unless asked to.
 */
final class ManualFailovers {
  private final World world;
  private final Scheduler scheduler;

  /** The epochs in which a member was asked to take over, or the primary handed over. */
  private final Set<Epoch> released = new HashSet<>();

  ManualFailovers(World world) {
    this.world = world;
    this.scheduler = world.scheduler();
  }

  /** Continues after the faults have ended, so that the cluster must also recover in this mode. */
  void begin() {
    world.members().forEach(member -> member.manualFailover(true));
    if (scheduler.chance(0.6)) {
      changeMode();
    }
    scheduler.after(scheduler.between(0, 5 * Scheduler.SECOND), this::keepCommanding);
  }

  private void changeMode() {
    Member member = world.members().get(scheduler.random().nextInt(world.members().size()));
    boolean manual = scheduler.chance(0.6);
    world.trace(member.me(), () -> "reads: failover = " + (manual ? "manual" : "automatic"));
    member.manualFailover(manual);
    scheduler.after(scheduler.between(0, Scheduler.SECOND), this::changeMode);
  }

  private void keepCommanding() {
    command();
    scheduler.after(scheduler.between(0, 5 * Scheduler.SECOND), this::keepCommanding);
  }

  /** Sends the command to every running member, each with a delay of its own. */
  void command() {
    for (Member member : world.members()) {
      Node node = member.node();
      if (node != null) {
        Optional<Epoch> during = node.state().facts().clusterState().map(ClusterState::epoch);
        scheduler.in(
            node.life(),
            scheduler.between(0, 300 * Scheduler.MILLI),
            () -> node.tell(new Event.CommandReceived(new OperatorCommand.Failover(during), -1)));
      }
    }
  }

  void decided(Member member, Event event, Transition transition) {
    Facts facts = transition.next().facts();
    if (facts.clusterState().isEmpty()) {
      return;
    }
    ClusterState known = facts.clusterState().get();
    if (isRequest(event)
        || facts
            .resignation(known.epoch())
            .filter(it -> it.isPlanned() || it.afterSlowShutdown())
            .isPresent()
        || (transition.next().phase() instanceof Phase.Rejoining(Phase.RejoinStep step, var since)
            && step == Phase.RejoinStep.STOPPING_TO_ROLL_BACK)) {
      released.add(known.epoch());
    }
    if (facts.failover().manual()
        && !known.primary().equals(member.me())
        && !released.contains(known.epoch())
        && transition.effects().stream().anyMatch(ManualFailovers::isBindingStep)) {
      throw new Violation("FailoverWithoutCommand", "%s against %s".formatted(member.me(), known));
    }
  }

  private static boolean isRequest(Event event) {
    return event instanceof Event.PromotionRequested
        || event instanceof Event.CandidacyRequested
        || (event instanceof Event.CommandReceived(OperatorCommand command, long replyId)
            && (command instanceof OperatorCommand.Failover
                || command instanceof OperatorCommand.Resume));
  }

  private static boolean isBindingStep(Effect effect) {
    return effect instanceof Effect.Ask ask && ask.request() instanceof Request.RequestVote;
  }
}
