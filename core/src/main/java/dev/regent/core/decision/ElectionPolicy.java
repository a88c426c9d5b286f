package dev.regent.core.decision;

import dev.regent.core.decision.primary.PrimaryCopy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Delay;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Candidate;
import dev.regent.core.decision.state.Phase.Elected;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.VoteRound;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.status.WaitReason;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** How a candidate collects votes. {@code DetachmentPolicy} continues after it has won. */
final class ElectionPolicy {
  private ElectionPolicy() {}

  private static final Duration RETRY_DELAY = Duration.ofMillis(40);

  /**
   * Returns the candidate's next phase.
   *
   * @param hasNewMembers whether this event has changed the member list. The candidate then starts
   *     again, because it may need a vote that it has not requested
   */
  static Phase candidate(
      Candidate phase, Event event, boolean hasNewMembers, DecisionContext context) {
    Standby base = update(phase.base(), event, context);
    ClusterState known = context.facts().clusterState().orElseThrow();
    if (isPostponed(base, phase.voteRound(), known, context)) {
      return base;
    }
    VoteRound voteRound =
        event instanceof Event.Answered answer
            ? phase.voteRound().answered(answer, context)
            : phase.voteRound().retryIfDue(context);
    // The mode may have changed during the round, or a vote may have named a later primary.
    return voteRound.isPastPreVote() && context.needsFailoverCommand()
        ? awaitCommand(base, context)
        : count(base, voteRound, known, hasNewMembers, context);
  }

  private static Phase count(
      Standby base,
      VoteRound voteRound,
      ClusterState known,
      boolean hasNewMembers,
      DecisionContext context) {
    if (voteRound.isLostToRival(context)) {
      ElectionDelayPolicy.yieldToRival(context);
    }
    boolean isElected = voteRound.stage() == VoteRound.Stage.ELECTED;
    if (isElected && !awaitsOldPrimary(voteRound, context)) {
      return won(base, voteRound, context);
    }
    if (voteRound.isAbandoned(context) || (!isElected && hasNewMembers)) {
      Delay cause = ElectionDelayPolicy.forVotes(voteRound, known, context);
      return backOff(base, retryDelay(voteRound, context), cause, context);
    }
    return new Candidate(base, voteRound);
  }

  private static Standby update(Standby base, Event event, DecisionContext context) {
    if (event instanceof Event.Followed) {
      return base.moved(true, context.now());
    }
    return event instanceof Event.Failed e && e.operation() == Event.Operation.FOLLOW
        ? base.moved(false, context.now())
        : base;
  }

  /** After a network outage, the primary's machine may respond again during the pre-vote. */
  private static boolean isPostponed(
      Standby base, VoteRound voteRound, ClusterState known, DecisionContext context) {
    return SnapshotPolicy.delay(base, known, context).isPresent()
        || (!voteRound.isPastPreVote()
            && !base.isCandidacyRequested(context.now())
            && SlowPrimaryPolicy.delay(known, context).isPresent());
  }

  private static Phase awaitCommand(Standby base, DecisionContext context) {
    ClusterState newest = context.facts().clusterState().orElseThrow();
    return StandbyPolicy.mayBeCandidate(base, newest, context)
        ? ManualFailoverPolicy.withhold(base, newest, context)
        : base;
  }

  private static boolean awaitsOldPrimary(VoteRound voteRound, DecisionContext context) {
    return voteRound
        .newestClusterState()
        .filter(it -> OldPrimary.isAwaited(it, context))
        .isPresent();
  }

  private static Duration retryDelay(VoteRound voteRound, DecisionContext context) {
    int place = context.rules().place();
    boolean contested = voteRound.stage() != VoteRound.Stage.PRE_VOTE;
    return Durations.times(1 + (contested ? 4L : 1L) * place, RETRY_DELAY);
  }

  private static String voters(VoteRound voteRound) {
    return voteRound.granted().keySet().stream()
        .sorted()
        .map(MemberId::name)
        .collect(Collectors.joining(", "));
  }

