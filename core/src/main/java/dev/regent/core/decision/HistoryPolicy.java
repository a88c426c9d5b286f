package dev.regent.core.decision;

import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.values.BegunPromotion;
import dev.regent.core.values.Retention;
import dev.regent.core.values.Retention.Scope;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.TimelineNumbers;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares the data directory with the history of promotions (S13), and derives what a rewind or a
 * clone must preserve of it (S16).
 */
final class HistoryPolicy {
  private HistoryPolicy() {}

  /**
   * A mismatch between the local data directory and the history of promotions in the cluster state.
   *
   * @param reason a description of the mismatch, for the log
   * @param excess how many bytes of local WAL follow the point of divergence; 0 if unknown
   * @param doubt why the directory may hold acknowledged commits that the primary lacks; empty if
   *     it is proven to hold none (S16)
   * @param rival whether the primary may use the directory's timeline number for different WAL,
   *     which PostgreSQL does not notice when it starts to stream
   */
  record Mismatch(String reason, long excess, Optional<String> doubt, boolean rival) {
    static Optional<Mismatch> needingClone(String reason, Optional<String> doubt) {
      return Optional.of(new Mismatch(reason, 0, doubt, false));
    }

    /** Whether the history shows where the local WAL diverged. */
    boolean rewindable() {
      return excess > 0;
    }

    /**
     * Whether PostgreSQL has replayed WAL beyond the point of divergence. If the server cannot be
     * queried, its replayed position is reported as zero, and this method returns true.
     */
    boolean isReplayed(Facts.Data data) {
      return data.replayed().equals(Lsn.ZERO)
          || data.position().lsn().bytesAfter(data.replayed()) < excess;
    }
  }

  /**
   * Compares the local data directory with the history of promotions (S13). Returns empty if they
   * match.
   */
  static Optional<Mismatch> mismatch(Facts facts, ClusterState clusterState, MemberId me) {
    Facts.Data data = facts.data();
    Position confirmed = facts.snapshotCheck().confirmed();
    List<PromotionRecord> history = clusterState.history();
    if (isOfAnotherSystem(data, clusterState)) {
      return Mismatch.needingClone(
          "the cluster was upgraded or restored, and the data here belongs to another database system",
          KeptDataPolicy.reasonToKeepIfForcedAfter(KeptDataPolicy.timelineOf(data), history)
              .or(() -> reasonToKeepOtherSystem(facts, clusterState, me)));
    }
    BegunPromotion begun = data.directory().flatMap(Directory::promotion).orElse(null);
    if (begun != null && isUnrecorded(begun, me, history)) {
      String reason = "the data here had a promotion that the cluster never recorded";
      Optional<String> doubt =
          KeptDataPolicy.reasonToKeepOwnPromotion(begun, confirmed, me, history);
      boolean rival = KeptDataPolicy.isForgotten(begun, confirmed, me, history);
      return Optional.of(new Mismatch(reason, 0, doubt, rival));
    }
    Optional<String> another =
        divergedTimeline(data, history)
            .or(() -> ReusedEpochPolicy.rivalTimeline(facts, clusterState));
    if (another.isPresent()) {
      return another.map(
          it -> new Mismatch(it, 0, Optional.of(KeptDataPolicy.RIVAL_TIMELINE), true));
    }
    Position end = data.position();
    if (end.equals(Position.NONE) || isOfUnrecordedPromotion(end.timeline(), clusterState)) {
      return Optional.empty();
    }
    if (history.stream().noneMatch(r -> r.timeline() == end.timeline())) {
      return Mismatch.needingClone(
          unrecordedTimeline(end.timeline(), clusterState),
          KeptDataPolicy.reasonToKeepTimeline(end.timeline(), clusterState));
    }
    return surplus(end, confirmed, history);
  }

  /**
   * Returns the reason to keep a data directory of another database system (S16). A directory from
   * before the last upgrade or restore is compared with the history of its own system, because it
   * may have diverged before that upgrade or restore.
   */
  private static Optional<String> reasonToKeepOtherSystem(
      Facts facts, ClusterState clusterState, MemberId me) {
    Optional<ClusterState> former = stateOfFormerSystem(facts, clusterState);
    if (former.isEmpty()) {
      return KeptDataPolicy.reasonToKeepUnlistedSystem(facts.data(), clusterState);
    }
    return mismatch(facts, former.get(), me)
        .filter(it -> !it.rewindable() || it.isReplayed(facts.data()))
        .flatMap(Mismatch::doubt);
  }

  /**
   * Returns a cluster state with the history from before the last upgrade or restore, if the local
   * data directory belongs to that history.
   */
  static Optional<ClusterState> stateOfFormerSystem(Facts facts, ClusterState clusterState) {
    return formerSystemHere(facts, clusterState).map(former -> clusterState.rolledBack());
  }

  /** The database system from before the last upgrade or restore, if this member still runs it. */
  static Optional<DatabaseSystem> formerSystemHere(Facts facts, ClusterState clusterState) {
    return clusterState
        .formerSystem()
        .filter(former -> facts.systemId().equals(Optional.of(former.id())));
  }

