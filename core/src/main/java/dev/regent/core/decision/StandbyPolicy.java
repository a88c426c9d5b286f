package dev.regent.core.decision;

import dev.regent.core.decision.primary.MembershipPolicy;
import dev.regent.core.decision.primary.PrimaryCopy;
import dev.regent.core.decision.state.Crashes;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.CandidacyRequest;
import dev.regent.core.decision.state.Phase.Candidate;
import dev.regent.core.decision.state.Phase.Detaching;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.VoteRound;
import dev.regent.core.decision.state.WitnessKnowledge;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * What a standby does: it follows the primary named in the cluster state, and becomes a candidate
 * when that primary is lost.
 */
public final class StandbyPolicy {
  private StandbyPolicy() {}

  private static final Duration FULL_DISK_RETRY_DELAY = Duration.ofSeconds(10);
  private static final Duration INQUIRY_INTERVAL = Duration.ofMillis(500);
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The lifetime of a candidacy request from a trigger file. It allows only a single round of
   * votes, so that a healthy primary is not challenged repeatedly.
   */
  private static final Duration SINGLE_ROUND = Duration.ofNanos(1);

  static Phase standby(Standby before, Event event, DecisionContext context) {
    Standby phase = update(before, event, context);
    return interrupt(phase, event, context).orElseGet(() -> next(phase, context));
  }

  private static Phase next(Standby before, DecisionContext context) {
    Standby phase =
        before.isCandidacyRequested(context.now()) ? before : before.withoutCandidacyRequest();
    return restartPostgres(phase, context).orElseGet(() -> watchPrimary(phase, context));
  }

  private static Phase watchPrimary(Standby phase, DecisionContext context) {
    ClusterState state = context.facts().clusterState().orElse(null);
    if (state == null) {
      return phase;
    }
    if (mayRollBack(phase, state, context)) {
      return RejoinPolicy.rollBack(context);
    }
    if (!isSuspected(state, phase, context)) {
      return follow(phase, state, context);
    }
    if (FailingLoginsPolicy.needsRestart(phase, state, context)) {
      return stopPostgres(phase, context);
    }
    return mayBeCandidate(phase, state, context)
        ? becomeCandidate(phase, state, context)
        : awaitSuccessor(phase, state, context);
  }

  /**
   * S3: whether the primary seems lost: gossip cannot reach it, its heartbeats are missing, or it
   * has resigned.
   */
  public static boolean isSuspected(
      ClusterState clusterState, Standby phase, DecisionContext context) {
    Facts facts = context.facts();
    return clusterState.primary().equals(context.me())
        || phase.isCandidacyRequested(context.now())
        || facts.hasResigned(clusterState.epoch())
        || facts.lost().contains(clusterState.primary())
        || context.now().isAfter(facts.witnesses().leaseEnd(context.rules().lease()));
  }

  /**
   * Whether this cluster state allows this standby to become a candidate (S4). After the election,
   * the check is repeated with the newest cluster state among the votes.
   *
   * <p>While the cluster is paused, only the primary named in the cluster state may be a candidate.
   * The exception is a standby that was explicitly asked to become a candidate, for example by
   * {@code regent resume}.
   */
  public static boolean mayBeCandidate(
      Standby phase, ClusterState clusterState, DecisionContext context) {
    boolean ready =
        phase.isRunning()
            || (phase.server() == ServerState.ABSENT && clusterState.systemId().isEmpty());
    boolean recorded =
        context.facts().isNamedIn(clusterState) || OldPrimary.hasSentAllWal(clusterState, context);
    boolean free = !clusterState.paused() || phase.isCandidacyRequested(context.now());
    boolean canServe = // S20
        !context.facts().health().fault().hasLostRows()
            && !FailingLoginsPolicy.preventsElection(clusterState, context);
    return ready && canServe && (PrimaryCopy.isHere(clusterState, context) || (recorded && free));
  }

