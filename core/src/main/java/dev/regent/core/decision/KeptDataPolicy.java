package dev.regent.core.decision;

import dev.regent.core.decision.HistoryPolicy.Mismatch;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.values.BegunPromotion;
import dev.regent.core.values.Retention;
import dev.regent.core.values.Retention.Scope;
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
 * Decides what a rewind or a clone must preserve of this member's data directory (S16).
 *
 * <p>WAL that the primary lacks may be deleted automatically only if no standby had confirmed its
 * commits. A client that cancelled its wait has still seen success, so saved WAL is always
 * reported. The only proof that the commits were unconfirmed is a regular failover, in which
 * another member of the in-sync set was elected (S4). Without that proof there is a <em>doubt</em>,
 * which is a clause for the operator's message.
 */
final class KeptDataPolicy {
  private KeptDataPolicy() {}

  private static final String FORCED = "the cluster has had a forced promotion";
  private static final String FORGOTTEN = "the promotions after its timeline are no longer known";

  /**
   * Returns why a directory with this mismatch may hold acknowledged commits; empty if it cannot.
   */
  static Optional<String> doubt(Mismatch mismatch, Facts facts, ClusterState state, MemberId me) {
    return switch (mismatch.kind()) {
      case SURPLUS_WAL -> ofSurplusWal(facts, state.history());
      case RIVAL_TIMELINE ->
          Optional.of("another primary may have served clients on that timeline");
      case FORGOTTEN_PROMOTION ->
          Optional.of("the other members may have been restored from snapshots");
      // It served no client (S13), unless a forced promotion has dropped the record.
      case UNRECORDED_PROMOTION -> ifForcedSinceOwnPromotion(facts.data(), state);
      case UNKNOWN_TIMELINE ->
          state.history().stream().allMatch(it -> it.timeline() > timelineOf(facts.data()))
              ? Optional.of(FORGOTTEN)
              : ifForced(state.epoch().generation() > 0);
      case OTHER_SYSTEM ->
          ifForcedAfter(timelineOf(facts.data()), state.history())
              .or(() -> ofOtherSystem(facts, state, me));
    };
  }

  /** Returns what must be preserved if the data directory is rewound or replaced now. */
  static Retention retention(Facts facts, MemberId me) {
    ClusterState state = facts.clusterState().orElseThrow();
    Facts.Data data = facts.data();
    boolean damaged =
        facts.copy().isEmpty()
            || data.position().equals(Position.NONE)
            || data.rejoinAttempts().failedStarts() > 0
            || facts.health().fault().found().isPresent();
    Optional<Mismatch> mismatch =
        facts.copy().flatMap(it -> HistoryPolicy.mismatch(facts, state, me));
    // Only the history of the directory's own database system shows where its surplus WAL begins.
    Optional<ClusterState> own =
        HistoryPolicy.isOfAnotherSystem(data, state)
            ? HistoryPolicy.stateOfFormerSystem(facts, state)
            : Optional.of(state);
    List<PromotionRecord> history = own.map(ClusterState::history).orElse(List.of());
    Optional<String> doubt = mismatch.flatMap(it -> doubt(it, facts, state, me));
    if (doubt.isEmpty() && (damaged || mismatch.isEmpty())) {
      doubt = ifForcedAfter(timelineOf(data), history);
    }
    if (doubt.isPresent()) {
      return new Retention(Scope.DIVERGED, history, doubt, state.systemId());
    }
    // The saved WAL is never deleted unless the history attributes it to verified failovers.
    Optional<String> ofWal =
        own.flatMap(it -> HistoryPolicy.mismatch(facts, it, me))
            .filter(it -> !it.rewindable())
            .map(Mismatch::reason)
            .or(() -> ifUnverifiedAfter(timelineOf(data), history));
    return new Retention(damaged ? Scope.DAMAGED : Scope.WAL, history, ofWal, state.systemId());
  }

