package dev.regent.core.decision;

import dev.regent.core.decision.primary.SuccessorPolicy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.ServerFault;
import dev.regent.core.decision.state.ServerFault.Step;
import dev.regent.core.decision.state.ServerFault.Verdict;
import dev.regent.core.values.Health.Extent;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Suspect;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Repairs a server that runs, but has a fault of its own machine (S20). A primary switches over and
 * a standby is cloned, but only after the other member has found the same place intact.
 *
 * <p>Each role first determines the {@link Step} from the facts, and then carries it out. A step
 * that depends on another member is carried out only when that member has just answered.
 */
final class ServerFaultPolicy {
  private static final Duration SWITCHOVER_INTERVAL = Duration.ofHours(1);

  private ServerFaultPolicy() {}

  /** Records the answers of other members, the switchovers that damage causes, and new clones. */
  static void learn(Phase phase, Event event, DecisionContext context) {
    ServerFault fault = fault(context);
    // A standby cannot tell whether the primary's request leads to a switchover, so it assumes
    // that.
    boolean isPrimaryDamaged =
        event instanceof Event.ExaminationRequested(MemberId from)
            && context.facts().clusterState().filter(it -> it.primary().equals(from)).isPresent();
    if (isPrimaryDamaged
        || (event instanceof Event.Stopped && fault.step() == Step.SWITCHING_OVER)) {
      context.recordFault(
          fault.withSwitchedOverAt(Optional.of(context.now())).withStep(Step.OBSERVING));
      if (phase instanceof Standby || event instanceof Event.Stopped) {
        context.emit(new Effect.RecordDamageSwitchover());
      }
    } else if (fault.found().isEmpty()) {
      return;
    } else if (event
        instanceof Event.Answered(long round, MemberId from, Answer.StatusReported told)) {
      context.recordFault(fault.withVerdict(from, verdict(told, fault)));
    } else if (event instanceof Event.DirectoryMade
        && phase instanceof Phase.Rejoining rejoining
        && rejoining.step() == Phase.RejoinStep.CLONING) {
      context.recordFault(fault.cleared().withCloned(true));
    }
  }

  private static Verdict verdict(Answer.StatusReported told, ServerFault fault) {
    Optional<Boolean> intact =
        told.examined()
            .filter(it -> fault.suspect().equals(Optional.of(it.suspect())))
            .map(Suspect.Examined::intact);
    if (intact.equals(Optional.of(false))) {
      return Verdict.SAME_DAMAGE;
    }
    if (told.status().findings().stream()
        .anyMatch(it -> it.code() == ProblemCode.POSTGRES_DAMAGED)) {
      return Verdict.OTHER_DAMAGE;
    }
    return intact.isPresent() ? Verdict.INTACT : Verdict.UNKNOWN;
  }

  /**
   * S20: demotes a primary that has lost committed rows, whatever the settings are, because its
   * vacuum would erase those rows on the standbys. Only a forced promotion accepts the loss.
   */
  static Optional<Phase> demoteIfRowsAreLost(Phase.Writable phase, DecisionContext context) {
    ServerFault fault = fault(context);
    if (!fault.hasLostRows()) {
      return Optional.empty();
    }
    if (phase.clusterState().isForcedPromotionPending()) {
      context.warn("the forced promotion accepts a loss: %s", fault.reason());
      context.emit(new Effect.AcceptLoss()).recordFault(fault.cleared());
      return Optional.empty();
    }
    context.warn("blocking clients and stopping PostgreSQL: %s", fault.reason());
    return Optional.of(
        phase instanceof Primary primary
            ? DemotionPolicy.crashed(primary, context)
            : DemotionPolicy.demote(Phase.DemotionReason.FAILED, phase.clusterState(), context));
  }

  /** Returns the primary's next phase, or empty if it goes on serving clients. */
  static Optional<Phase> primary(Primary phase, Event event, DecisionContext context) {
    if (!isPersistent(context) || context.facts().stopping()) {
      return Optional.empty();
    }
    Set<MemberId> inSync = Set.copyOf(phase.committed().inSync().members());
    // A request for the status would cancel the request that records a change.
    Optional<MemberStatus> intact =
        SuccessorPolicy.isSettled(phase, context)
            ? compare(inSync, event, context)
            : Optional.empty();
    Step step = primaryStep(phase, inSync, intact, context);
    context.recordFault(fault(context).withStep(step));
    String reason = fault(context).reason();
    if (step == Step.SWITCHING_OVER) {
      context.warn("PostgreSQL is damaged on this member: %s", reason);
      return Optional.of(HandoverPolicy.switchOver(phase, intact.orElseThrow().member(), context));
    }
    if (step == Step.RESTARTING) {
      context.warn("new sessions fail, blocking clients and killing PostgreSQL: %s", reason);
      return Optional.of(DemotionPolicy.crashed(phase, context));
    }
    return Optional.empty();
  }

