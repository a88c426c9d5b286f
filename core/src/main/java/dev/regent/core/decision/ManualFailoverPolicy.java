package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.FailoverMode;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.ClusterState;
import java.time.Duration;
import java.util.Optional;

/**
 * With {@code failover = manual}, a standby replaces a failed primary only on a command. It still
 * holds the pre-vote, which binds no witness, to find out whether a failover would begin. The
 * command only ends the wait, so the election that follows keeps every safety rule.
 */
final class ManualFailoverPolicy {
  private ManualFailoverPolicy() {}

  /** How long a command is valid, so that one that had no effect causes no failover much later. */
  private static final Duration PERMIT_TIME = Duration.ofSeconds(30);

  /** Notes a planned handover, and ends the wait if its cause has gone. */
  static void learn(Event event, DecisionContext context) {
    Facts facts = context.facts();
    ClusterState known = facts.clusterState().orElse(null);
    if (known == null) {
      return;
    }
    // This is remembered, because an old primary of version 0.6.0 reports a slow shutdown as a
    // crash.
    // With asynchronous commits, that shutdown can have lost commits, so the operator decides.
    boolean losesNothing = !context.rules().commits().asynchronous();
    if (facts
        .resignation(known.epoch())
        .filter(it -> it.isPlanned() || (it.afterSlowShutdown() && losesNothing))
        .isPresent()) {
      notePlannedChange(context);
    }
    FailoverMode mode = context.facts().failover();
    boolean lasts =
        mode.withheld().equals(Optional.of(known.epoch()))
            && context.needsFailoverCommand()
            && facts.isNamedIn(known)
            && !known.paused()
            && !(event instanceof Event.HeartbeatHeard);
    if (mode.awaitsCommand() && !lasts) {
      context.recordFailover(mode.withWithheld(Optional.empty()));
    }
  }

  /** Notes that an operator has ended the current epoch, so that its primary has not failed. */
  static void notePlannedChange(DecisionContext context) {
    Facts facts = context.facts();
    if (facts.failover().manual()) {
      context.recordFailover(
          facts.failover().withPlanned(facts.clusterState().map(ClusterState::epoch)));
    }
  }

  /** Allows this member to replace the current primary, if the other rules allow that. */
  static void permit(DecisionContext context) {
    FailoverMode mode = context.facts().failover();
    Moment until = context.now().plus(PERMIT_TIME);
    Optional<FailoverMode.Permit> permit =
        context.facts().clusterState().map(it -> new FailoverMode.Permit(it.epoch(), until));
    if (mode.manual()) {
      context.recordFailover(mode.withPermit(permit).withWithheld(Optional.empty()));
    }
  }

  /** Starts to wait for the command, because a majority would vote for this member. */
  static Standby withhold(Standby phase, ClusterState known, DecisionContext context) {
    context
        .warn(
            "would replace primary %s now, but failover is manual: run regent failover, or wait for %1$s",
            known.primary())
        .recordFailover(context.facts().failover().withWithheld(Optional.of(known.epoch())));
    return phase;
  }

  static Phase onCommand(
      OperatorCommand.Failover command, CommandReply reply, DecisionContext context) {
    Facts facts = context.facts();
    ClusterState known = facts.clusterState().orElse(null);
    if (known == null) {
      return reply.defer("%s has not joined a cluster yet", context.me());
    }
    if (known.paused()) {
      return reply.rejectWhilePaused();
    }
    if (command.during().filter(epoch -> !epoch.equals(known.epoch())).isPresent()) {
      return reply.defer("the cluster is in epoch %s now", known.epoch());
    }
    if (!facts.isNamedIn(known)) {
      return reply.defer("%s is not in sync: commits that it lacks would be lost", context.me());
    }
    if (context.hears(known) && !facts.hasResigned(known.epoch())) {
      return reply.defer("primary %s still sends heartbeats", known.primary());
    }
    permit(context);
    return reply.accept("%s is requesting votes", context.me());
  }
}