  /**
   * Examines the first promotion that branched off before the end of the local WAL, and every later
   * one that branched off earlier still.
   */
  private static Optional<String> ofSurplusWal(Facts facts, List<PromotionRecord> history) {
    int first =
        (int) history.stream().takeWhile(it -> !it.abandons(facts.data().position())).count();
    Lsn confirmed = facts.snapshotCheck().confirmed().lsn();
    for (int i = first; i < history.size(); i++) {
      PromotionRecord it = history.get(i);
      boolean counts = i == first || history.get(first).switchLsn().isAfter(it.switchLsn());
      if (counts && isForced(history, i)) {
        return Optional.of(FORCED);
      }
      // A primary sends only flushed WAL, so a standby is ahead of it only if it has lost data.
      if (counts && i > 0 && it.primary().equals(history.get(i - 1).primary())) {
        return Optional.of(
            it.primary()
                + " was re-elected with less WAL than before, as after a restore from a snapshot");
      }
      // Every in-sync standby had the WAL up to the position that this member stored as primary.
      if (confirmed.isAfter(it.switchLsn())) {
        return Optional.of(
            "%s was elected without WAL that had been confirmed up to %s, as after a restore from a snapshot"
                .formatted(it.primary(), confirmed));
      }
    }
    return Optional.empty();
  }

  /**
   * A directory from before the last upgrade or restore is compared with the history of its own
   * system. If that is unknown, its timeline decides, because the numbers keep increasing:
   *
   * <ul>
   *   <li>Timeline 1 is the output of {@code pg_upgrade}, which has never been promoted.
   *   <li>The timeline just before the known promotions was the last one of its system.
   *   <li>Any older timeline was followed by promotions that are no longer known.
   *   <li>Any later timeline belongs to an upgrade or a restore that was abandoned (S15), unless a
   *       forced promotion has happened since.
   * </ul>
   */
  private static Optional<String> ofOtherSystem(Facts facts, ClusterState state, MemberId me) {
    Optional<ClusterState> former = HistoryPolicy.stateOfFormerSystem(facts, state);
    if (former.isPresent()) {
      return HistoryPolicy.mismatch(facts, former.get(), me)
          .filter(it -> !it.rewindable() || it.isReplayed(facts.data()))
          .flatMap(it -> doubt(it, facts, former.get(), me));
    }
    List<PromotionRecord> known =
        state.formerSystem().map(DatabaseSystem::history).orElse(state.history());
    int timeline = timelineOf(facts.data());
    if (known.isEmpty() || timeline <= 1) {
      return Optional.empty();
    }
    if (timeline < known.getFirst().timeline() - 1) {
      return Optional.of(FORGOTTEN);
    }
    return ownPromotion(facts.data())
        .filter(
            it ->
                it.timeline() == timeline && it.epoch().generation() != state.epoch().generation())
        .map(it -> FORCED)
        .or(() -> ifForcedAfter(timeline, known));
  }

  private static Optional<String> ifForcedSinceOwnPromotion(Facts.Data data, ClusterState state) {
    Epoch own = ownPromotion(data).orElseThrow().epoch();
    return ifForced(
        state.history().stream().anyMatch(it -> it.epoch().generation() > own.generation()));
  }

  private static Optional<String> ifForcedAfter(int timeline, List<PromotionRecord> history) {
    return ifForced(
        IntStream.range(0, history.size())
            .anyMatch(i -> history.get(i).timeline() > timeline && isForced(history, i)));
  }

  private static Optional<String> ifForced(boolean forced) {
    return forced ? Optional.of(FORCED) : Optional.empty();
  }

  private static Optional<String> ifUnverifiedAfter(int timeline, List<PromotionRecord> history) {
    return history.stream()
        .filter(it -> it.unverified() && it.timeline() > timeline)
        .findFirst()
        .map(
            it ->
                it.primary() + " was elected after members had restarted, possibly from snapshots");
  }

  private static boolean isForced(List<PromotionRecord> history, int index) {
    return index > 0
        && history.get(index).epoch().generation() != history.get(index - 1).epoch().generation();
  }

  private static Optional<BegunPromotion> ownPromotion(Facts.Data data) {
    return data.directory().flatMap(Directory::promotion);
  }

  /** The timeline of the local WAL, or of the newest history file if PostgreSQL has not started. */
  private static int timelineOf(Facts.Data data) {
    return data.position().equals(Position.NONE)
        ? data.directory().orElse(Directory.ABSENT).timelineStarts().keySet().stream()
            .reduce(0, Integer::max)
        : data.position().timeline();
  }
}