  private static Step primaryStep(
      Primary phase, Set<MemberId> inSync, Optional<MemberStatus> intact, DecisionContext context) {
    ServerFault fault = fault(context);
    boolean isManual = context.facts().failover().manual();
    boolean isLimited =
        fault
            .switchedOverAt()
            .filter(it -> it.isNewerThan(SWITCHOVER_INTERVAL, context.now()))
            .isPresent();
    if (isDisabled(context)) {
      return Step.DISABLED;
    }
    if (inSync.isEmpty() && fault.mayRestartFixLogins() && isOverdue(context)) {
      return Step.RESTARTING;
    }
    Optional<Step> obstacle = comparison(inSync, fault);
    if (obstacle.equals(Optional.of(Step.COMPARING))
        && FailingLoginsPolicy.servesNoClient(phase, context)
        && fault.mayRestartFixLogins()
        && isOverdue(context)) {
      return Step.RESTARTING;
    }
    if (obstacle.isPresent()) {
      return obstacle.get();
    }
    boolean hasSuccessor =
        intact
            .filter(
                it ->
                    it.ready() && SuccessorPolicy.hindrance(it.member(), phase, context).isEmpty())
            .isPresent();
    if (hasSuccessor && !isManual && !isLimited) {
      return Step.SWITCHING_OVER;
    }
    // A standby cannot stream from a server that rejects all logins, but it can be elected.
    if (fault.affects(Extent.SERVER)
        && isOverdue(context)
        && intact.filter(it -> it.role().equals("standby")).isPresent()
        && !(isManual && fault.restarted())) {
      return Step.RESTARTING;
    }
    return isManual ? Step.DISABLED : isLimited ? Step.RATE_LIMITED : Step.WAITING;
  }

  /**
   * Returns the standby's next phase, or empty if it goes on following the primary.
   *
   * @param restart begins a restart of PostgreSQL
   */
  static Optional<Phase> standby(
      Standby phase, Event event, Function<Standby, Phase> restart, DecisionContext context) {
    Optional<MemberId> confirmed = RejoinPolicy.confirmed(context);
    if (!isPersistent(context) || !phase.isRunning() || confirmed.isEmpty()) {
      return Optional.empty();
    }
    Set<MemberId> primary = Set.of(confirmed.get());
    Step step = standbyStep(phase, primary, context);
    context.recordFault(fault(context).withStep(step));
    String reason = "PostgreSQL is damaged on this member: " + fault(context).reason();
    if (step == Step.RESTARTING) {
      context.warn("%s", reason);
      return Optional.of(restart.apply(phase));
    }
    boolean hasAnswered = compare(primary, event, context).isPresent();
    if (hasAnswered && step == Step.LEAVING_IN_SYNC_SET) {
      context.ask(primary, new Request.Leave());
    }
    return hasAnswered && step == Step.CLONING
        ? Optional.of(RejoinPolicy.replace(reason, context))
        : Optional.empty();
  }

  private static Step standbyStep(Standby phase, Set<MemberId> primary, DecisionContext context) {
    Facts facts = context.facts();
    ServerFault fault = fault(context);
    if (isDisabled(context)) {
      return Step.DISABLED;
    }
    if (fault.needsRestart()) {
      return Step.RESTARTING;
    }
    Optional<Step> obstacle = comparison(primary, fault);
    if (obstacle.isPresent()) {
      return obstacle.get();
    }
    // A restart is cheaper than a clone, and rebuilds the cache files that each login reads.
    if (!fault.restarted()
        && (fault.affects(Extent.SERVER) || (fault.affects(Extent.DATABASE) && fault.isOfData()))) {
      return Step.RESTARTING;
    }
    if (fault.cloned() || !fault.isOfData()) {
      return Step.EXHAUSTED;
    }
    // A clone would end a replay delay, and the rows from before a mistake may exist only here.
    if (!facts.data().rejoinAttempts().isDue(context.now())
        || facts.data().remote().backlog()
        || phase.moving()
        || facts.snapshotCheck().busy()) {
      return Step.WAITING;
    }
    // In strict mode the last standby stays in the in-sync set, even if it asks to leave.
    return facts.isNamed() && !(context.rules().commits().strict() && isOverdue(context))
        ? Step.LEAVING_IN_SYNC_SET
        : Step.CLONING;
  }

  /** Returns the step in which the repair stays unless one of these members has an intact copy. */
  private static Optional<Step> comparison(Set<MemberId> members, ServerFault fault) {
    List<Verdict> verdicts = members.stream().map(fault::verdictOf).toList();
    if (verdicts.contains(Verdict.INTACT)) {
      return Optional.empty();
    }
    return Optional.of(
        verdicts.isEmpty() || verdicts.contains(Verdict.UNKNOWN)
            ? Step.COMPARING
            : Step.BOTH_DAMAGED);
  }

  /**
   * Asks all data members after each probe, because the report names what each has. If the event is
   * the answer of a candidate that has an intact copy, returns its status.
   */
  private static Optional<MemberStatus> compare(
      Set<MemberId> candidates, Event event, DecisionContext context) {
    Set<MemberId> others = new HashSet<>(context.rules().data());
    others.remove(context.me());
    if (event instanceof Event.Probed && !others.isEmpty()) {
      context.ask(others, new Request.ReportStatus(fault(context).suspect()));
    }
    return context
        .pollStatus(false, candidates, event)
        .filter(it -> fault(context).verdictOf(it.member()) == Verdict.INTACT);
  }

  private static boolean isDisabled(DecisionContext context) {
    return context.facts().paused() || fault(context).reportsOnly();
  }

  /**
   * The error is certain, unlike a silence, so half of the timeout is enough for a gentle repair.
   */
  private static boolean isPersistent(DecisionContext context) {
    return fault(context).isOlderThan(timeout(context).dividedBy(2), context.now());
  }

  private static boolean isOverdue(DecisionContext context) {
    return fault(context).isOlderThan(timeout(context), context.now());
  }

  private static Duration timeout(DecisionContext context) {
    return context.rules().timing().unresponsive();
  }

  private static ServerFault fault(DecisionContext context) {
    return context.facts().health().fault();
  }
}
