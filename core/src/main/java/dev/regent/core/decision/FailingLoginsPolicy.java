package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.ServerFault;
import dev.regent.core.decision.state.ServerFault.Verdict;
import dev.regent.core.values.Health.Extent;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * S20: a member whose PostgreSQL rejects all logins never makes another member unelectable. No
 * standby can stream from such a member, so one that has left the in-sync set could not return.
 */
public final class FailingLoginsPolicy {
  private FailingLoginsPolicy() {}

  /**
   * Whether this member must leave the election to another one, however long that takes. It need
   * not if all members that could be elected have the same fault.
   */
  public static boolean preventsElection(ClusterState state, DecisionContext context) {
    ServerFault fault = fault(context);
    return fault.affects(Extent.SERVER)
        && rivals(state, context).stream()
            .anyMatch(it -> fault.verdictOf(it) != Verdict.SAME_DAMAGE);
  }

  /** Asks the others about their logins after each probe, while the cluster has no primary. */
  static void compare(Event event, DecisionContext context) {
    Optional<ClusterState> vacant = context.facts().clusterState().filter(it -> !context.hears(it));
    if (event instanceof Event.Probed
        && vacant.isPresent()
        && preventsElection(vacant.get(), context)) {
      context.ask(
          rivals(vacant.get(), context), new Request.ReportStatus(fault(context).suspect()));
    }
  }

  /** The other members that could be elected. */
  private static Set<MemberId> rivals(ClusterState state, DecisionContext context) {
    Set<MemberId> rivals = new HashSet<>(state.inSync().members());
    rivals.add(state.primary());
    rivals.remove(context.me());
    return rivals;
  }

  /**
   * Whether the primary must keep its in-sync set. The time is limited only if all standbys are
   * damaged too, or if open sessions can commit without them, which would increase the loss.
   */
  static boolean keepsInSyncSet(Primary phase, DecisionContext context) {
    ServerFault fault = fault(context);
    if (!fault.affects(Extent.SERVER) || phase.committed().inSync().isEmpty()) {
      return false;
    }
    boolean mayBeIntact =
        phase.committed().inSync().members().stream()
            .map(fault::verdictOf)
            .anyMatch(it -> it == Verdict.INTACT || it == Verdict.UNKNOWN);
    return (mayBeIntact && !context.rules().commits().asynchronous())
        || (fault.since().isPresent()
            && !fault.isOlderThan(timeout(context).multipliedBy(2), context.now()));
  }

  /**
   * Whether the primary keeps an in-sync set of which no standby confirms commits. It then serves
   * no client at all, so a restart costs nothing, and may remove the fault.
   */
  static boolean servesNoClient(Primary phase, DecisionContext context) {
    return keepsInSyncSet(phase, context)
        && phase.committed().inSync().copies().stream()
            .noneMatch(
                it ->
                    phase.replication().standbys().streams(it)
                        && context.facts().heard().answering().contains(it.member()));
  }

  /** Whether a standby without a primary restarts PostgreSQL, which may make it electable. */
  static boolean needsRestart(Standby phase, ClusterState state, DecisionContext context) {
    ServerFault fault = fault(context);
    return phase.isRunning()
        && preventsElection(state, context)
        && fault.mayRestartFixLogins()
        && fault.isOlderThan(timeout(context).dividedBy(2), context.now())
        && !fault.reportsOnly()
        && !state.paused();
  }

  private static Duration timeout(DecisionContext context) {
    return context.rules().timing().unresponsive();
  }

  private static ServerFault fault(DecisionContext context) {
    return context.facts().health().fault();
  }
}
