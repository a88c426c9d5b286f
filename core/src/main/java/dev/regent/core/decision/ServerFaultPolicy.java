package dev.regent.core.decision;

import dev.regent.core.decision.primary.SuccessorPolicy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.ServerFault;
import dev.regent.core.decision.state.ServerFault.Repair;
import dev.regent.core.values.Health;
import dev.regent.core.values.Health.Extent;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Repairs a server that runs, but has a fault of its own machine. A primary hands over to a standby
 * without a fault. A standby is restarted, and cloned if the fault remains.
 *
 * <p>The members compare their statuses first, because neither a failover nor a clone would remove
 * a fault that both have.
 */
final class ServerFaultPolicy {
  private ServerFaultPolicy() {}

  /** Returns the primary's next phase, or empty if it goes on serving clients. */
  static Optional<Phase> primary(Primary phase, Event event, DecisionContext context) {
    if (!isDue(context) || context.facts().stopping()) {
      return Optional.empty();
    }
    Set<MemberId> inSync = Set.copyOf(phase.committed().inSync().members());
    boolean settled = SuccessorPolicy.isSettled(phase, context);
    Optional<MemberStatus> sound =
        compare(settled ? inSync : Set.of(), event, context)
            .filter(it -> !context.facts().failover().manual());
    Optional<MemberId> successor =
        sound
            .filter(MemberStatus::ready)
            .map(MemberStatus::member)
            .filter(member -> SuccessorPolicy.hindrance(member, phase, context).isEmpty());
    ServerFault fault = context.facts().health().fault();
    if (successor.isPresent()) {
      context.warn("PostgreSQL is damaged on this member: %s", fault.reason());
      return Optional.of(HandoverPolicy.switchOver(phase, successor.get(), context));
    }
    // A standby cannot stream from a server that rejects all logins, but it can be elected.
    boolean replaceable =
        fault.affects(Extent.SERVER) && sound.filter(it -> it.role().equals("standby")).isPresent();
    boolean restartMayHelp =
        fault.tried() == Repair.NONE
            && !fault.affects(Extent.FILE)
            && (!fault.shared() || inSync.isEmpty());
    if (!fault.isOlderThan(timeout(context), context.now()) || !(replaceable || restartMayHelp)) {
      return Optional.empty();
    }
    context.warn("new sessions fail, blocking clients and killing PostgreSQL: %s", fault.reason());
    return Optional.of(DemotionPolicy.crashed(phase, context));
  }

  /** Whether the standby must restart PostgreSQL now. Logs the reason if so. */
  static boolean needsRestart(Standby phase, DecisionContext context) {
    ServerFault fault = context.facts().health().fault();
    boolean needed = mayRepair(phase, context) && fault.tried() == Repair.NONE;
    if (needed) {
      context.warn("PostgreSQL is damaged on this member: %s", fault.reason());
    }
    return needed;
  }

  private static boolean mayRepair(Standby phase, DecisionContext context) {
    return isDue(context) && phase.isRunning() && RejoinPolicy.confirmed(context).isPresent();
  }

  /** Returns the phase in which a standby is cloned, or empty if no clone begins now. */
  static Optional<Phase> replace(Standby phase, Event event, DecisionContext context) {
    if (!mayRepair(phase, context)) {
      return Optional.empty();
    }
    Optional<MemberId> primary = RejoinPolicy.confirmed(context);
    ServerFault fault = context.facts().health().fault();
    if (compare(Set.of(primary.get()), event, context).isEmpty()
        || fault.tried() != Repair.RESTART
        || fault.found().filter(Health.Faulty::ofData).isEmpty()) {
      return Optional.empty();
    }
    // In strict mode the last standby stays in the in-sync set, even if it asks to leave.
    if (context.facts().isNamed()
        && !(context.rules().commits().strict()
            && fault.isOlderThan(timeout(context), context.now()))) {
      context.ask(Set.of(primary.get()), new Request.Leave());
      return Optional.empty();
    }
    // A clone would end the delay, and the rows from before a mistake may exist only here.
    if (phase.moving()
        || context.facts().snapshotCheck().busy()
        || context.facts().data().remote().backlog()) {
      return Optional.empty();
    }
    context.recordFault(fault.withTried(Repair.CLONE));
    return Optional.of(
        RejoinPolicy.replace(
            "PostgreSQL is still damaged after a restart: " + fault.reason(), context));
  }

  /**
   * The error is certain, unlike a silence, so half of the timeout is enough for a gentle repair.
   */
  private static boolean isDue(DecisionContext context) {
    ServerFault fault = context.facts().health().fault();
    return !context.facts().paused()
        && fault.isOlderThan(timeout(context).dividedBy(2), context.now());
  }

  private static Duration timeout(DecisionContext context) {
    return context.rules().timing().unresponsive();
  }

  /**
   * Asks these members for their status after each probe. If the event is the answer of a member
   * that has no fault, returns its status.
   */
  private static Optional<MemberStatus> compare(
      Set<MemberId> members, Event event, DecisionContext context) {
    Optional<MemberStatus> told = context.pollStatus(event instanceof Event.Probed, members, event);
    if (told.isEmpty()) {
      return told;
    }
    boolean faulty =
        told.get().findings().stream().anyMatch(it -> it.code() == ProblemCode.POSTGRES_DAMAGED);
    context.recordFault(context.facts().health().fault().withShared(faulty));
    return faulty ? Optional.empty() : told;
  }
}
