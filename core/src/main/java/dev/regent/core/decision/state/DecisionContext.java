package dev.regent.core.decision.state;

import dev.regent.core.values.BegunPromotion;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.TimelineNumbers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Collects the effects of one decision, and holds the facts and the time that it depends on. */
public final class DecisionContext {
  private final Rules rules;
  private final Moment now;
  private final List<Effect> effects = new ArrayList<>();
  private Facts facts;

  public DecisionContext(Rules rules, Facts facts, Moment now) {
    this.rules = rules;
    this.facts = facts;
    this.now = now;
  }

  public Rules rules() {
    return rules;
  }

  public Facts facts() {
    return facts;
  }

  public Moment now() {
    return now;
  }

  public List<Effect> effects() {
    return effects;
  }

  public MemberId me() {
    return rules.me();
  }

  /** Whether this state's primary has sent a heartbeat within the last lease period. */
  public boolean hears(ClusterState state) {
    return facts.witnesses().hears(state, now);
  }

  /** Sends a request to these members; answers to earlier requests no longer count. */
  public long ask(Set<MemberId> members, Request request) {
    facts = facts.withRound(facts.round() + 1);
    effects.add(new Effect.Ask(facts.round(), Set.copyOf(members), request));
    return facts.round();
  }

  public DecisionContext emit(Effect... more) {
    effects.addAll(List.of(more));
    return this;
  }

  /**
   * Requests the promotion of PostgreSQL. The facts note the promotion at once, because it may
   * succeed even if its result is never reported.
   */
  public DecisionContext promote(ClusterState elected) {
    // Another site may have been promoted by force too, so its timelines are skipped.
    int taken = elected.isForcedPromotionPending() ? facts.snapshotCheck().newestTimeline() : 0;
    int timeline =
        TimelineNumbers.next(elected, Math.max(taken, facts.data().position().timeline()));
    facts = facts.withData(facts.data().promoting(new BegunPromotion(elected.epoch(), timeline)));
    return emit(new Effect.Promote(elected.epoch(), timeline));
  }

  /**
   * Asks these members for their status if that is due, and returns it if the event is an answer.
   */
  public Optional<MemberStatus> pollStatus(boolean due, Set<MemberId> members, Event event) {
    if (due && !members.isEmpty()) {
      ask(members, new Request.ReportStatus());
    }
    return event instanceof Event.Answered(long r, MemberId from, Answer.StatusReported told)
            && members.contains(from)
        ? Optional.of(told.status())
        : Optional.empty();
  }

  public void recordData(Facts.Data next) {
    facts = facts.withData(next);
  }

  public void recordRejoinAttempts(UnaryOperator<RejoinAttempts> change) {
    facts = facts.withRejoinAttempts(change.apply(facts.data().rejoinAttempts()));
  }

  public void recordSnapshotCheck(SnapshotCheck next) {
    if (!next.equals(facts.snapshotCheck())) {
      facts = facts.withSnapshotCheck(next);
    }
  }

  public void recordForcedPromotion(ForcedPromotion next) {
    facts = facts.withForced(Optional.of(next));
  }

  public void recordFault(ServerFault fault) {
    facts = facts.withHealth(facts.health().withFault(fault));
  }

  public void recordElections(Elections next) {
    facts = facts.withElections(next);
  }

  public void recordFailover(FailoverMode next) {
    facts = facts.withFailover(next);
  }

  /** Whether failover is manual, and no command allows this member to replace the primary. */
  public boolean needsFailoverCommand() {
    return facts
        .clusterState()
        .filter(it -> facts.failover().needsCommand(it, me(), now))
        .isPresent();
  }

  public void recordSiteCheck(SiteCheck next) {
    facts = facts.withSiteCheck(next);
  }

  public DecisionContext log(String sentence, Object... values) {
    return emit(new Effect.Log(false, sentence.formatted(values)));
  }

  /** Logs a warning for the operator. */
  public DecisionContext warn(String sentence, Object... values) {
    return emit(new Effect.Log(true, sentence.formatted(values)));
  }

  /** Returns its argument, so that a policy can end a chain of effects with the next phase. */
  public <P> P to(P phase) {
    return phase;
  }
}
