package dev.regent.core.decision;

import dev.regent.core.decision.primary.SuccessorPolicy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.DemotionReason;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.HandingOver.Expected;
import dev.regent.core.decision.state.Phase.HandoverStep;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Poolers;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A planned change of primary, caused by a switchover or by stopping the primary's node. It loses
 * no commit, regardless of {@code synchronous_commit} (S14).
 */
final class HandoverPolicy {
  private HandoverPolicy() {}

  private static final int RESIGNATION_LEASES = 2;

  /**
   * A stopping node waits for the successor's replication slots for at most the handover timeout
   * divided by this number.
   */
  private static final int STOP_SHARE = 4;

  /** How long poolers have to let their clients' transactions end. */
  private static final Duration POOLER_DRAIN_TIMEOUT = Duration.ofSeconds(1);

  /** Hands over to the best standby, if there is one, before the node stops. */
  static Phase begin(Primary phase, DecisionContext context) {
    boolean paused = phase.committed().paused();
    Optional<MemberId> target = SuccessorPolicy.successor(phase, context);
    String alone =
        paused ? "the cluster is paused, so no standby takes over" : "no standby can take over";
    context.log("asked to stop: %s", target.map(to -> "handing over to " + to).orElse(alone));
    return begin(phase, target, Duration.ZERO, context);
  }

  /** Hands over to the target. This member then continues as its standby. */
  static Phase switchOver(Primary phase, MemberId target, DecisionContext context) {
    return switchOver(phase, target, Duration.ZERO, context);
  }

  /** Waits up to this long for long transactions, and is cancelled if they do not end. */
  static Phase switchOver(Primary phase, MemberId target, Duration wait, DecisionContext context) {
    context.log("switchover requested: handing over to %s", target);
    return begin(phase, Optional.of(target), wait, context);
  }

  static Phase begin(
      Primary phase, Optional<MemberId> target, Duration wait, DecisionContext context) {
    if (target.filter(context.rules()::isRemote).isPresent()) {
      // The check of the slots connects to the target, which may be the old primary. Its block (S5)
      // otherwise ends only when a standby joins the in-sync set, as no remote standby does.
      context.emit(new Effect.BlockUpstream(Optional.empty()));
    }
    return context
        .emit(new Effect.Checkpoint(target, waitLimit(context), wait))
        .to(HandingOver.begin(phase, target));
  }

  /** How long to wait for the successor's replication slots. */
  static Duration waitLimit(DecisionContext context) {
    int share = context.facts().stopping() ? STOP_SHARE : 1;
    return context.rules().timing().handover().dividedBy(share);
  }

  static Phase handingOver(HandingOver before, Event event, DecisionContext context) {
    ClusterState own = before.clusterState();
    boolean succeeded = context.facts().hasSuccessor(own);
    if (before.step() == HandoverStep.CHECKPOINTING) {
      return succeeded
          ? DemotionPolicy.demote(DemotionReason.REPLACED, own, context)
          : checkpointing(before, event, context);
    }

    HandingOver phase =
        event instanceof Event.Stopped ? before.withServer(Expected.NOTHING) : before;
    if (phase.step() != HandoverStep.STOPPING && phase.isOverdue(context.now())) {
      return leave(phase, "no member took over in time", context);
    }
    if (succeeded && phase.step() == HandoverStep.RESIGNING_ALONE) {
      // The election of another primary has ended this epoch already.
      return leave(phase, "another primary was elected", context);
    }
    if (event instanceof Event.LeaveRequested(MemberId leaving)
        && phase.target().equals(Optional.of(leaving))) {
      context.log("%s is about to stop too", leaving);
      return phase.withTarget(Optional.empty());
    }
    if (phase.step() == HandoverStep.STOPPING) {
      return stopping(before, event, context);
    }
    if (phase.step() == HandoverStep.RESIGNING_ALONE) {
      if (!isRecorded(phase, event)) {
        return phase;
      }
      Resignation resignation = context.facts().witnesses().resignation().orElseThrow();
      long round = context.ask(context.rules().others(), new Request.Resign(resignation));
      return phase.notified(context.me()).at(HandoverStep.RESIGNING, round);
    }
    HandingOver next =
        isRecorded(phase, event) && event instanceof Event.Answered(long r, MemberId from, var a)
            ? phase.notified(from)
            : phase;
    boolean isDone = mayLeave(next, succeeded, context) && !isVoteAwaited(next, event, context);
    return isDone || isPointless(next, context)
        ? leave(next, succeeded ? "handed over" : "resigned as primary", context)
        : next;
  }

