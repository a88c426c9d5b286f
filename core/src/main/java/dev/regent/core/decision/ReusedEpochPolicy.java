package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.values.BegunPromotion;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.ClusterStateBuilder;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.PromotionRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Tells apart two promotions with the same epoch and timeline number (S19). An election uses an
 * epoch twice only if witness records were restored from snapshots.
 */
final class ReusedEpochPolicy {
  private ReusedEpochPolicy() {}

  /**
   * Returns the promotion that the local WAL is taken to descend from: the last one in this
   * member's witness record. If a rival replaces that promotion in the record, the result stays the
   * same until the member is cloned or is allowed to follow a primary.
   */
  static Optional<PromotionRecord> followed(Event event, Facts facts) {
    Optional<PromotionRecord> before = facts.snapshotCheck().followed();
    if (event instanceof Event.Followed || event instanceof Event.DirectoryMade) {
      return facts.clusterState().flatMap(ClusterState::lastPromotion);
    }
    if (event instanceof Event.WitnessReported own) {
      return own.clusterState()
          .filter(state -> before.flatMap(it -> ofAnotherMember(it, state)).isEmpty())
          .flatMap(ClusterState::lastPromotion)
          .or(() -> before);
    }
    return before;
  }

  /**
   * Describes the mismatch if the local WAL ends on a timeline that the history attributes to
   * another member than the one that this member followed. Both timelines may begin at the same
   * LSN, so the data directory does not show the difference.
   */
  static Optional<String> rivalTimeline(Facts facts, ClusterState state) {
    PromotionRecord own = facts.snapshotCheck().followed().orElse(null);
    if (own == null || own.timeline() != facts.data().position().timeline()) {
      return Optional.empty();
    }
    return ofAnotherMember(own, state)
        .map(
            it ->
                "timeline %d was begun by %s here, and by %s in the cluster"
                    .formatted(own.timeline(), own.primary(), it.primary()));
  }

  /**
   * Puts this data directory's last promotion into the history, in place of a different promotion
   * with the same epoch and timeline. If the history kept the other promotion, every clone of this
   * member would count as diverged, and the other primary's copy would not. The new entry is
   * unverified, because its voters had been restored.
   */
  static ClusterState replaceRivalPromotion(ClusterState state, DecisionContext context) {
    Directory directory = context.facts().data().directory().orElse(Directory.ABSENT);
    if (directory.promotion().isEmpty() || !directory.systemId().equals(state.systemId())) {
      return state;
    }
    BegunPromotion begun = directory.promotion().get();
    Lsn start = directory.timelineStarts().get(begun.timeline());
    if (start == null) { // The promotion was not completed.
      return state;
    }
    PromotionRecord own =
        new PromotionRecord(begun.epoch(), context.me(), begun.timeline(), start).asUnverified();
    Optional<PromotionRecord> rival =
        sameElection(own, state).filter(it -> !it.asUnverified().equals(own));
    if (rival.isEmpty()) {
      return state;
    }
    context.warn(
        "epoch %s was used twice, as after a restore from a snapshot: recording this member's timeline %d in the history",
        own.epoch(), own.timeline());
    List<PromotionRecord> history = new ArrayList<>(state.history());
    history.set(history.indexOf(rival.get()), own);
    return ClusterStateBuilder.from(state).history(history).build();
  }

  private static Optional<PromotionRecord> ofAnotherMember(
      PromotionRecord own, ClusterState state) {
    return sameElection(own, state).filter(it -> !it.primary().equals(own.primary()));
  }

  /**
   * Finds the entry of the history with this promotion's epoch and timeline. The first entry and
   * forced promotions are skipped, because they need not result from an election.
   */
  private static Optional<PromotionRecord> sameElection(PromotionRecord own, ClusterState state) {
    List<PromotionRecord> history = state.history();
    return IntStream.range(1, history.size())
        .filter(index -> history.get(index - 1).epoch().generation() == own.epoch().generation())
        .mapToObj(history::get)
        .filter(it -> it.epoch().equals(own.epoch()) && it.timeline() == own.timeline())
        .findFirst();
  }
}
