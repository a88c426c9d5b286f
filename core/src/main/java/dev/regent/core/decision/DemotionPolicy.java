package dev.regent.core.decision;

import dev.regent.core.decision.state.Crashes;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Demoting;
import dev.regent.core.decision.state.Phase.DemotionReason;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Phase.Stopping;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * How a primary steps down: it blocks clients, kills PostgreSQL, resigns, and restarts as a
 * standby.
 */
final class DemotionPolicy {
  /**
   * The delay before {@code initdb} is tried again. It is long, because the cause of a failure
   * rarely goes away without intervention.
   */
  private static final Duration INITDB_RETRY_DELAY = Duration.ofSeconds(10);

  static final String LEFT_DOWN =
      "PostgreSQL exited and stays down while the cluster is paused: run regent resume to start PostgreSQL";

  private DemotionPolicy() {}

  /** Blocks clients first, then kills every process of PostgreSQL. */
  static Phase demote(DemotionReason reason, ClusterState own, DecisionContext context) {
    return demote(reason, own, false, context);
  }

  /**
   * Demotes a primary whose PostgreSQL has failed. No other member can be elected meanwhile if it
   * is a lone primary (S11) that knows of no later epoch.
   */
  static Phase crashed(Phase.Primary phase, DecisionContext context) {
    Epoch epoch = phase.clusterState().epoch();
    Facts facts = context.facts();
    boolean alone =
        phase.isAlone() && !facts.witnesses().promise().isAfter(epoch) && !facts.hasResigned(epoch);
    return demote(DemotionReason.CRASHED, phase.clusterState(), alone, context);
  }

  private static Phase demote(
      DemotionReason reason, ClusterState own, boolean alone, DecisionContext context) {
    context.emit(new Effect.BlockClientAccess(), new Effect.AdmitReaders(false));
    context.emit(new Effect.StopHeartbeats(), new Effect.Kill());
    return new Demoting(reason, own, alone, false, 0, Optional.empty());
  }

  static Phase demoting(Demoting phase, Event event, DecisionContext context) {
    ClusterState own = phase.clusterState();
    if (event instanceof Event.Stopped && !phase.ended()) {
      boolean resigns =
          phase.reason() == DemotionReason.CRASHED
              && !phase.alone()
              && !context.facts().hasSuccessor(own)
              && !context.facts().hasResigned(own.epoch());
      // Every backend has exited. Resign, so that the other members need not wait for the lease to
      // expire.
      if (resigns) {
        Resignation resignation =
            new Resignation(own.epoch(), context.me(), Optional.empty(), Optional.empty());
        long round = context.ask(Set.of(context.me()), new Request.Resign(resignation));
        return new Demoting(
            phase.reason(), own, false, true, round, Optional.of(deadline(context)));
      }
      return restartAsStandby(phase.alone() ? Duration.ZERO : context.rules().lease(), context);
    }
    if (phase.ended() && event instanceof Event.Answered said && said.round() == phase.round()) {
      if (said.answer() instanceof Answer.ResignationRecorded) {
        context.ask(
            context.rules().others(),
            new Request.Resign(context.facts().witnesses().resignation().orElseThrow()));
      }
      // If this member's own witness refused the resignation, another primary has been elected, and
      // the other members need not be told.
      return restartAsStandby(context.rules().lease(), context);
    }
    boolean late =
        context.facts().stopping() && phase.until().filter(context.now()::isAfter).isPresent();
    // A stopping node does not wait for ever for its own witness, whose disk may hang.
    return late ? stop(false, context) : phase;
  }

  /**
   * Restarts PostgreSQL as a standby, which may become a candidate after {@code timeout}. A lone
   * primary has not resigned and becomes a candidate at once (S11). Any other former primary waits
   * for one lease.
   */
  private static Phase restartAsStandby(Duration timeout, DecisionContext context) {
    if (context.facts().stopping()) {
      return stop(false, context);
    }
    Moment candidateAt = context.now().plus(timeout);
    ServerState server = ServerState.STARTING;
    Crashes crashes = context.facts().health().crashes();
    if (context.facts().copy().isEmpty()) {
      context.warn("no cluster was created; next attempt in %d s", INITDB_RETRY_DELAY.toSeconds());
      server = ServerState.ABSENT;
      candidateAt = context.now().plus(INITDB_RETRY_DELAY);
    } else if (context.facts().paused() && context.facts().health().exitedUnexpectedly()) {
      context.warn(LEFT_DOWN);
      server = ServerState.LEFT_STOPPED;
    } else if (crashes.isRestartDelayed(context.now())) {
      context.warn(
          "PostgreSQL exited %d times in a row; restarting in %d s",
          crashes.inARow(), crashes.delay().toSeconds());
      server = ServerState.FAILED;
    } else {
      context.emit(new Effect.Start());
    }
    return Standby.begin(server, context.now(), candidateAt);
  }

  /** The time at which a stopping node gives up waiting for an answer. */
  static Moment deadline(DecisionContext context) {
    return context.now().plus(context.rules().timing().handover());
  }

  /**
   * Stops PostgreSQL if it may be running, and then the node. If the primary has just resigned,
   * this member tells the primary that it is stopping, so that the primary does not wait for it to
   * take over.
   */
  static Phase stop(boolean running, DecisionContext context) {
    Facts facts = context.facts();
    facts
        .clusterState()
        .filter(known -> facts.hasResigned(known.epoch()))
        .map(ClusterState::primary)
        .filter(old -> !old.equals(context.me()))
        .ifPresent(old -> context.ask(Set.of(old), new Request.Leave()));
    context.emit(
        new Effect.BlockClientAccess(),
        new Effect.AdmitReaders(false),
        new Effect.StopHeartbeats());
    return running
        ? context.emit(new Effect.Stop()).to(new Stopping(false))
        : context.emit(new Effect.Exit(0, "stopped")).to(new Stopping(false));
  }

  static Phase stopping(Stopping phase, Event event, DecisionContext context) {
    if (event instanceof Event.Failed(Event.Operation operation, String reason)
        && operation == Event.Operation.STOP
        && !phase.killing()) { // Kill only once: the actuator itself retries a failed kill.
      context.warn("PostgreSQL did not shut down, killing it: %s", reason);
      return context.emit(new Effect.Kill()).to(new Stopping(true));
    }
    return event instanceof Event.Stopped
        ? context.emit(new Effect.Exit(0, "stopped")).to(phase)
        : phase;
  }
}