  /** Requests votes as soon as no delay is left. */
  private static Phase becomeCandidate(Standby phase, ClusterState state, DecisionContext context) {
    boolean isDelayed = !ElectionDelayPolicy.delays(phase, state, context).isEmpty();
    Optional<Standby> fetching = SnapshotPolicy.fetch(phase, state, isDelayed, context);
    if (fetching.isPresent()) {
      return fetching.get();
    }
    if (!isDelayed) {
      return new Candidate(phase, VoteRound.begin(state, context));
    }
    boolean awaitsAnswers =
        !context.facts().snapshotCheck().passed() || SiteRestartPolicy.isWaiting(context);
    return awaitsAnswers
        ? inquire(phase, SnapshotPolicy.isFollowUpDue(phase, context), context)
        : phase;
  }

  /** A standby that cannot be elected keeps following, and asks who the new primary is. */
  private static Phase awaitSuccessor(Standby phase, ClusterState state, DecisionContext context) {
    if (phase.isCandidacyRequested(context.now())) {
      context.log(
          "not a candidate: this standby is not ready, or not in sync in cluster state %s",
          state.version());
    }
    return follow(inquire(phase.withoutCandidacyRequest(), false, context), state, context);
  }

  private static Phase follow(Standby phase, ClusterState state, DecisionContext context) {
    return state.primary().equals(context.me())
        ? phase
        : StreamingPolicy.follow(phase, state, context);
  }

  /**
   * Periodically asks the other members what they know, because this member's cluster state may be
   * outdated.
   */
  private static Standby inquire(Standby phase, boolean atOnce, DecisionContext context) {
    if (!atOnce && !phase.inquiredAt().isOlderThan(INQUIRY_INTERVAL, context.now())) {
      return phase;
    }
    context.ask(context.rules().others(), new Request.Inquire());
    return phase.withInquiredAt(context.now());
  }

  private static boolean mayRollBack(Standby phase, ClusterState state, DecisionContext context) {
    return RejoinPolicy.needsRollback(state, context)
        && phase.server() != ServerState.STOPPING
        && !phase.moving();
  }

  /** Starts a server that has exited, or kills one that hangs. Empty if neither is due. */
  private static Optional<Phase> restartPostgres(Standby phase, DecisionContext context) {
    Facts facts = context.facts();
    Moment now = context.now();
    boolean isDown =
        phase.server() == ServerState.FAILED
            || (phase.server() == ServerState.LEFT_STOPPED && !isLeftDown(phase, context));
    if (isDown
        && phase.since().isOlderThan(restartDelay(facts), now)
        && !facts.health().crashes().isRestartDelayed(now)) {
      context.emit(new Effect.Start());
      return Optional.of(phase.withServerState(ServerState.STARTING, now));
    }
    boolean hangs = facts.health().isFatalAfter(context.rules().timing().unresponsive());
    if (phase.isRunning() && hangs && !isPaused(phase, context)) {
      context.warn("PostgreSQL does not answer, restarting it: %s", facts.health().reason());
      context.emit(new Effect.AdmitReaders(false), new Effect.Kill());
      return Optional.of(phase.withServerState(ServerState.STOPPING, now));
    }
    return Optional.empty();
  }

  /** Handles another member's election, a planned stop or a repair. Empty if there is none. */
  private static Optional<Phase> interrupt(Standby phase, Event event, DecisionContext context) {
    if (event instanceof Event.DetachRequested asked) {
      return Optional.of(detachFor(phase, asked, context));
    }
    if (MembershipPolicy.isRemovalComplete(context)) {
      context.warn("this member was removed from the cluster: stopping");
    }
    if (isExiting(context) || phase.leaving().isPresent()) {
      return Optional.of(leave(phase, context));
    }
    return isNeeded(phase, event, context)
        ? Optional.empty()
        : ServerFaultPolicy.standby(phase, event, it -> leave(it, context), context);
  }

  /** Applies the event to the phase, and does what is due whatever the next phase is. */
  private static Standby update(Standby before, Event event, DecisionContext context) {
    Standby phase = record(before, event, context);
    FullDiskPolicy.askToLeaveInSyncSet(phase, event, context);
    FailingLoginsPolicy.compare(event, context);
    if (context.facts().health().fault().hasLostRows() && context.facts().data().readers()) {
      context.emit(new Effect.AdmitReaders(false)); // S20
    }
    if (phase.leaving().isPresent() && !isExiting(context) && isNeeded(phase, event, context)) {
      context.log(
          "the restart of PostgreSQL is cancelled, because this standby may have to take over");
      return phase.staying();
    }
    return phase;
  }