  /**
   * Whether this member can end the handover, and then stop or restart as a standby. A node that is
   * stopping waits until a successor has been elected. A member that restarts needs only a majority
   * to know of its resignation.
   *
   * <p>Both also wait until half a lease after the resignation, because stopping or restarting uses
   * CPU time that the successor may need. In strict mode a member that restarts skips this delay,
   * because the new primary blocks clients until it has a standby.
   */
  private static boolean mayLeave(HandingOver phase, boolean succeeded, DecisionContext context) {
    boolean told = phase.clusterState().voters().hasMajority(phase.notified());
    boolean returns = !context.facts().stopping();
    Moment resignedAt = context.facts().witnesses().resignedAt();
    boolean waited =
        resignedAt.isOlderThan(Durations.fraction(context.rules().lease(), 1, 2), context.now());
    return (succeeded || (told && returns))
        && ((returns && context.rules().commits().strict()) || waited);
  }

  /**
   * Whether a stopping node stays because its successor needs its vote and accepts no clients yet.
   * It asks for the successor's status at each of its heartbeats. In strict mode a successor may
   * never accept clients, so its promotion is enough.
   */
  private static boolean isVoteAwaited(HandingOver phase, Event event, DecisionContext context) {
    Set<MemberId> remaining = new HashSet<>(phase.notified());
    ClusterState newest = context.facts().clusterState().orElseThrow();
    remaining.add(newest.primary());
    remaining.remove(context.me());
    remaining.removeAll(context.facts().lost());
    if (!context.facts().stopping() || newest.voters().hasMajority(remaining)) {
      return false;
    }
    boolean strict = context.rules().commits().strict();
    return context
        .pollStatus(event instanceof Event.HeartbeatHeard, Set.of(newest.primary()), event)
        .filter(it -> it.fence().open() || (strict && it.phaseCode() == PhaseCode.BLOCKING_CLIENTS))
        .isEmpty();
  }

  /**
   * Keeps serving as primary until the checkpoints are complete, which may take minutes. A
   * switchover waits as long as necessary; a node that is stopping waits only until its deadline.
   */
  private static Phase checkpointing(HandingOver before, Event event, DecisionContext context) {
    if (event instanceof Event.Exited) { // Backends can outlive the postmaster for a moment.
      context.warn("PostgreSQL exited before the handover: blocking client connections");
      return context
          .emit(new Effect.BlockClientAccess(), new Effect.StopHeartbeats(), new Effect.Kill())
          .to(stopped(before, context));
    }
    Primary now = ServingPolicy.keepServing(before.before(), event, context);
    HandingOver phase = before.withBefore(now);
    if (event instanceof Event.Checkpointed(Optional<String> hindrance)) {
      // A problem normally cancels a switchover. If the disk is full and commits are synchronous,
      // the handover continues anyway, because the standby has every acknowledged commit even if
      // the shutdown fails.
      boolean asynchronous = context.rules().commits().asynchronous();
      boolean full = context.facts().data().shortage().isPresent() && !asynchronous;
      boolean urgent = full || context.facts().health().fault().overridesHindrance(asynchronous);
      if (hindrance.isPresent() && !context.facts().stopping() && !urgent) {
        return cancelSwitchover(phase, hindrance.get(), context);
      }
      hindrance.ifPresent(reason -> context.warn("handing over despite a problem: %s", reason));
      phase = phase.withServer(Expected.NOTHING);
    }
    if (context.facts().isLate(timeout(context), context.now())) {
      context.warn("checkpoint not complete in time: stopping PostgreSQL now");
      return demote(phase, context);
    }
    if (context.facts().stopping()) {
      return demoteIfReady(phase, context);
    }
    if (phase.server() == Expected.DRAIN) {
      return phase;
    }
    // If DrainConsumers has just finished and the successor is ready, shut down now, while writers
    // are still blocked. Otherwise writers are admitted again within seconds, and DrainConsumers
    // must run again before the shutdown.
    return before.server() == Expected.DRAIN && isReady(phase, context)
        ? demote(phase, context)
        : demoteUnlessHindered(phase, context);
  }

  private static Duration timeout(DecisionContext context) {
    return context.rules().timing().handover().dividedBy(2);
  }

  private static boolean isReady(HandingOver phase, DecisionContext context) {
    return SuccessorPolicy.isSettled(phase.before(), context)
        && SuccessorPolicy.hindrance(phase.target().orElseThrow(), phase.before(), context)
            .isEmpty();
  }

  /**
   * Shuts PostgreSQL down. Before an upgrade, it first waits until the logical replication
   * consumers have confirmed the last change.
   */
  private static Phase drainOrDemote(HandingOver phase, DecisionContext context) {
    return phase.upgrade().isEmpty() || phase.isRestore() || context.facts().stopping()
        ? demote(phase, context)
        : context.emit(new Effect.DrainConsumers()).to(phase.withServer(Expected.DRAIN));
  }

