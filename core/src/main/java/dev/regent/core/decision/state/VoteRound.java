package dev.regent.core.decision.state;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Voters;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the votes for one epoch, for a standby that wants to become primary or a primary that
 * needs re-election. Every stage sends a new request. This member's own witness has to promise the
 * epoch before the others are asked for their votes (S2).
 *
 * @param refusals the witnesses that refused in this stage, and why
 * @param askedAt when the request of this stage was last sent
 * @param until when this stage times out
 */
@RecordBuilder
public record VoteRound(
    Stage stage,
    Epoch epoch,
    long round,
    Map<MemberId, Answer.VoteGranted> granted,
    Map<MemberId, Refusal> refusals,
    Moment askedAt,
    Moment until)
    implements VoteRoundBuilder.With {

  public enum Stage {
    /**
     * The pre-vote: the witnesses say whether they would vote in this epoch, but promise nothing.
     */
    PRE_VOTE,
    /** The pre-vote succeeded, but the round ends because failover is manual. */
    WITHHELD,
    /** This member's own witness is asked to promise the epoch. */
    PROMISING,
    /** The other witnesses are asked for their votes. */
    COLLECTING,
    /** A majority of the voters has voted for this member. */
    ELECTED
  }

  /** How long one stage may take. Votes take milliseconds if a majority is reachable. */
  private static final Duration STAGE_TIMEOUT = Duration.ofMillis(400);

  /**
   * How long a candidate waits for answers if no witness has refused. A shared arbiter answers late
   * when many clusters ask at once, and starting a new round would discard the late answer.
   */
  private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration MAX_STAGE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The delay before a witness that refused is asked again. The delay is short, because the witness
   * will vote as soon as the old primary's lease expires.
   */
  private static final Duration RETRY_DELAY = Duration.ofMillis(25);

  public VoteRound {
    granted = Map.copyOf(granted);
    refusals = Map.copyOf(refusals);
  }

  /**
   * Starts a round with the pre-vote. Just after a resignation the pre-vote is skipped, because
   * there is no primary that an election could disturb, and clients are waiting.
   */
  public static VoteRound begin(ClusterState known, DecisionContext context) {
    WitnessKnowledge witnesses = context.facts().witnesses();
    Epoch epoch = witnesses.promise().next();
    boolean vacant =
        context.facts().hasResigned(known.epoch())
            && witnesses.resignedAt().isNewerThan(context.rules().lease(), context.now());
    if (vacant && !context.needsFailoverCommand()) {
      return requestPromise(epoch, context);
    }
    long round = context.ask(context.rules().members(), new Request.PreVote(epoch));
    return stage(Stage.PRE_VOTE, epoch, round, context);
  }

  /**
   * Starts or continues the primary's re-election if one is needed (S12). A witness that has
   * promised a higher epoch refuses this primary's heartbeats and revisions, even if no other
   * primary was elected. The primary therefore requests votes for a still higher epoch. It skips
   * the pre-vote, and PostgreSQL keeps running. A witness that has recorded another primary for the
   * same epoch refuses in the same way, so the same remedy applies (S19).
   *
   * @param before the votes collected so far; empty if no re-election has begun
   * @param own the newest cluster state that this primary wrote
   */
  public static Optional<VoteRound> advanceRenewal(
      Optional<VoteRound> before, ClusterState own, DecisionContext context) {
    Epoch promise = context.facts().witnesses().promise();
    if (before.isEmpty() && promise.isAfter(own.epoch())) {
      context.log("a witness has promised newer epoch %s: asking for re-election", promise);
      return Optional.of(requestPromise(promise.next(), context));
    }
    if (before.isEmpty() && context.facts().witnesses().contested().equals(own.epoch())) {
      context.warn(
          "a witness has recorded another primary for epoch %s, as after a restore from a snapshot: asking for re-election",
          own.epoch());
      return Optional.of(beginReelection(context));
    }
    boolean again =
        before
            .filter(it -> it.stage != Stage.ELECTED)
            .filter(it -> it.isAbandoned(context) && it.mayAskAgain(context))
            .isPresent();
    return again ? Optional.of(beginReelection(context)) : before;
  }

  /**
   * Returns the cluster state of the new epoch once the primary is re-elected, and otherwise empty.
   * The result is also empty if a vote carries a newer cluster state than the primary's own. In
   * that case {@code FailoverPolicy} demotes the primary (S12).
   */
  public Optional<ClusterState> renewed(ClusterState own, DecisionContext context) {
    boolean elected =
        stage == Stage.ELECTED
            && newestClusterState().filter(newest -> newest.isNewerThan(own)).isEmpty();
    return elected
        ? Optional.of(own.succeededBy(epoch, context.me(), own.inSync()))
        : Optional.empty();
  }

  /** Starts a re-election that the primary itself needs, as after an upgrade. */
  public static VoteRound beginReelection(DecisionContext context) {
    return requestPromise(context.facts().witnesses().promise().next(), context);
  }

  private static VoteRound requestPromise(Epoch epoch, DecisionContext context) {
    context.recordElections(context.facts().elections().requesting(epoch));
    long round = context.ask(Set.of(context.me()), new Request.RequestVote(epoch));
    return stage(Stage.PROMISING, epoch, round, context);
  }

  private static VoteRound stage(Stage stage, Epoch epoch, long round, DecisionContext context) {
    Moment until = context.now().plus(stageTimeout(context));
    return new VoteRound(stage, epoch, round, Map.of(), Map.of(), context.now(), until);
  }

  /**
   * How long a stage may take. The time grows while there is no primary: when many clusters fail
   * over at once, answers may be slower than any fixed timeout, and each new round would add to the
   * load.
   */
  private static Duration stageTimeout(DecisionContext context) {
    Duration vacant =
        context.now().since(context.facts().witnesses().leaseEnd(context.rules().lease()));
    return Durations.min(
        Durations.max(Durations.fraction(vacant, 1, 2), STAGE_TIMEOUT), MAX_STAGE_TIMEOUT);
  }

  public VoteRound answered(Event.Answered event, DecisionContext context) {
    if (event.round() != round) {
      return this;
    }
    return switch (event.answer()) {
      // A witness that runs Regent 0.3.0 repeats its vote even if the epoch has been used (S19).
      case Answer.VoteGranted vote when !epoch.isAfter(WitnessKnowledge.lastUsedEpoch(vote)) ->
          refused(event.from(), Refusal.PROMISED);
      case Answer.VoteGranted vote
          when vote.epoch().equals(epoch)
              && !context.facts().witnesses().isForeign(vote.clusterState()) -> {
        Map<MemberId, Answer.VoteGranted> votes = new HashMap<>(granted);
        votes.put(event.from(), vote);
        yield withGranted(votes).advance(context);
      }
      case Answer.Refused no -> refused(event.from(), no.reason());
      case Answer.WithRecord other -> this;
      case Answer.Confirmation other -> this;
      case Answer.ToOperator other -> this;
    };
  }

  private VoteRound refused(MemberId by, Refusal reason) {
    Map<MemberId, Refusal> noes = new HashMap<>(refusals);
    noes.put(by, reason);
    return withRefusals(noes);
  }

  /**
   * Repeats the pre-vote with the witnesses that have not agreed yet. That is safe, because a
   * pre-vote makes no promises.
   */
  public VoteRound retryIfDue(DecisionContext context) {
    boolean due = mayAskAgain(context) && context.now().isBefore(until);
    if (stage != Stage.PRE_VOTE || refusals.isEmpty() || !due || isOwnLeaseRunning(context)) {
      return this;
    }
    Set<MemberId> unconvinced = new HashSet<>(context.rules().members());
    unconvinced.removeAll(granted.keySet());
    long asked = context.ask(unconvinced, new Request.PreVote(epoch));
    return withRound(asked).withRefusals(Map.of()).withAskedAt(context.now());
  }

  /**
   * Whether this member's own witness would refuse the pre-vote again, because the lease that it
   * granted to the primary is still running. A candidate needs the vote of its own witness, so
   * asking the other witnesses would be useless.
   */
  private boolean isOwnLeaseRunning(DecisionContext context) {
    WitnessKnowledge own = context.facts().witnesses();
    return refusals.get(context.me()) == Refusal.REACHES_PRIMARY
        && own.heardAt().isNewerThan(Rules.withClockMargin(own.lease()), context.now())
        && !context.facts().hasResigned(own.heardUnder());
  }

  /** Whether a witness that refused may answer differently by now. */
  public boolean mayAskAgain(DecisionContext context) {
    return askedAt.isOlderThan(RETRY_DELAY, context.now());
  }

  private VoteRound advance(DecisionContext context) {
    boolean majority = hasMajority(granted.keySet(), context);
    return switch (stage) {
      case PRE_VOTE -> majority && granted.containsKey(context.me()) ? requestVotes(context) : this;
      case PROMISING -> {
        if (majority) { // This member is the only voter.
          yield withStage(Stage.ELECTED);
        }
        long asked = context.ask(context.rules().others(), new Request.RequestVote(epoch));
        yield stage(Stage.COLLECTING, epoch, asked, context).withGranted(granted);
      }
      case COLLECTING -> majority ? withStage(Stage.ELECTED) : this;
      case WITHHELD, ELECTED -> this;
    };
  }

  private VoteRound requestVotes(DecisionContext context) {
    return context.needsFailoverCommand()
        ? withStage(Stage.WITHHELD)
        : requestPromise(epoch, context);
  }

  /** Whether this round has gone beyond the pre-vote, which binds no witness. */
  public boolean isPastPreVote() {
    return stage != Stage.PRE_VOTE;
  }

  /** Whether this member's own witness, or too many others, have promised the epoch to a rival. */
  public boolean isLostToRival(DecisionContext context) {
    Set<MemberId> left = context.rules().members();
    left.removeIf(member -> refusals.get(member) == Refusal.PROMISED);
    return (stage == Stage.PROMISING && !left.contains(context.me()))
        || (stage == Stage.COLLECTING && !hasMajority(left, context));
  }

  /**
   * Whether a candidate abandons this round. If witnesses are merely silent, the candidate waits up
   * to {@code BUSY_TIMEOUT}, even beyond the normal timeout. The normal timeout applies if a
   * witness has refused, if a witness has promised a higher epoch, or if a heartbeat of the primary
   * has arrived.
   */
  public boolean isAbandoned(DecisionContext context) {
    WitnessKnowledge own = context.facts().witnesses();
    boolean unopposed =
        refusals.isEmpty() && !own.promise().isAfter(epoch) && !own.heardAt().isAfter(askedAt);
    boolean mayBeBusy = unopposed && askedAt.isNewerThan(BUSY_TIMEOUT, context.now());
    return isLost(context)
        || (!mayBeBusy && stage != Stage.ELECTED && context.now().isAfter(until));
  }

  private boolean isLost(DecisionContext context) {
    WitnessKnowledge own = context.facts().witnesses();
    return switch (stage) {
      case PRE_VOTE -> !epoch.isAfter(own.promise());
      case WITHHELD -> true;
      case PROMISING -> !refusals.isEmpty();
      case COLLECTING -> {
        Set<MemberId> left = context.rules().members();
        left.removeAll(refusals.keySet());
        // After a refusal, wait only briefly: the vote may be split, and the witnesses that have
        // not answered may be down.
        yield !hasMajority(left, context)
            || (!refusals.isEmpty() && askedAt.isOlderThan(STAGE_TIMEOUT, context.now()));
      }
      case ELECTED -> own.promise().isAfter(epoch);
    };
  }

  /**
   * Whether these witnesses are a majority of the voters (S1). The voters are taken from the newest
   * cluster state among the votes, even if it is unknown whether a majority has stored that state.
   *
   * <p>The result is false if that state belongs to an older generation than the requested epoch. A
   * forced promotion has then started a new generation, and has replaced the voters of that state.
   */
  private boolean hasMajority(Collection<MemberId> witnesses, DecisionContext context) {
    Optional<ClusterState> bound = newestClusterState();
    boolean isOfOldGeneration =
        bound.filter(it -> it.epoch().generation() < epoch.generation()).isPresent();
    Voters voters = bound.map(ClusterState::voters).orElseGet(context.rules()::initialVoters);
    return !isOfOldGeneration && voters.hasMajority(witnesses);
  }

  /**
   * Returns the newest cluster state among the votes. A majority may have stored that state, so the
   * election must respect it (S4).
   */
  public Optional<ClusterState> newestClusterState() {
    return granted.values().stream()
        .flatMap(vote -> vote.clusterState().stream())
        .max(ClusterState::compareTo);
  }
}