  private static Standby record(Standby before, Event event, DecisionContext context) {
    Moment now = context.now();
    return switch (event) {
      case Event.Started e -> before.withServerState(ServerState.RUNNING, now);
      case Event.Stopped e when before.server() == ServerState.STOPPING ->
          before.withServerState(ServerState.FAILED, now);
      case Event.Followed e -> before.moved(true, now);
      case Event.Failed(var operation, String reason) -> failed(before, operation, reason, context);
      case Event.Exited e when isLeftDown(before, context) ->
          context
              .warn(DemotionPolicy.LEFT_DOWN)
              .to(before.withServerState(ServerState.LEFT_STOPPED, now));
      case Event.Exited e -> {
        Crashes crashes = context.facts().health().crashes();
        long seconds = Math.max(1, crashes.delay().toSeconds());
        context.warn(
            "PostgreSQL exited; restarting in %d s, attempt %d", seconds, crashes.inARow());
        yield before.withServerState(ServerState.FAILED, now);
      }
      case Event.CandidacyRequested e when !isOver(e.epoch(), context) ->
          requested(before, context);
      case Event.PromotionRequested e when context.facts().paused() -> {
        context.log("promotion requested, but the cluster is paused: run regent resume first");
        yield before;
      }
      case Event.PromotionRequested e -> {
        context.log("promotion requested: asking the witnesses for their votes");
        ManualFailoverPolicy.permit(context);
        yield before.candidacyRequested(now, new CandidacyRequest(now.plus(SINGLE_ROUND), true));
      }
      case Event.Ticked due -> before;
      case Event.FromMembers other -> before;
      case Event.FromDatabase other -> before;
      case Event.FromOperator other -> before;
    };
  }

  private static boolean isExiting(DecisionContext context) {
    return context.facts().stopping() || MembershipPolicy.isRemovalComplete(context);
  }

  /** Whether the election for this epoch is over, because it or a later one has been recorded. */
  private static boolean isOver(Epoch epoch, DecisionContext context) {
    return context.facts().clusterState().filter(it -> !epoch.isAfter(it.epoch())).isPresent();
  }

  /** Whether this standby may have to take over, so that it must not restart now. */
  private static boolean isNeeded(Standby phase, Event event, DecisionContext context) {
    Optional<ClusterState> heard = context.facts().clusterState().filter(context::hears);
    return event instanceof Event.DetachRequested
        || heard.isEmpty()
        || isSuspected(heard.get(), phase, context);
  }

  private static Standby failed(
      Standby phase, Event.Operation operation, String reason, DecisionContext context) {
    if (operation == Event.Operation.START && context.facts().copy().isEmpty()) {
      context.warn(
          "PostgreSQL does not start, because %s",
          context.facts().damage().orElse("its data directory has disappeared"));
      return phase.withServerState(ServerState.ABSENT, context.now());
    }
    if (operation == Event.Operation.START) {
      context.warn(
          "PostgreSQL does not start, next attempt in %d s: %s",
          restartDelay(context.facts()).toSeconds(), reason);
      return phase.withServerState(ServerState.FAILED, context.now());
    }
    context.warn("%s failed: %s", operation.description(), reason);
    return operation == Event.Operation.FOLLOW ? phase.moved(false, context.now()) : phase;
  }

  /**
   * How long to wait before the next start of PostgreSQL. With a full disk a start usually fails,
   * but it is still tried occasionally, because starting PostgreSQL may free disk space.
   */
  private static Duration restartDelay(Facts facts) {
    return facts.data().shortage().isPresent()
        ? FULL_DISK_RETRY_DELAY
        : facts.data().rejoinAttempts().startDelay();
  }

  /**
   * Whether Regent leaves PostgreSQL alone because the cluster is paused. A request to become a
   * candidate overrides the pause.
   */
  private static boolean isPaused(Standby phase, DecisionContext context) {
    return context.facts().paused() && !phase.isCandidacyRequested(context.now());
  }

  /**
   * Whether PostgreSQL stays down because it exited unexpectedly during a pause. If Regent itself
   * stopped PostgreSQL, it restarts PostgreSQL even during a pause.
   */
  private static boolean isLeftDown(Standby phase, DecisionContext context) {
    return isPaused(phase, context) && context.facts().health().exitedUnexpectedly();
  }

