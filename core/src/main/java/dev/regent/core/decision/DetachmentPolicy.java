package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Delay;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Detaching;
import dev.regent.core.decision.state.Phase.Elected;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.status.WaitReason;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What follows an election: the in-sync standbys disconnect from the old primary, and the one with
 * the most WAL is promoted.
 */
final class DetachmentPolicy {
  /**
   * How much longer an elected member waits for its own detachment than for that of others. A new
   * election would only repeat the same reads and writes.
   */
  private static final Duration SLOW_DISK = Duration.ofSeconds(20);

  /** How much longer it waits for a standby that is verifying a large amount of unreplayed WAL. */
  private static final Duration LONGEST_VERIFICATION = Duration.ofMinutes(10);

  private DetachmentPolicy() {}

  static Phase elected(Elected phase, Event event, DecisionContext context) {
    return switch (event) {
      case Event.Detached own when own.epoch().equals(phase.epoch()) ->
          context
              .emit(new Effect.RecordDetachment(phase.epoch()))
              .to(phase.withOwn(Optional.of(own)));
      case Event.DetachmentRecorded(var epoch)
          when epoch.equals(phase.epoch()) && phase.own().isPresent() -> {
        Copy copy = context.facts().copy().orElseThrow();
        yield chooseAmongDetached(
            phase.withDetachedStandby(
                context.me(), new Answer.Detached(epoch, copy, phase.own().get().position())),
            context);
      }
      case Event.Answered(long round, MemberId from, Answer.Detached told)
          when round == phase.round() && told.epoch().equals(phase.epoch()) ->
          chooseAmongDetached(phase.withDetachedStandby(from, told), context);
      case Event.Answered(long round, MemberId from, Answer.Refused no)
          when round == phase.round() ->
          orGiveUp(phase.withRefused(true), context);
      // The verification of the unreplayed WAL continues where its deadline has interrupted it.
      case Event.Failed e
          when e.operation() == Event.Operation.DETACH && isVerifying(phase, context) ->
          context
              .log("disconnecting from the old primary continues: %s", e.reason())
              .emit(new Effect.Detach(phase.epoch()))
              .to(phase);
      case Event.Failed(Event.Operation operation, String reason)
          when operation == Event.Operation.DETACH -> {
        context.warn("disconnecting from the old primary failed: %s", reason);
        yield giveUp(phase, context);
      }

      case Event.DetachRequested later when later.epoch().isAfter(phase.epoch()) ->
          StandbyPolicy.detachFor(phase.base(), later, context);
      case Event.Ticked due -> orGiveUp(phase, context);
      case Event.FromMembers other -> orGiveUp(phase, context);
      case Event.FromDatabase other -> orGiveUp(phase, context);
      case Event.FromOperator other -> orGiveUp(phase, context);
    };
  }

  private static Phase orGiveUp(Elected phase, DecisionContext context) {
    boolean hasDetached = phase.detachedStandbys().containsKey(context.me());
    Optional<ClusterState> successor =
        context.facts().clusterState().filter(it -> it.epoch().isAfter(phase.epoch()));
    if (hasDetached && successor.isPresent()) {
      // The commits of the new primary may be waiting for this standby.
      context.log(
          "not promoted: %s was elected for epoch %s",
          successor.get().primary(), successor.get().epoch());
      return ElectionPolicy.yieldTo(successor.get().primary(), phase.base(), context);
    }
    if (context.now().isBefore(hasDetached ? phase.until() : phase.until().plus(SLOW_DISK))
        || isVerifying(phase, context)) {
      return phase;
    }
    context.warn(
        "not promoted: %d in-sync standbys reported how much WAL they have, but %d are needed",
        phase.detachedStandbys().size(), phase.newestClusterState().inSync().votersNeeded());
    return giveUp(phase, context);
  }

  private static Phase giveUp(Elected phase, DecisionContext context) {
    Delay delay = ElectionDelayPolicy.forDetachment(phase, context);
    return ElectionPolicy.backOff(phase.base(), context.rules().lease(), delay, context);
  }

  /**
   * Whether the missing WAL positions are still being determined, so that another election would
   * only start that work again. This member is working if its replay advances. Another standby is
   * working if it is reachable and has not refused.
   */
  private static boolean isVerifying(Elected phase, DecisionContext context) {
    Facts facts = context.facts();
    if (facts.witnesses().promise().isAfter(phase.epoch())
        || phase.until().isOlderThan(LONGEST_VERIFICATION, context.now())) {
      return false;
    }
    if (phase.own().isEmpty()) {
      return facts.data().backlog().filter(it -> it.isReplaying(context.now())).isPresent();
    }
    List<MemberId> awaited = phase.awaited();
    return !phase.refused()
        && !awaited.isEmpty()
        && !awaited.contains(context.me())
        && awaited.stream().noneMatch(facts.lost()::contains);
  }

