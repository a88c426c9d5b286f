package dev.regent.core.decision;

import dev.regent.core.decision.primary.SuccessorPolicy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Handles a full disk. A primary with a full disk hands over to a standby that has space.
 *
 * <p>A standby with a full disk asks to leave the in-sync set, for two reasons. First, it could not
 * take over in a failover. Second, it could block the promotion of another standby: a failover may
 * need this standby to detach from the old primary, and its witness could not write that fact to
 * the full disk (S4, S5).
 */
final class FullDiskPolicy {
  private FullDiskPolicy() {}

  /**
   * How long the disk must stay full before the primary hands over. A brief shortage, for example
   * during a large sort, causes no handover, because the same query would fill the successor's
   * disk.
   */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(5);

  /**
   * Asks to leave the in-sync set while this standby's disk is full and another in-sync standby has
   * space. The request is repeated, because the primary would otherwise add this standby to the set
   * again.
   */
  static void askToLeaveInSyncSet(Standby phase, Event event, DecisionContext context) {
    Facts facts = context.facts();
    if (facts.data().shortage().isEmpty() || !phase.isRunning()) {
      return;
    }
    facts
        .clusterState()
        .filter(known -> known.inSync().acks() == 1)
        .filter(context::hears)
        .ifPresent(known -> askToLeaveInSyncSet(known, event, context));
  }

  private static void askToLeaveInSyncSet(
      ClusterState known, Event event, DecisionContext context) {
    Set<MemberId> others =
        known.inSync().members().stream()
            .filter(member -> !member.equals(context.me()))
            .collect(Collectors.toSet());
    if (event instanceof Event.DiskSpaceSeen && !others.isEmpty()) {
      context.ask(others, new Request.ReportStatus());
    }
    if (event instanceof Event.Answered(long r, MemberId from, Answer.StatusReported told)
        && others.contains(from)
        && told.status().ready()) {
      context.ask(Set.of(known.primary()), new Request.Leave());
    }
  }

  /**
   * Requests the status of the standby that could take over from this primary with a full disk,
   * because that standby's disk may be full as well.
   */
  static void requestSuccessorStatus(Primary phase, Event event, DecisionContext context) {
    if (event instanceof Event.DiskSpaceSeen) {
      possibleSuccessor(phase, context)
          .ifPresent(target -> context.ask(Set.of(target), new Request.ReportStatus()));
    }
  }

  /** The standby that should take over now, if this event is its report that it is ready. */
  static Optional<MemberId> successor(Primary phase, Event event, DecisionContext context) {
    return possibleSuccessor(phase, context)
        .filter(
            target ->
                event instanceof Event.Answered(long r, MemberId from, Answer.StatusReported told)
                    && from.equals(target)
                    && told.status().ready());
  }

  private static Optional<MemberId> possibleSuccessor(Primary phase, DecisionContext context) {
    Facts.Data data = context.facts().data();
    boolean due =
        data.shortage().isPresent()
            && !data.shortageSince().isNewerThan(GRACE_PERIOD, context.now())
            && !phase.committed().paused()
            && !context.facts().failover().manual()
            && SuccessorPolicy.isSettled(phase, context);
    if (!due) {
      return Optional.empty();
    }
    return SuccessorPolicy.target(phase, context)
        .filter(target -> SuccessorPolicy.objection(target, phase, context).isEmpty());
  }
}
