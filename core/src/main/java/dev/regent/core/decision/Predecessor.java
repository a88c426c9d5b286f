package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.util.Optional;

/**
 * Keeps the last primary electable until its successor's promotion is recorded (S4). The successor
 * admits no client before that, so the last primary's copy still has every acknowledged commit. The
 * successor lists that copy in its first in-sync set, and removes it with its promotion.
 */
final class Predecessor {
  private Predecessor() {}

  /**
   * Returns the first revision of the epoch for which this member was elected.
   *
   * @param standbys the standbys that have exactly as much WAL as this member
   * @param end the end of this member's WAL
   */
  static ClusterState succeed(
      ClusterState bound, Epoch epoch, InSyncSet standbys, Position end, DecisionContext context) {
    boolean acknowledgesNothing = !context.facts().data().mayStartWorkers(end);
    InSyncSet electable =
        copy(bound, context)
            .filter(copy -> acknowledgesNothing && mayTakeOver(copy.member(), context))
            // Each of these copies has every commit, so any one of them is enough for an election.
            .map(copy -> standbys.with(copy, standbys.copies().size() + 1))
            .orElse(standbys);
    return bound.succeededBy(epoch, context.me(), electable);
  }

  /** The copy of the last promoted member, if this state proves that it has every commit. */
  private static Optional<Copy> copy(ClusterState bound, DecisionContext context) {
    Optional<MemberId> last = lastPromoted(bound, context);
    if (!last.equals(Optional.of(bound.primary()))) {
      return last.flatMap(bound.inSync()::copyOf)
          .filter(copy -> bound.inSync().votersNeeded() == 1);
    }
    // During an upgrade and after its rollback, the state names a copy that may no longer exist.
    boolean exists =
        !bound.isUpgrading()
            && (bound.upgrade().isEmpty()
                || bound.history().getLast().epoch().equals(bound.epoch()));
    return bound.primaryCopy().filter(copy -> exists && !bound.awaitsElectionAfterUndo());
  }

  private static boolean mayTakeOver(MemberId member, DecisionContext context) {
    return context.rules().promotable().contains(member) && !context.rules().isRemote(context.me());
  }

  /** The standbys for which commits wait after this member's promotion. */
  static InSyncSet standbys(ClusterState elected, DecisionContext context) {
    InSyncSet set = elected.inSync();
    return lastPromoted(elected, context)
        .flatMap(set::copyOf)
        .map(copy -> InSyncSet.of(set.without(copy).copies(), context.rules().commits().acks()))
        .orElse(set);
  }

  /** The member of the last recorded promotion, unless it is this member. */
  private static Optional<MemberId> lastPromoted(ClusterState state, DecisionContext context) {
    return state
        .lastPromotion()
        .map(PromotionRecord::primary)
        .filter(it -> !it.equals(context.me()));
  }
}