  /**
   * Finds the first promotion to a later timeline that branched off before the end of the local
   * WAL.
   */
  private static Optional<Mismatch> surplus(
      Position end, Position confirmed, List<PromotionRecord> history) {
    for (int index = 0; index < history.size(); index++) {
      PromotionRecord promotion = history.get(index);
      if (promotion.abandons(end)) {
        long excess = end.lsn().bytesAfter(promotion.switchLsn());
        String reason =
            "the WAL here ends at %s, %d bytes after timeline %d began"
                .formatted(end, excess, promotion.timeline());
        Optional<String> doubt = KeptDataPolicy.reasonToKeepExtraWal(history, index, confirmed);
        return Optional.of(new Mismatch(reason, excess, doubt, false));
      }
    }
    return Optional.empty();
  }

  static boolean isOfAnotherSystem(Facts.Data data, ClusterState clusterState) {
    return data.directory()
        .flatMap(Directory::systemId)
        .filter(here -> clusterState.systemId().filter(system -> !system.equals(here)).isPresent())
        .isPresent();
  }

  /**
   * Whether this timeline belongs to the current epoch's promotion, and that promotion is not in
   * the history yet. A new primary may send WAL of its timeline just before the witnesses record
   * the promotion.
   */
  private static boolean isOfUnrecordedPromotion(int timeline, ClusterState clusterState) {
    if (clusterState.history().isEmpty()) {
      return false;
    }
    PromotionRecord last = clusterState.history().getLast();
    return clusterState.epoch().isAfter(last.epoch())
        && timeline == TimelineNumbers.next(clusterState, last.timeline());
  }

  private static String unrecordedTimeline(int timeline, ClusterState clusterState) {
    boolean forgotten = clusterState.history().stream().allMatch(r -> r.timeline() > timeline);
    return "the data here is on timeline %d, which %s"
        .formatted(
            timeline,
            forgotten && !clusterState.history().isEmpty()
                ? "is older than the %d recorded promotions"
                    .formatted(clusterState.history().size())
                : "the cluster never recorded");
  }

  /**
   * Finds a timeline that begins at one LSN in the local data directory and at another LSN in the
   * cluster state. This is the only sign that a standby has followed a promotion that the witnesses
   * never recorded.
   */
  private static Optional<String> divergedTimeline(Facts.Data data, List<PromotionRecord> history) {
    Map<Integer, Lsn> past = data.directory().orElse(Directory.ABSENT).timelineStarts();
    for (PromotionRecord it : history) {
      Lsn here = past.getOrDefault(it.timeline(), it.switchLsn());
      if (!here.equals(it.switchLsn())) {
        return Optional.of(
            "timeline %d began at %s here, and at %s in the cluster"
                .formatted(it.timeline(), here, it.switchLsn()));
      }
    }
    return Optional.empty();
  }

  /**
   * Whether this data directory has begun a promotion that is missing from the history in the
   * cluster state. A promotion that is older than the oldest entry of the history is ignored here.
   * The method {@code mismatch} detects that case separately, because the directory's timeline is
   * then missing from the history.
   */
  private static boolean isUnrecorded(
      BegunPromotion begun, MemberId me, List<PromotionRecord> history) {
    return (history.isEmpty() || !history.getFirst().epoch().isAfter(begun.epoch()))
        && history.stream()
            .filter(it -> it.primary().equals(me))
            .noneMatch(it -> it.epoch().equals(begun.epoch()) && it.timeline() == begun.timeline());
  }

  /** Returns what must be preserved if the data directory is rewound or replaced now. */
  static Retention retention(Facts facts, MemberId me) {
    ClusterState state = facts.clusterState().orElseThrow();
    Facts.Data data = facts.data();
    boolean unread = facts.copy().isEmpty() || data.position().equals(Position.NONE);
    boolean damaged =
        unread
            || data.rejoinAttempts().failedStarts() > 0
            || facts.health().fault().found().isPresent();
    Optional<Mismatch> mismatch = facts.copy().flatMap(it -> mismatch(facts, state, me));
    // Only the history of the directory's own database system shows where its surplus WAL begins.
    Optional<ClusterState> own =
        isOfAnotherSystem(data, state) ? stateOfFormerSystem(facts, state) : Optional.of(state);
    List<PromotionRecord> history = own.map(ClusterState::history).orElse(List.of());
    Optional<String> doubt = mismatch.flatMap(Mismatch::doubt);
    if (doubt.isEmpty() && (damaged || mismatch.isEmpty())) {
      doubt = KeptDataPolicy.reasonToKeepIfForcedAfter(KeptDataPolicy.timelineOf(data), history);
    }
    if (doubt.isPresent()) {
      return new Retention(Scope.DIVERGED, history, doubt);
    }
    Optional<Mismatch> surplus = own.flatMap(it -> mismatch(facts, it, me));
    return new Retention(
        damaged ? Scope.DAMAGED : Scope.WAL, history, reasonToKeepSavedWal(surplus, data, history));
  }

  /** Returns why the surplus WAL may contain acknowledged commits although failovers left it. */
  private static Optional<String> reasonToKeepSavedWal(
      Optional<Mismatch> mismatch, Facts.Data data, List<PromotionRecord> history) {
    boolean unrecorded = mismatch.filter(it -> !it.rewindable()).isPresent();
    for (int i = 0; i < history.size(); i++) {
      PromotionRecord it = history.get(i);
      boolean isLater =
          mismatch.isEmpty()
              ? it.timeline() > KeptDataPolicy.timelineOf(data)
              : unrecorded || it.abandons(data.position());
      if (isLater && (it.unverified() || (unrecorded && KeptDataPolicy.isReelection(history, i)))) {
        return Optional.of(
            it.primary() + " was elected after members had restarted, possibly from snapshots");
      }
    }
    return Optional.empty();
  }
}