  private static Phase demoteIfReady(HandingOver phase, DecisionContext context) {
    Primary primary = phase.before();
    return phase.server() == Expected.NOTHING && SuccessorPolicy.isSettled(primary, context)
        ? demoteOncePoolersPause(phase, context)
        : phase.withPoolersAskedAt(Optional.empty());
  }

  /**
   * Gives poolers a moment to finish open transactions and to queue new ones, so that no
   * transaction fails. All other clients are served meanwhile.
   */
  private static Phase demoteOncePoolersPause(HandingOver phase, DecisionContext context) {
    Poolers poolers = context.facts().poolers();
    if (!phase.asksPoolersToPause() && poolers.arePresent(context.now())) {
      return phase.withPoolersAskedAt(Optional.of(context.now()));
    }
    Moment asked = phase.poolersAskedAt().orElse(context.now());
    if (poolers.havePausedSince(asked, context.now())) {
      return drainOrDemote(phase, context);
    }
    if (!asked.isOlderThan(POOLER_DRAIN_TIMEOUT, context.now())) {
      return phase;
    }
    context.warn("a pooler did not drain within 1 s; its open transactions will be aborted");
    return drainOrDemote(phase, context);
  }

  /**
   * Cancels the switchover if an obstacle has lasted too long. Brief obstacles are normal: a busy
   * standby lags now and then, and a busy primary may fail a probe.
   */
  private static Phase demoteUnlessHindered(HandingOver phase, DecisionContext context) {
    Optional<String> hindrance =
        phase
            .target()
            .flatMap(target -> SuccessorPolicy.hindrance(target, phase.before(), context));
    if (hindrance.isEmpty()) {
      return demoteIfReady(phase.withoutDeadline(), context);
    }
    if (phase.until().isEmpty()) {
      return phase.withPoolersAskedAt(Optional.empty()).until(context.now().plus(timeout(context)));
    }
    return phase.isOverdue(context.now())
        ? cancelSwitchover(phase, hindrance.get(), context)
        : phase;
  }

  private static Phase cancelSwitchover(HandingOver phase, String reason, DecisionContext context) {
    context.warn(
        "%s cancelled: %s",
        phase.isRestore() ? "restore" : phase.upgrade().isPresent() ? "upgrade" : "switchover",
        reason);
    return phase.before();
  }

  private static Phase demote(HandingOver phase, DecisionContext context) {
    Primary primary = phase.before();
    Optional<Copy> successor =
        (context.facts().stopping() ? SuccessorPolicy.successor(primary, context) : phase.target())
            .flatMap(member -> SuccessorPolicy.copyOf(member, primary, context));
    boolean upgrades = phase.upgrade().isPresent();
    Optional<Copy> nextPrimary = successor.filter(to -> !upgrades);
    context.log(
        "blocking client connections: %s",
        nextPrimary.map(to -> "handing over to " + to.member()).orElse("stopping PostgreSQL"));
    Effect end = nextPrimary.<Effect>map(Effect.Demote::new).orElseGet(Effect.Stop::new);
    context.emit(new Effect.BlockClientAccess(), end);
    HandingOver next = stopped(phase.withTarget(successor.map(Copy::member)), context);
    boolean early =
        primary.update().isEmpty() && !upgrades && !context.rules().commits().asynchronous();
    return successor
        .filter(to -> early && primary.committed().inSync().copies().equals(List.of(to)))
        .map(to -> resignAhead(next, to, context))
        .orElse(next);
  }

  /**
   * Sends an early resignation while PostgreSQL is still shutting down, so that the successor can
   * collect its votes during the shutdown. The caller does not use this method with asynchronous
   * commits. The successor might never learn where the old primary's WAL ended, and could then take
   * over without some acknowledged commits.
   */
  private static HandingOver resignAhead(
      HandingOver phase, Copy successor, DecisionContext context) {
    Resignation ahead =
        Resignation.ahead(phase.clusterState().epoch(), context.me(), successor.member());
    return phase.at(
        HandoverStep.STOPPING, context.ask(Set.of(context.me()), new Request.Resign(ahead)));
  }

  static HandingOver stopped(HandingOver phase, DecisionContext context) {
    return phase
        .at(HandoverStep.STOPPING, 0)
        .withServer(Expected.EXIT)
        .until(DemotionPolicy.deadline(context));
  }

  private static Phase stopping(HandingOver phase, Event event, DecisionContext context) {
    Optional<Resignation> ahead = context.facts().resignation(phase.clusterState().epoch());
    if (isRecorded(phase, event) && ahead.isPresent()) {
      context.emit(new Effect.StopHeartbeats());
      context.ask(context.rules().others(), new Request.Resign(ahead.get()));
      return phase;
    }
    if (event instanceof Event.ShutDown(Position end)) {
      return resign(phase, Optional.of(end), true, context);
    }
    if (event instanceof Event.Stopped(Optional<Position> end)) {
      return resign(phase.withServer(Expected.NOTHING), end, true, context);
    }
    if (phase.isOverdue(context.now())) {
      // The handover cannot finish until PostgreSQL has shut down or exited, and a hung server may
      // never do so (S3, S14).
      context.warn("PostgreSQL did not shut down in time: killing it");
      return context
          .emit(new Effect.StopHeartbeats(), new Effect.Kill())
          .to(phase.withoutDeadline());
    }
    return phase;
  }

