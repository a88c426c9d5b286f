package dev.regent.node.decision.state;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Voters;
import io.soabase.recordbuilder.core.RecordBuilder;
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
    long askedAt,
    long until) {

  public enum Stage {
    /**
     * The witnesses are asked whether they would vote for this epoch, without a promise (pre-vote).
     */
    ASKING_WOULD_YOU,
    /** This member's own witness is asked to promise the epoch. */
    PROMISING,
    /** The other witnesses are asked for their votes. */
    COLLECTING,
    /** A majority of the voters has voted for this member. */
    ELECTED
  }

  /** How long one stage may take. Votes take milliseconds if a majority is reachable. */
  private static final long STAGE_NANOS = 400_000_000;

  /**
   * How long a candidate waits for witnesses while none has refused. An arbiter answers late when
   * many clusters ask at once, and a new round would discard its answer.
   */
  private static final long BUSY_NANOS = 3_000_000_000L;

  private static final long LONGEST_STAGE_NANOS = 10_000_000_000L;

  /**
   * The delay before a witness that refused is asked again. It is short, because the lease that the
   * witness granted may expire at any moment.
   */
  private static final long RETRY_NANOS = 25_000_000;

  public VoteRound {
    granted = Map.copyOf(granted);
    refusals = Map.copyOf(refusals);
  }

  /**
   * Begins with the pre-vote. Just after a resignation the pre-vote is skipped, because there is no
   * primary to protect, and clients wait.
   */
  public static VoteRound begin(ClusterState known, DecisionContext context) {
    boolean vacant =
        context.facts().hasResigned(known.epoch())
            && context.now() - context.facts().witnesses().resignedAt() < context.rules().lease();
    if (vacant) {
      return promise(context.facts().witnesses().promise().next(), context);
    }
    Epoch epoch = context.facts().witnesses().promise().next();
    long round = context.ask(context.rules().members(), new Request.PreVote(epoch));
    return stage(Stage.ASKING_WOULD_YOU, epoch, round, context);
  }

  /**
   * S12: once a witness has promised a higher epoch, the primary's own epoch cannot be continued,
   * although no other primary was elected. The primary then asks for re-election in a still higher
   * epoch, without a pre-vote and without a change to PostgreSQL.
   *
   * @param before the votes collected so far; empty if no re-election has begun
   * @param own the newest cluster state that this primary wrote
   */
  public static Optional<VoteRound> renewal(
      Optional<VoteRound> before, ClusterState own, DecisionContext context) {
    Epoch promise = context.facts().witnesses().promise();
    if (before.isEmpty() && promise.isAfter(own.epoch())) {
      context.log("a witness has promised newer epoch %s: asking for re-election", promise);
      return Optional.of(promise(promise.next(), context));
    }
    return before.map(
        votes -> {
          boolean again =
              votes.stage() != Stage.ELECTED
                  && votes.hasFailed(context)
                  && votes.mayAskAgain(context);
          return again ? promise(promise.next(), context) : votes;
        });
  }

  /**
   * The cluster state of the new epoch, once the primary is re-elected. Its own last revision must
   * be the newest among the votes; otherwise the primary is demoted (S12 in FailoverPolicy).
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
  public static VoteRound reelection(DecisionContext context) {
    return promise(context.facts().witnesses().promise().next(), context);
  }

  private static VoteRound promise(Epoch epoch, DecisionContext context) {
    long round = context.ask(Set.of(context.me()), new Request.RequestVote(epoch));
    return stage(Stage.PROMISING, epoch, round, context);
  }

  private static VoteRound stage(Stage stage, Epoch epoch, long round, DecisionContext context) {
    return new VoteRound(
        stage, epoch, round, Map.of(), Map.of(), context.now(), context.now() + patience(context));
  }

  /**
   * How long a stage may take. The time grows while there is no primary: when many clusters fail
   * over at once, answers may be slower than any fixed timeout, and each new round would add to the
   * load.
   */
  private static long patience(DecisionContext context) {
    long vacant = context.now() - context.facts().witnesses().leaseEnd(context.rules().lease());
    return Math.clamp(vacant / 2, STAGE_NANOS, LONGEST_STAGE_NANOS);
  }

  public VoteRound answered(Event.Answered event, DecisionContext context) {
    if (event.round() != round) {
      return this;
    }
    return switch (event.answer()) {
      case Answer.VoteGranted vote
          when vote.epoch().equals(epoch)
              && !context.facts().witnesses().isForeign(vote.clusterState()) -> {
        Map<MemberId, Answer.VoteGranted> votes = new HashMap<>(granted);
        votes.put(event.from(), vote);
        yield VoteRoundBuilder.from(this).granted(votes).build().next(context);
      }
      case Answer.Refused no -> {
        Map<MemberId, Refusal> noes = new HashMap<>(refusals);
        noes.put(event.from(), no.reason());
        yield VoteRoundBuilder.from(this).refusals(noes).build();
      }
      case Answer.WithRecord other -> this;
      case Answer.Confirmation other -> this;
      case Answer.ToOperator other -> this;
    };
  }

  /**
   * Repeats the pre-vote with the witnesses that refused. Nothing was promised, so that is safe.
   */
  public VoteRound again(DecisionContext context) {
    boolean due = mayAskAgain(context) && context.now() < until;
    if (stage != Stage.ASKING_WOULD_YOU || refusals.isEmpty() || !due || isHeld(context)) {
      return this;
    }
    Set<MemberId> unconvinced = new HashSet<>(context.rules().members());
    unconvinced.removeAll(granted.keySet());
    long asked = context.ask(unconvinced, new Request.PreVote(epoch));
    return VoteRoundBuilder.from(this)
        .round(asked)
        .refusals(Map.of())
        .askedAt(context.now())
        .build();
  }

  /**
   * Whether this member's own witness would refuse again. Its vote is required, so asking the
   * others would be useless.
   */
  private boolean isHeld(DecisionContext context) {
    WitnessKnowledge own = context.facts().witnesses();
    return refusals.get(context.me()) == Refusal.REACHES_PRIMARY
        && context.now() - own.heardAt() < Request.Heartbeat.hold(own.lease())
        && !context.facts().hasResigned(own.heardUnder());
  }

  /** Whether a witness that refused may answer differently by now. */
  public boolean mayAskAgain(DecisionContext context) {
    return context.now() - askedAt > RETRY_NANOS;
  }

  private VoteRound next(DecisionContext context) {
    boolean majority = hasMajority(granted.keySet(), context);
    return switch (stage) {
      case ASKING_WOULD_YOU ->
          majority && granted.containsKey(context.me()) ? promise(epoch, context) : this;
      case PROMISING -> {
        if (majority) { // This member is the only voter.
          yield elected();
        }
        long asked = context.ask(context.rules().others(), new Request.RequestVote(epoch));
        yield VoteRoundBuilder.from(stage(Stage.COLLECTING, epoch, asked, context))
            .granted(granted)
            .build();
      }
      case COLLECTING -> majority ? elected() : this;
      case ELECTED -> this;
    };
  }

  private VoteRound elected() {
    return VoteRoundBuilder.from(this).stage(Stage.ELECTED).build();
  }

  /** Whether this round can no longer succeed, or has timed out. */
  public boolean hasFailed(DecisionContext context) {
    return isLost(context) || (stage != Stage.ELECTED && context.now() > until);
  }

  /**
   * Whether a candidate gives this round up. It waits longer for silent witnesses, unless it has
   * heard of a rival candidate or from the primary.
   */
  public boolean isGivenUp(DecisionContext context) {
    WitnessKnowledge own = context.facts().witnesses();
    boolean unopposed =
        refusals.isEmpty() && !own.promise().isAfter(epoch) && own.heardAt() - askedAt <= 0;
    boolean mayBeBusy = unopposed && context.now() - askedAt < BUSY_NANOS;
    return mayBeBusy ? isLost(context) : hasFailed(context);
  }

  private boolean isLost(DecisionContext context) {
    return switch (stage) {
      case ASKING_WOULD_YOU -> context.facts().witnesses().promise().compareTo(epoch) >= 0;
      case PROMISING -> !refusals.isEmpty();
      case COLLECTING -> {
        Set<MemberId> left = context.rules().members();
        left.removeAll(refusals.keySet());
        // After a refusal the vote may be split, and the silent witnesses may be down.
        yield !hasMajority(left, context)
            || (!refusals.isEmpty() && context.now() - askedAt > STAGE_NANOS);
      }
      case ELECTED -> context.facts().witnesses().promise().isAfter(epoch);
    };
  }

  /**
   * S1: whether these witnesses are a majority of the voters in the newest cluster state among the
   * votes, whether or not that state is known to be in force. Voters of an older generation cannot
   * elect a primary of a later one.
   */
  private boolean hasMajority(Collection<MemberId> witnesses, DecisionContext context) {
    Optional<ClusterState> bound = newestClusterState();
    boolean isOfOldGeneration =
        bound.filter(it -> it.epoch().generation() < epoch.generation()).isPresent();
    Voters voters = bound.map(ClusterState::voters).orElseGet(context.rules()::initialVoters);
    return !isOfOldGeneration && voters.hasMajority(witnesses);
  }

  /**
   * The newest cluster state among the votes. It may be in force, so the election must respect it
   * (S4).
   */
  public Optional<ClusterState> newestClusterState() {
    return granted.values().stream()
        .flatMap(vote -> vote.clusterState().stream())
        .max(ClusterState::compareTo);
  }
}
