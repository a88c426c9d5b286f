package dev.regent.core.decision;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes from the witnesses' records that this member was restored from a snapshot (S18).
 * {@link SnapshotPolicy} decides what follows from that.
 *
 * <p>No crash or restart may look like a restore, because a restored member waits for the other
 * data members without a time limit.
 */
final class SnapshotEvidence {
  /**
   * The last revision of an epoch that may be written before PostgreSQL has been promoted. The
   * first revision records the election, and the second may record the promotion in advance.
   */
  private static final long LAST_REVISION_BEFORE_PROMOTION = 2;

  private SnapshotEvidence() {}

  /**
   * Whether the event shows that this member's witness record lacks a cluster state that this
   * member wrote. A primary stores each revision in its own record before it sends the revision to
   * other witnesses (S2).
   */
  static boolean hasForgottenState(Facts before, Event event, Facts now, MemberId me) {
    // The other members may answer before this member's own witness has reported its record.
    Optional<ClusterState> remembered =
        event instanceof Event.WitnessReported own
            ? own.clusterState().filter(it -> !before.witnesses().witnessed())
            : before.clusterState().filter(it -> before.witnesses().witnessed());
    if (remembered.isEmpty()) {
      return false;
    }
    ClusterState old = remembered.get();
    ClusterState newest = now.clusterState().orElse(old);
    return newest.isNewerThan(old)
        && (newest.primary().equals(me)
            || newest.history().stream()
                .anyMatch(it -> it.primary().equals(me) && it.epoch().isAfter(old.epoch())));
  }

  /**
   * Whether this in-sync standby lacks WAL that it had when it entered the in-sync set. The result
   * must not be remembered, because the known position of a standby lags behind the WAL that it has
   * received.
   */
  static boolean standbyLacksWal(ClusterState state, Facts facts) {
    return facts.isNamedIn(state)
        && reachedByAllInSync(state.history()).isAfter(facts.snapshotCheck().reached().lsn());
  }

  /** Whether this member is the last primary, and lacks WAL that it is recorded to have had. */
  static boolean primaryLacksWal(ClusterState state, Facts facts, MemberId me) {
    Position reached = facts.snapshotCheck().reached();
    if (reached.equals(Position.NONE) || state.history().isEmpty() || state.isUpgrading()) {
      return false;
    }
    PromotionRecord last = state.history().getLast();
    // The last primary stays electable until its successor's promotion is recorded.
    boolean predecessor = !state.primary().equals(me) && facts.isNamedIn(state);
    boolean recorded = state.primary().equals(me) && state.primaryCopy().equals(facts.copy());
    if (!last.primary().equals(me) || !(predecessor || recorded)) {
      return false;
    }
    Optional<Position> stoppedAt = facts.finalPosition(predecessor ? last.epoch() : state.epoch());
    return last.switchLsn().isAfter(reached.lsn())
        || stoppedAt.filter(it -> it.isAfter(reached)).isPresent()
        || (last.timeline() > reached.timeline()
            && state.revision() > LAST_REVISION_BEFORE_PROMOTION);
  }

  /**
   * A position that every in-sync standby has reached (S4, S7): the start of the last verified
   * failover or switchover, or of a later promotion that began earlier.
   *
   * <p>A re-election does not count, because it keeps the in-sync set, whose standbys may lack the
   * primary's unconfirmed WAL. An unverified failover does not count either, because the elected
   * member may have restarted and fetched more WAL after its in-sync set was recorded.
   */
  private static Lsn reachedByAllInSync(List<PromotionRecord> history) {
    for (int i = history.size() - 1; i > 0; i--) {
      PromotionRecord promotion = history.get(i);
      if (!promotion.unverified() && !promotion.primary().equals(history.get(i - 1).primary())) {
        return history.stream()
            .skip(i)
            .map(PromotionRecord::switchLsn)
            .min(Lsn::compareTo)
            .orElseThrow();
      }
    }
    return Lsn.ZERO;
  }
}