  /**
   * Ends the handover: the node stops if it was asked to, otherwise it restarts PostgreSQL as a
   * standby.
   */
  private static Phase leave(HandingOver phase, String how, DecisionContext context) {
    if (context.facts().stopping()) {
      // PostgreSQL may still be archiving WAL, and the node's exit would interrupt that.
      boolean archives = phase.server() == Expected.EXIT;
      return archives ? phase : context.emit(new Effect.Exit(0, how)).to(phase);
    }
    // The delay lets the target become a candidate first.
    Moment candidateAt = context.now().plus(context.rules().lease());
    return context
        .log("%s: restarting PostgreSQL as a standby", how)
        .emit(new Effect.Start())
        .to(Standby.begin(ServerState.STARTING, context.now(), candidateAt));
  }

  /** Stops PostgreSQL without a successor, then resigns. */
  static Phase stop(Primary phase, DecisionContext context) {
    return context
        .emit(new Effect.BlockClientAccess(), new Effect.Stop())
        .to(stopped(HandingOver.begin(phase, Optional.empty()), context));
  }

  /**
   * Whether it is pointless to keep waiting for a new primary. That is the case if there is no
   * successor, and either a majority or every reachable member knows of the resignation.
   *
   * <p>An unreachable successor counts as gone only two leases after the resignation. The reason is
   * that gossip may still report a restarted standby as unreachable when that standby is already in
   * sync.
   */
  private static boolean isPointless(HandingOver phase, DecisionContext context) {
    Set<MemberId> lost = context.facts().lost();
    Moment resignedAt = context.facts().witnesses().resignedAt();
    boolean overdue = resignedAt.isOlderThan(resignationTimeout(context), context.now());
    boolean targetIsGone = phase.target().map(it -> overdue && lost.contains(it)).orElse(true);
    Set<MemberId> uninformed = new HashSet<>(context.rules().others());
    uninformed.removeAll(phase.notified());
    uninformed.removeAll(lost);
    uninformed.removeIf(context.rules()::isRemote);
    boolean told = phase.clusterState().voters().hasMajority(phase.notified());
    return targetIsGone && (told || uninformed.isEmpty());
  }

  /**
   * Resigns, and reports the end of the WAL if it is known. For the rest of this epoch, this member
   * sends no heartbeats, proposes no cluster state and serves no clients.
   *
   * <p>This member's own witness writes the resignation to disk before the other members are told.
   * If {@code resignAhead} has already sent an early resignation, all members are told at once.
   *
   * @param afterShutdown whether the resignation ends a switchover or a planned stop
   */
  static Phase resign(
      HandingOver phase, Optional<Position> known, boolean afterShutdown, DecisionContext context) {
    boolean ahead = context.facts().hasResigned(phase.clusterState().epoch());
    Optional<Position> end = known.filter(it -> !ahead || !OldPrimary.mayBeGivenUp(context));
    Resignation resignation =
        new Resignation(
            phase.clusterState().epoch(),
            context.me(),
            end,
            end.isPresent() ? phase.target() : Optional.empty(),
            afterShutdown && end.isEmpty());
    context.log("%s", resignation);
    context.emit(new Effect.StopHeartbeats());
    Set<MemberId> first = ahead ? context.rules().members() : Set.of(context.me());
    long round = context.ask(first, new Request.Resign(resignation));
    return phase
        .at(ahead ? HandoverStep.RESIGNING : HandoverStep.RESIGNING_ALONE, round)
        .until(resignationDeadline(phase, context));
  }

  /**
   * The deadline for sending the resignation to the other members. The deadline is short if the
   * node is stopping and no standby is in sync: no other member can be elected then (S4), and the
   * others may have stopped as well.
   */
  private static Moment resignationDeadline(HandingOver phase, DecisionContext context) {
    boolean pointless = context.facts().stopping() && phase.clusterState().inSync().isEmpty();
    Moment earliest = context.now().plus(resignationTimeout(context));
    return pointless ? earliest : Moment.later(phase.until().orElse(earliest), earliest);
  }

  private static Duration resignationTimeout(DecisionContext context) {
    return Durations.times(RESIGNATION_LEASES, context.rules().lease());
  }

  private static boolean isRecorded(HandingOver phase, Event event) {
    return event instanceof Event.Answered(long round, var from, Answer.ResignationRecorded done)
        && round == phase.round()
        && done.epoch().equals(phase.clusterState().epoch());
  }
}