  /**
   * Chooses the member to promote once enough in-sync standbys have detached (S4). If the in-sync
   * set has n standbys and each commit needs k confirmations, at least n-k+1 of them must report
   * their WAL position. The standby with the most WAL wins.
   */
  private static Phase chooseAmongDetached(Elected phase, DecisionContext context) {
    InSyncSet set = phase.newestClusterState().inSync();
    Map<MemberId, Answer.Detached> reports = new HashMap<>(phase.detachedStandbys());
    reports.entrySet().removeIf(it -> !it.getValue().copy().member().equals(it.getKey()));
    reports.values().removeIf(it -> !set.contains(it.copy()));
    Answer.Detached own = reports.get(context.me());
    if (reports.size() < set.votersNeeded() || own == null) {
      return phase;
    }
    Collection<Answer.Detached> counted = reports.values();
    Position mine = own.position();
    Answer.Detached winner =
        CandidatePriorityPolicy.winner(counted, phase.base(), phase.newestClusterState(), context);
    MemberId best = winner.copy().member();
    if (!best.equals(context.me())) {
      boolean more = winner.position().isAfter(mine);
      context.log(
          "not promoted: %s %s, and is asked to take over",
          best, more ? "has more WAL" : "has as much WAL and a higher priority");
      context.ask(Set.of(best), new Request.BecomeCandidate(phase.epoch()));
      return ElectionPolicy.yieldTo(best, phase.base(), context);
    }
    // S14: the old primary may return with the WAL up to the final position of its resignation.
    ClusterState bound = phase.newestClusterState();
    Optional<Position> end =
        context.facts().finalPosition(bound.epoch()).filter(it -> it.isAfter(mine));
    Moment since = context.facts().witnesses().resignedAt();
    Moment until = since.plus(context.rules().timing().finalWalTimeout());
    if (end.isPresent() && context.now().isBefore(until)) {
      MemberId old = bound.primary();
      context.warn(
          "not promoted: old primary %s stopped at %s, this standby has WAL up to %s only; waiting for %1$s",
          old, end.get(), mine);
      String subject = old + " to return, because it stopped with more WAL";
      Delay delay = Delay.of(WaitReason.MISSING_WAL, old, subject, since).endingAt(until);
      return ElectionPolicy.backOff(
          phase.base(), Durations.fraction(context.rules().lease(), 1, 4), delay, context);
    }
    // S4: a subscription commits as soon as PostgreSQL is promoted. Unless that commit is known to
    // wait for them, no standbys can be in sync.
    boolean isCovered =
        phase.own().orElseThrow().commitsWait() || !context.facts().data().mayStartWorkers(mine);
    List<Copy> equals =
        counted.stream()
            .filter(told -> !told.copy().member().equals(context.me()))
            .filter(told -> isCovered && told.position().equals(mine))
            .map(Answer.Detached::copy)
            .sorted()
            .toList();
    InSyncSet standbys = InSyncSet.of(equals, Math.min(set.acks(), equals.size()));
    return PromotionPolicy.begin(
        Predecessor.succeed(bound, phase.epoch(), standbys, mine, context), context);
  }

  static Phase detaching(Detaching phase, Event event, DecisionContext context) {
    return switch (event) {
      case Event.Detached own when own.epoch().equals(phase.epoch()) ->
          context
              .emit(new Effect.RecordDetachment(phase.epoch()))
              .to(phase.withPosition(Optional.of(own.position())));
      case Event.DetachmentRecorded(var epoch)
          when epoch.equals(phase.epoch()) && phase.position().isPresent() -> {
        Copy copy = context.facts().copy().orElseThrow();
        Answer answer = new Answer.Detached(epoch, copy, phase.position().get());
        context.emit(new Effect.Reply(phase.replyId(), answer));
        yield phase.requested()
            ? released(phase, context)
            : phase.base().withCandidateAt(context.now().plus(context.rules().lease()));
      }
      case Event.CandidacyRequested asked when !phase.epoch().isAfter(asked.epoch()) ->
          phase.withRequested(true);
      case Event.Failed(Event.Operation operation, String reason)
          when operation == Event.Operation.DETACH -> {
        context.warn("disconnecting from the old primary failed: %s", reason);
        yield released(phase, context);
      }
      case Event.DetachRequested later when later.epoch().isAfter(phase.epoch()) ->
          StandbyPolicy.detachFor(phase.base(), later, context);
      case Event.DetachRequested again when again.epoch().equals(phase.epoch()) ->
          phase.withReplyId(again.replyId());

      case Event.Ticked due -> orGiveUp(phase, context);
      case Event.FromMembers other -> orGiveUp(phase, context);
      case Event.FromDatabase other -> orGiveUp(phase, context);
      case Event.FromOperator other -> orGiveUp(phase, context);
    };
  }

  private static Phase orGiveUp(Detaching phase, DecisionContext context) {
    return context.now().isBefore(phase.until()) ? phase : released(phase, context);
  }

  /** Becomes a standby again, or a candidate if another member asked for that meanwhile. */
  private static Standby released(Detaching phase, DecisionContext context) {
    return phase.requested() ? StandbyPolicy.requested(phase.base(), context) : phase.base();
  }
}