  /**
   * Stops or restarts PostgreSQL as planned. The standby first leaves the in-sync set, so that no
   * commit waits for it.
   */
  static Phase leave(Standby phase, DecisionContext context) {
    Optional<ClusterState> waitedFor =
        context.facts().clusterState().filter(context.facts()::isNamedIn).filter(context::hears);
    if (!phase.isRunning() || waitedFor.isEmpty()) {
      return stopPostgres(phase, context);
    }
    if (phase.leaving().isEmpty()) {
      context.log(
          "about to stop: asking primary %s not to wait for this standby",
          waitedFor.get().primary());
      context.ask(Set.of(waitedFor.get().primary()), new Request.Leave());
      return phase.withLeaving(Optional.of(context.now()));
    }
    return phase.leaving().get().isOlderThan(leaveTimeout(waitedFor.get(), context), context.now())
        ? stopPostgres(phase, context)
        : phase;
  }

  /**
   * A standby whose vote the primary needs waits longer. If it stopped before a majority had
   * recorded that it has left the in-sync set, the primary would lose its lease.
   */
  private static Duration leaveTimeout(ClusterState state, DecisionContext context) {
    Set<MemberId> remaining = context.rules().others();
    remaining.removeAll(context.facts().lost());
    boolean isNeeded =
        context.facts().stopping()
            && !state.voters().hasMajority(remaining)
            && !context.rules().commits().strict();
    return isNeeded
        ? Durations.max(LEAVE_TIMEOUT, context.rules().timing().handover().dividedBy(2))
        : LEAVE_TIMEOUT;
  }

  /** Stops PostgreSQL, and starts it again unless the node is stopping. */
  private static Phase stopPostgres(Standby phase, DecisionContext context) {
    boolean mayRun =
        switch (phase.server()) {
          case ABSENT, FAILED, LEFT_STOPPED -> false;
          case STARTING, RUNNING, STOPPING -> true;
        };
    if (isExiting(context)) {
      return DemotionPolicy.stop(mayRun, context);
    }
    Standby staying = phase.staying();
    if (!phase.isRunning()) {
      // PostgreSQL is not running, so there is nothing to stop. The method next() starts it again.
      return next(staying, context);
    }
    boolean repairs = context.facts().health().fault().found().isPresent();
    return context
        .log("restarting PostgreSQL%s", repairs ? "" : ", at an operator's request")
        .emit(new Effect.AdmitReaders(false), new Effect.Stop())
        .to(staying.withServerState(ServerState.STOPPING, context.now()));
  }

  /** Becomes a candidate soon, because another member asked for it. */
  static Standby requested(Standby phase, DecisionContext context) {
    ManualFailoverPolicy.permit(context);
    Moment now = context.now();
    return phase.candidacyRequested(
        now, new CandidacyRequest(now.plus(context.rules().lease()), false));
  }

  static Phase detachFor(Standby phase, Event.DetachRequested asked, DecisionContext context) {
    Facts facts = context.facts();
    boolean stale =
        facts.witnesses().detached().isAfter(asked.epoch()) || isOver(asked.epoch(), context);
    // S5: the end of the WAL is not final while this standby is fetching WAL.
    boolean fetching = facts.snapshotCheck().busy();
    if (stale || fetching || !phase.isRunning() || facts.copy().isEmpty()) {
      WitnessKnowledge own = facts.witnesses();
      Answer refusal =
          new Answer.Refused(own.promise(), own.clusterState(), own.resignation(), Refusal.UNABLE);
      return context.emit(new Effect.Reply(asked.replyId(), refusal)).to(phase);
    }
    context.log(
        "%s was elected for epoch %s: disconnecting from the old primary",
        asked.from(), asked.epoch());
    context.emit(
        new Effect.BlockUpstream(facts.clusterState().map(ClusterState::primary)),
        new Effect.Detach(asked.epoch()));
    Standby base = phase.withoutUpstream(context.now());
    Moment until = context.now().plus(context.rules().detachTimeout());
    return new Detaching(base, asked.epoch(), asked.replyId(), Optional.empty(), false, until);
  }
}
