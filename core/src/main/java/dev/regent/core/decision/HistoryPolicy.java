package dev.regent.core.decision;

import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.values.BegunPromotion;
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

/** Compares the data directory with the history of promotions (S13). */
final class HistoryPolicy {
  private HistoryPolicy() {}

  /** The ways in which a data directory can contradict the history. */
  enum Kind {
    OTHER_SYSTEM,
    /** This member began a promotion that the witnesses never recorded. */
    UNRECORDED_PROMOTION,
    /** The witnesses once knew of this member's promotion, but were restored from snapshots. */
    FORGOTTEN_PROMOTION,
    RIVAL_TIMELINE,
    UNKNOWN_TIMELINE,
    SURPLUS_WAL
  }

  /**
   * A mismatch between the local data directory and the history of promotions in the cluster state.
   *
   * @param reason a description of the mismatch, for the log
   * @param excess how many bytes of local WAL follow the point of divergence; 0 if unknown
   */
  record Mismatch(Kind kind, String reason, long excess) {
    /**
     * Whether the primary may use the directory's timeline number for different WAL, which
     * PostgreSQL does not notice when it starts to stream.
     */
    boolean rival() {
      return kind == Kind.FORGOTTEN_PROMOTION || kind == Kind.RIVAL_TIMELINE;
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
    List<PromotionRecord> history = clusterState.history();
    if (isOfAnotherSystem(data, clusterState)) {
      String reason =
          "the cluster was upgraded or restored, and the data here belongs to another database system";
      return Optional.of(new Mismatch(Kind.OTHER_SYSTEM, reason, 0));
    }
    BegunPromotion begun = data.directory().flatMap(Directory::promotion).orElse(null);
    if (begun != null && isUnrecorded(begun, me, history)) {
      // A primary stores a confirmed position only once its promotion is in the history.
      Position confirmed = facts.snapshotCheck().confirmed();
      boolean forgotten =
          (!confirmed.equals(Position.NONE) && confirmed.timeline() == begun.timeline())
              || history.stream()
                  .anyMatch(it -> it.epoch().equals(begun.epoch()) && !it.primary().equals(me));
      String reason = "the data here had a promotion that the cluster never recorded";
      return Optional.of(
          new Mismatch(
              forgotten ? Kind.FORGOTTEN_PROMOTION : Kind.UNRECORDED_PROMOTION, reason, 0));
    }
    Optional<String> another =
        divergedTimeline(data, history)
            .or(() -> ReusedEpochPolicy.rivalTimeline(facts, clusterState));
    if (another.isPresent()) {
      return another.map(reason -> new Mismatch(Kind.RIVAL_TIMELINE, reason, 0));
    }
    Position end = data.position();
    if (end.equals(Position.NONE) || isOfUnrecordedPromotion(end.timeline(), clusterState)) {
      return Optional.empty();
    }
    if (history.stream().noneMatch(r -> r.timeline() == end.timeline())) {
      String reason =
          "the data here is on timeline %d, which is not among the %d recorded promotions"
              .formatted(end.timeline(), history.size());
      return Optional.of(new Mismatch(Kind.UNKNOWN_TIMELINE, reason, 0));
    }
    return history.stream().filter(it -> it.abandons(end)).findFirst().map(it -> surplus(end, it));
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

  private static Mismatch surplus(Position end, PromotionRecord branch) {
    long excess = end.lsn().bytesAfter(branch.switchLsn());
    String reason =
        "the WAL here ends at %s, %d bytes after timeline %d began"
            .formatted(end, excess, branch.timeline());
    return new Mismatch(Kind.SURPLUS_WAL, reason, excess);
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
}
