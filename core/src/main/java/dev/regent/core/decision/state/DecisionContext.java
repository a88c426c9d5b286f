package dev.regent.core.decision.state;

import dev.regent.core.values.BegunPromotion;
import dev.regent.core.values.Retention;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.TimelineNumbers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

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
   * Admits read-only clients, and notes in the facts that such clients may be connected from now on
   * (S9). They can connect as soon as the fence has been told to admit them, before it reports
   * back.
   */
  public DecisionContext admitReaders() {
    facts = facts.withData(facts.data().withReaders(true));
    return emit(new Effect.AdmitReaders(true));
  }

  /**
   * Sets {@code synchronous_standby_names} on this standby to the list that it would need as
   * primary, and remembers that list.
   */
  public void setSyncStandbysAhead(InSyncSet list) {
    facts = facts.withData(facts.data().withSyncStandbysAhead(Optional.of(list)));
    emit(new Effect.SetSyncStandbys(list));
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

  /** Requests a rewind. The data directory counts as missing until the rewind is complete. */
  public DecisionContext rewind(MemberId primary, Retention retention) {
    // The directory may be gone at any time after its replacement has been requested.
    facts = facts.withData(facts.data().of(Event.Directory.ABSENT));
    facts = facts.withRejoinAttempts(facts.data().rejoinAttempts().rewinding());
    return emit(new Effect.BlockUpstream(Optional.empty()), new Effect.Rewind(primary, retention));
  }

  /** Stops PostgreSQL for a restart that may repair replication. */
  public DecisionContext restart(String reason) {
    warn("%s", reason);
    facts = facts.withRejoinAttempts(facts.data().rejoinAttempts().withRestarted(true));
    return emit(new Effect.AdmitReaders(false), new Effect.Kill());
  }

  public DecisionContext copy(MemberId source, boolean ofPrimary, Retention retention) {
    facts = facts.withRejoinAttempts(facts.data().rejoinAttempts().cloning(ofPrimary));
    return emit(new Effect.BlockUpstream(Optional.empty()), new Effect.Clone(source, retention));
  }

  /** Forgets failed attempts, so that the next one is not delayed. */
  public void forgetRejoinAttempts() {
    facts = facts.withRejoinAttempts(facts.data().rejoinAttempts().reset());
  }

  /** Stores, for the status, how many bytes of WAL are lost when the data directory is replaced. */
  public void recordDiscardedWal(long bytes) {
    facts = facts.withRejoinAttempts(facts.data().rejoinAttempts().withDiscardedBytes(bytes));
  }

  /**
   * Stores, for the status, why the data directory is kept although it cannot follow the primary
   * (S16). An empty reason clears the previous one.
   */
  public void recordKeptData(Optional<String> reason) {
    facts = facts.withRejoinAttempts(facts.data().rejoinAttempts().withKept(reason));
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

  /** Tells the operator that the command is being carried out. */
  public DecisionContext accept(long replyId, String sentence) {
    return emit(new Effect.Reply(replyId, new Answer.Accepted(sentence)));
  }

  /**
   * Tells the operator that the command was rejected.
   *
   * @param passing whether the reason is temporary, so that the command may be retried
   */
  public DecisionContext decline(long replyId, String reason, boolean passing) {
    return emit(new Effect.Reply(replyId, new Answer.Declined(reason, passing)));
  }

  public DecisionContext declineWhilePaused(long replyId) {
    return decline(replyId, "the cluster is paused: run regent resume first", false);
  }

  /** Returns its argument, so that a policy can end a chain of effects with the next phase. */
  public <P> P to(P phase) {
    return phase;
  }
}
