package dev.regent.core.decision;

import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.values.BegunPromotion;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Detects when this member's data directory may hold acknowledged commits that the primary lacks
 * (S16).
 *
 * <p>WAL that the primary lacks may be discarded only if its commits were never acknowledged. The
 * only proof of that is a regular failover, in which another member of the in-sync set was elected
 * (S4). A failover is no proof if the elected member, or a member that voted for it, may have been
 * restored from a snapshot.
 *
 * <p>Each {@code reasonToKeep} method returns empty if that proof exists. Otherwise it returns the
 * reason to keep the data, as a clause for a message to the operator.
 */
final class KeptDataPolicy {
  private KeptDataPolicy() {}

  private static final String FORCED = "the cluster has had a forced promotion";

  static final String RIVAL_TIMELINE = "another primary may have served clients on that timeline";

  /**
   * Returns the reason to keep a data directory whose WAL extends beyond the promotion at index
   * {@code first} of the history. A later promotion is checked too if it branched off at an even
   * earlier LSN, because the primary then lacks even more of the local WAL.
   *
   * @param confirmed the position that this member stored when it was last the primary. Every
   *     in-sync standby had the WAL up to that position, so a promotion at an earlier LSN has lost
   *     commits
   */
  static Optional<String> reasonToKeepExtraWal(
      List<PromotionRecord> history, int first, Position confirmed) {
    Lsn branch = history.get(first).switchLsn();
    for (int i = first; i < history.size(); i++) {
      if (i > first && !branch.isAfter(history.get(i).switchLsn())) {
        continue;
      }
      if (isForced(history, i)) {
        return Optional.of(FORCED);
      }
      if (isReelection(history, i)) {
        return Optional.of(
            history.get(i).primary()
                + " was re-elected with less WAL than before, as after a restore from a snapshot");
      }
    }
    return history.stream()
        .skip(first)
        .filter(it -> confirmed.lsn().isAfter(it.switchLsn()))
        .findFirst()
        .map(
            it ->
                "%s was elected without WAL that had been confirmed up to %s, as after a restore from a snapshot"
                    .formatted(it.primary(), confirmed.lsn()));
  }

  static boolean isForced(List<PromotionRecord> history, int index) {
    return index > 0
        && history.get(index).epoch().generation() != history.get(index - 1).epoch().generation();
  }

  /**
   * Whether this promotion re-elected the previous primary. A primary sends only WAL that it has
   * flushed, so a standby can be ahead of a re-elected primary only if the primary has lost data.
   */
  static boolean isReelection(List<PromotionRecord> history, int index) {
    return index > 0 && history.get(index).primary().equals(history.get(index - 1).primary());
  }

  /** The reason to keep the data if any promotion to a later timeline was forced. */
  static Optional<String> reasonToKeepIfForcedAfter(int timeline, List<PromotionRecord> history) {
    return IntStream.range(0, history.size())
            .anyMatch(i -> history.get(i).timeline() > timeline && isForced(history, i))
        ? Optional.of(FORCED)
        : Optional.empty();
  }

  /**
   * Returns the reason to keep the data if this member began a promotion that is missing from the
   * history. A primary admits clients only after its promotion has been added to the history (S13).
   * So if the next promotion was a regular failover, this member never served clients after its own
   * promotion, and its data may be discarded.
   */
  static Optional<String> reasonToKeepOwnPromotion(
      BegunPromotion begun, Position confirmed, MemberId me, List<PromotionRecord> history) {
    Epoch epoch = begun.epoch();
    int next = (int) history.stream().filter(it -> !it.epoch().isAfter(epoch)).count();
    if (isForgotten(begun, confirmed, me, history)) {
      return Optional.of("the other members may have been restored from snapshots");
    }
    return history.stream().skip(next).anyMatch(it -> it.epoch().generation() != epoch.generation())
        ? Optional.of(FORCED)
        : Optional.empty();
  }

  /** Whether the witnesses once knew of this member's promotion, which their history now lacks. */
  static boolean isForgotten(
      BegunPromotion begun, Position confirmed, MemberId me, List<PromotionRecord> history) {
    // A primary stores a confirmed position only after its promotion has been added to the history.
    // A confirmed position on this timeline therefore proves that the promotion was in the history
    // once, and that the witnesses have lost it.
    boolean served = !confirmed.equals(Position.NONE) && confirmed.timeline() == begun.timeline();
    return served
        || history.stream()
            .anyMatch(it -> it.epoch().equals(begun.epoch()) && !it.primary().equals(me));
  }

  /** The reason to keep data whose timeline is missing from the history. */
  static Optional<String> reasonToKeepTimeline(int timeline, ClusterState clusterState) {
    if (clusterState.history().stream().allMatch(it -> it.timeline() > timeline)) {
      return Optional.of("the promotions after that timeline are no longer known");
    }
    return clusterState.epoch().generation() > 0
        ? Optional.of("this member may have followed a primary that a forced promotion replaced")
        : Optional.empty();
  }

  /**
   * Returns the reason to keep a data directory of a database system whose history is not in the
   * cluster state. Timeline numbers keep increasing across upgrades and restores, so the timeline
   * of the directory shows which of these cases applies:
   *
   * <ul>
   *   <li>Timeline 1 is the output of {@code pg_upgrade}, which has never been promoted.
   *   <li>The timeline just before the known promotions was the last one of its system. No
   *       promotion has branched off from it, so the directory cannot have diverged.
   *   <li>Any older timeline was followed by promotions that are no longer known.
   *   <li>Any later timeline belongs to an upgrade or a restore that was abandoned (S15), unless a
   *       forced promotion has happened since.
   * </ul>
   */
  static Optional<String> reasonToKeepUnlistedSystem(Facts.Data data, ClusterState state) {
    List<PromotionRecord> known =
        state.formerSystem().map(DatabaseSystem::history).orElse(state.history());
    int timeline = timelineOf(data);
    if (known.isEmpty() || timeline <= 1) {
      return Optional.empty();
    }
    if (timeline < known.getFirst().timeline() - 1) {
      return Optional.of(
          "the promotions after its timeline %d are no longer known".formatted(timeline));
    }
    return data.directory()
        .flatMap(Directory::promotion)
        .filter(it -> it.timeline() == timeline)
        .filter(it -> it.epoch().generation() != state.epoch().generation())
        .map(it -> FORCED)
        .or(() -> reasonToKeepIfForcedAfter(timeline, known));
  }

  /** The timeline of the local WAL, or of the newest history file if PostgreSQL has not started. */
  static int timelineOf(Facts.Data data) {
    return data.position().equals(Position.NONE)
        ? data.directory().orElse(Directory.ABSENT).timelineStarts().keySet().stream()
            .reduce(0, Integer::max)
        : data.position().timeline();
  }
}