  /** Gives the member a lease period to become the primary, or to say that it is the primary. */
  static Phase yieldTo(MemberId member, Standby base, DecisionContext context) {
    Duration lease = context.rules().lease();
    Delay delay =
        Delay.of(WaitReason.OTHER_CANDIDATE, member, member + " to take over", context.now());
    return backOff(base, lease, delay.endingAt(context.now().plus(lease)), context);
  }

  static Phase backOff(Standby base, Duration time, Delay cause, DecisionContext context) {
    return base.withBackOff(Optional.of(new Phase.BackOff(cause, context.now().plus(time))));
  }

  /**
   * Continues after a majority has voted for this member. The next step depends on the newest
   * cluster state among the votes, which may be newer than the state that this member knew (S4).
   */
  private static Phase won(Standby base, VoteRound voteRound, DecisionContext context) {
    // Of equal versions, the own one counts, because regent readdress may have missed a voter.
    Optional<ClusterState> own =
        Optional.ofNullable(voteRound.granted().get(context.me()))
            .flatMap(Answer.VoteGranted::clusterState);
    ClusterState bound =
        ClusterState.newest(own, voteRound.newestClusterState())
            .orElseThrow(() -> new IllegalStateException("a candidate without a cluster state"));
    if (!StandbyPolicy.mayBeCandidate(base, bound, context)) {
      context.log(
          "elected for epoch %s, but not promoted: this standby is not in sync in cluster state %s",
          voteRound.epoch(), bound.version());
      return yieldTo(bound.primary(), base, context);
    }
    SnapshotPolicy.checkVoters(voteRound, context);
    if (PrimaryCopy.isHere(bound, context)) {
      return reelected(bound, voteRound, context);
    }
    boolean ended = OldPrimary.hasEnded(bound, context);
    String elected =
        "elected primary for epoch %s by the votes of %s; "
            + (ended ? "old primary %s has stopped" : "disconnecting from old primary %s");
    if (OldPrimary.wasShutDown(bound, context)) {
      context.log(elected, voteRound.epoch(), voters(voteRound), bound.primary());
    } else {
      context.warn(elected, voteRound.epoch(), voters(voteRound), bound.primary());
    }
    if (ended) {
      Position end = context.facts().data().position();
      return PromotionPolicy.begin(
          Predecessor.succeed(bound, voteRound.epoch(), InSyncSet.EMPTY, end, context), context);
    }
    return detach(base, bound, voteRound.epoch(), context);
  }

  /** S4: disconnects this member and the other in-sync standbys from the old primary. */
  private static Phase detach(
      Standby base, ClusterState bound, Epoch epoch, DecisionContext context) {
    Set<MemberId> others = new HashSet<>(bound.inSync().members());
    others.remove(context.me());
    long round = context.ask(others, new Request.Detach(epoch));
    context.emit(new Effect.BlockUpstream(Optional.of(bound.primary())), new Effect.Detach(epoch));
    return new Elected(
        base.withoutUpstream(context.now()),
        epoch,
        bound,
        round,
        Optional.empty(),
        Map.of(),
        false,
        context.now().plus(context.rules().detachTimeout()));
  }

  /**
   * Promotes the recorded primary again with its own data directory, so no standby has to detach.
   *
   * <p>S4: the standbys may lack the last recovered commits, which a subscription confirms as soon
   * as it starts. They therefore stay in sync only if no such worker can start. An upgraded
   * directory has no unconfirmed commit before its first promotion (S15).
   */
  private static Phase reelected(ClusterState bound, VoteRound voteRound, DecisionContext context) {
    context.log(
        "re-elected primary for epoch %s by the votes of %s", voteRound.epoch(), voters(voteRound));
    Facts.Data data = context.facts().data();
    boolean isUpgraded = PrimaryCopy.isUpgraded(bound, context.facts());
    boolean isUnused = isUpgraded && data.directory().flatMap(Directory::promotion).isEmpty();
    InSyncSet standbys =
        data.mayStartWorkers(data.position()) && !isUnused ? InSyncSet.EMPTY : bound.inSync();
    ClusterState next = bound.succeededBy(voteRound.epoch(), context.me(), standbys);
    return PromotionPolicy.begin(isUpgraded ? next : next.withoutNextSystem(), context);
  }
}
