package dev.regent.core.decision.state;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A revision of the cluster state that the witnesses are writing to disk. This member's own witness
 * writes it first (S2), and then the other witnesses do. Only one revision is proposed at a time.
 *
 * <p>The revision is "in force" once a majority of the voters has written it. The voters that count
 * are those listed in the new revision. S1 in docs/design/elections.md explains why that majority
 * is enough even when the voters change.
 */
public record ClusterStateUpdate(
    ClusterState clusterState,
    long round,
    Set<MemberId> recordedBy,
    Moment begunAt,
    Moment askedAt) {

  public ClusterStateUpdate {
    recordedBy = Set.copyOf(recordedBy);
  }

  /**
   * Proposes a revision by sending it to this member's own witness. If the local data directory has
   * the cluster's system identifier, this method sets the revision's {@code primaryCopy} to that
   * directory (S4).
   */
  public static ClusterStateUpdate begin(ClusterState next, DecisionContext context) {
    ClusterState clusterState =
        context
            .facts()
            .copy()
            // The cluster has no system identifier until its database has been created.
            .filter(copy -> next.systemId().isPresent())
            .filter(copy -> next.systemId().equals(context.facts().systemId()))
            .map(next::withPrimaryCopy)
            .orElse(next);
    long round = context.ask(Set.of(context.me()), new Request.RecordClusterState(clusterState));
    return new ClusterStateUpdate(clusterState, round, Set.of(), context.now(), context.now());
  }

  /** Returns an update that is already complete, for a revision that is in force. */
  public static ClusterStateUpdate inForce(ClusterState committed, Moment now) {
    return new ClusterStateUpdate(committed, 0, Set.copyOf(committed.voters().members()), now, now);
  }

  /** Counts a witness's answer; empty if the answer belongs to another request. */
  public Optional<ClusterStateUpdate> answered(Event.Answered event, DecisionContext context) {
    boolean mine =
        event.round() == round
            && event.answer() instanceof Answer.ClusterStateRecorded recordedNow
            && recordedNow.epoch().equals(clusterState.epoch())
            && recordedNow.revision() == clusterState.revision();
    if (!mine) {
      return Optional.empty();
    }
    Set<MemberId> have = new HashSet<>(recordedBy);
    have.add(event.from());
    boolean onlyOwnYet = recordedBy.isEmpty();
    long nextRound =
        onlyOwnYet
            ? context.ask(context.rules().others(), new Request.RecordClusterState(clusterState))
            : round;
    return Optional.of(new ClusterStateUpdate(clusterState, nextRound, have, begunAt, askedAt));
  }

  /**
   * Sends the revision again, once per lease, to every witness that has not confirmed it. The
   * repetition helps if a witness refused because it had lost its record, or if another request has
   * replaced this one. It keeps the round, so a slow witness's answer to an earlier copy counts
   * (S2).
   */
  public ClusterStateUpdate resendIfDue(DecisionContext context) {
    // Effect.Ask repeats the latest request until it is answered.
    boolean isRepeated = recordedBy.isEmpty() && round == context.facts().round();
    if (isCommitted()
        || isRepeated
        || !askedAt.isOlderThan(context.rules().lease(), context.now())) {
      return this;
    }
    Set<MemberId> missing =
        new HashSet<>(recordedBy.isEmpty() ? Set.of(context.me()) : context.rules().others());
    missing.removeAll(recordedBy);
    context.emit(
        new Effect.Ask(round, Set.copyOf(missing), new Request.RecordClusterState(clusterState)));
    return new ClusterStateUpdate(clusterState, round, recordedBy, begunAt, context.now());
  }

  /**
   * Whether this member's own witness cannot record the revision, for example because its disk is
   * full. No other witness has seen it then, so the previous revision stays in force.
   */
  public boolean isStuck(DecisionContext context) {
    return recordedBy.isEmpty() && begunAt.isOlderThan(context.rules().lease(), context.now());
  }

  public boolean isCommitted() {
    return clusterState.voters().hasMajority(recordedBy);
  }
}
