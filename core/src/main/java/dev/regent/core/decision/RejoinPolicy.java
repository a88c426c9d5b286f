package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Event.Operation;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.RejoinStep;
import dev.regent.core.decision.state.Phase.Rejoining;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.values.BegunPromotion;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.TimelineNumbers;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Repairs a data directory that cannot follow the primary. The directory is rewound if that is
 * safe, and otherwise cloned again.
 */
final class RejoinPolicy {
  private RejoinPolicy() {}

  /**
   * A mismatch between the local data directory and the history of promotions in the cluster state.
   *
   * @param reason a description of the mismatch, for the log
   * @param rewindable whether the history shows where the local WAL diverged
   * @param excess how many bytes of local WAL follow the point of divergence; 0 if unknown
   * @param doubt why the directory may hold acknowledged commits that the primary lacks; empty if
   *     it is proven to hold none (S16)
   * @param rival whether the primary may use the directory's timeline number for different WAL,
   *     which PostgreSQL does not notice when it starts to stream
   */
  record Mismatch(
      String reason, boolean rewindable, long excess, Optional<String> doubt, boolean rival) {
    static Optional<Mismatch> needingClone(String reason, Optional<String> doubt) {
      return Optional.of(new Mismatch(reason, false, 0, doubt, false));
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
          KeptDataPolicy.reasonToKeepIfForcedAfter(0, history)
              .or(() -> reasonToKeepOtherSystem(facts, clusterState, me)));
    }
    if (hasUnknownPromotion(data, clusterState, me)) {
      BegunPromotion begun = data.directory().flatMap(Directory::promotion).orElseThrow();
      return Optional.of(
          new Mismatch(
              "the data here had a promotion that the cluster never recorded",
              false,
              0,
              KeptDataPolicy.reasonToKeepOwnPromotion(begun, confirmed, me, history),
              KeptDataPolicy.isForgotten(begun, confirmed, me, history)));
    }
    Optional<String> another =
        divergedTimeline(data, clusterState)
            .or(() -> ReusedEpochPolicy.rivalTimeline(facts, clusterState));
    if (another.isPresent()) {
      return Optional.of(
          new Mismatch(another.get(), false, 0, Optional.of(KeptDataPolicy.RIVAL_TIMELINE), true));
    }
    Position end = data.position();
    if (isOfUnrecordedPromotion(end.timeline(), clusterState)) {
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
    Optional<String> doubt =
        mismatch(facts, former.get(), me)
            .filter(it -> !it.rewindable() || it.isReplayed(facts.data()))
            .flatMap(Mismatch::doubt);
    return facts.data().position().equals(Position.NONE)
        ? KeptDataPolicy.reasonToKeepBrokenCopy(facts.data(), former.get().history(), doubt)
            .or(() -> KeptDataPolicy.reasonToKeepUnlistedSystem(facts.data(), clusterState))
        : doubt;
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
        return Optional.of(
            new Mismatch(
                reason,
                true,
                excess,
                KeptDataPolicy.reasonToKeepExtraWal(history, index, confirmed),
                false));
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
   * Whether an upgrade is being rolled back, and this member must switch to the data directory that
   * it kept from before the upgrade.
   */
  static boolean needsRollback(ClusterState clusterState, DecisionContext context) {
    return isOfAnotherSystem(context.facts().data(), clusterState)
        && context.facts().data().rejoinAttempts().isDue(context.now())
        && clusterState.inSync().copyOf(context.me()).isPresent();
  }

  static Phase rollBack(DecisionContext context) {
    ManualFailoverPolicy.notePlannedChange(context);
    context.warn("switching back to the data from before the upgrade or restore");
    return stop(RejoinStep.STOPPING_TO_ROLL_BACK, context);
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
  private static Optional<String> divergedTimeline(Facts.Data data, ClusterState clusterState) {
    Map<Integer, Lsn> past = data.directory().orElse(Directory.ABSENT).timelineStarts();
    return clusterState.history().stream()
        .filter(r -> !past.getOrDefault(r.timeline(), r.switchLsn()).equals(r.switchLsn()))
        .findFirst()
        .map(
            promotion ->
                "timeline %d began at %s here, and at %s in the cluster"
                    .formatted(
                        promotion.timeline(),
                        past.get(promotion.timeline()),
                        promotion.switchLsn()));
  }

  /**
   * Whether this data directory has begun a promotion that is missing from the history in the
   * cluster state. A promotion that is older than the oldest entry of the history is ignored here.
   * The method {@code mismatch} detects that case separately, because the directory's timeline is
   * then missing from the history.
   */
  private static boolean hasUnknownPromotion(
      Facts.Data data, ClusterState clusterState, MemberId me) {
    return data.directory()
        .flatMap(Directory::promotion)
        .filter(
            begun ->
                clusterState.history().isEmpty()
                    || !clusterState.history().getFirst().epoch().isAfter(begun.epoch()))
        .filter(
            begun ->
                clusterState.history().stream()
                    .noneMatch(
                        promotion ->
                            promotion.primary().equals(me)
                                && promotion.epoch().equals(begun.epoch())
                                && promotion.timeline() == begun.timeline()))
        .isPresent();
  }

  /**
   * Rewinds the data directory if the history shows where it diverged, and otherwise clones it
   * again (S13). A rewind would be unsafe in the other cases, because {@code pg_rewind} cannot
   * distinguish two promotions that created the same timeline number.
   */
  static Phase replace(Mismatch mismatch, MemberId primary, DecisionContext context) {
    boolean rewind =
        mismatch.rewindable() && !context.facts().data().rejoinAttempts().areRewindsUsedUp();
    context.warn(
        "%s: %s", mismatch.reason(), rewind ? "rewinding to " + primary : "cloning the data again");
    context.recordDiscardedWal(mismatch.excess());
    return stop(rewind ? RejoinStep.STOPPING_TO_REWIND : RejoinStep.STOPPING_TO_CLONE, context);
  }

  /**
   * Replaces a data directory that matches the history, but with which PostgreSQL does not start or
   * stream.
   */
  static Phase replace(String reason, DecisionContext context) {
    context.warn("%s: cloning the data again", reason);
    return stop(RejoinStep.STOPPING_TO_CLONE, context);
  }

  /** Replaces a healthy data directory at an operator's request. */
  static Phase reinitialize(DecisionContext context) {
    context.log("cloning the data again, at an operator's request");
    context.forgetRejoinAttempts();
    return stop(RejoinStep.STOPPING_TO_REINITIALIZE, context);
  }

  private static Phase stop(RejoinStep step, DecisionContext context) {
    return context
        .emit(new Effect.AdmitReaders(false), new Effect.Kill())
        .to(new Rejoining(step, context.now()));
  }

  /**
   * Deletes the data from before an upgrade or a restore if the cluster no longer lists that data.
   * The operator may have finished the upgrade or restore while this member was down or cloning.
   */
  static void dropUnlistedFormer(ClusterState clusterState, DecisionContext context) {
    if (clusterState.upgrade().isPresent()
        && clusterState.formerSystem().isEmpty()
        && clusterState.systemId().equals(context.facts().systemId())) {
      context.emit(new Effect.DropFormer());
    }
  }

  static Phase rejoining(Rejoining phase, Event event, DecisionContext context) {
    if (context.facts().stopping()) {
      return DemotionPolicy.stop(true, context);
    }
    return switch (event) {
      case Event.Stopped e when phase.step() == RejoinStep.STOPPING_TO_REWIND -> rewind(context);
      case Event.Stopped e when phase.step() == RejoinStep.STOPPING_TO_CLONE -> copy(context);
      case Event.Stopped e when phase.step() == RejoinStep.STOPPING_TO_REINITIALIZE ->
          clonePrimary(context);
      case Event.Stopped e when phase.step() == RejoinStep.STOPPING_TO_ROLL_BACK ->
          context
              .emit(new Effect.UseFormer())
              .to(new Rejoining(RejoinStep.ROLLING_BACK, context.now()));
      case Event.DirectoryMade e -> {
        context.facts().clusterState().ifPresent(known -> dropUnlistedFormer(known, context));
        context.log(
            switch (phase.step()) {
              case REWINDING -> "rewind complete, starting PostgreSQL";
              case ROLLING_BACK ->
                  "starting PostgreSQL with the data from before the upgrade or restore";
              case CLONING,
                  STOPPING_TO_REWIND,
                  STOPPING_TO_CLONE,
                  STOPPING_TO_REINITIALIZE,
                  STOPPING_TO_ROLL_BACK ->
                  "clone complete, starting PostgreSQL";
            });
        yield context
            .emit(new Effect.Start())
            .to(Standby.begin(ServerState.STARTING, context.now(), context.now()));
      }
      case Event.Failed(Operation operation, String reason)
          when phase.step() == RejoinStep.REWINDING && operation == Operation.REWIND -> {
        Facts facts = context.facts();
        if (facts.copy().isPresent() && !facts.data().rejoinAttempts().areRewindsUsedUp()) {
          context.warn("pg_rewind failed, trying again: %s", reason);
          yield retryLater(context);
        }
        context.warn("rewind failed, cloning instead: %s", reason);
        yield copy(context);
      }
      case Event.Failed(Operation operation, String reason)
          when phase.step() == RejoinStep.CLONING && operation == Operation.CLONE -> {
        context.warn("cloning failed, trying again: %s", reason);
        yield retryLater(context);
      }
      case Event.Failed(Operation operation, String reason)
          when phase.step() == RejoinStep.ROLLING_BACK && operation == Operation.CLONE -> {
        context.warn("the data from before the upgrade or restore cannot be used: %s", reason);
        yield retryLater(context);
      }
      case Event.Ticked due -> phase;
      case Event.FromMembers other -> phase;
      case Event.FromDatabase other -> phase;
      case Event.FromOperator other -> phase;
    };
  }

  private static Phase rewind(DecisionContext context) {
    Optional<MemberId> primary = confirmed(context);
    return primary.isEmpty()
        ? retryLater(context)
        : context.rewind(primary.get()).to(new Rejoining(RejoinStep.REWINDING, context.now()));
  }

  /** Clones another standby if possible, otherwise the primary. */
  static Phase copy(DecisionContext context) {
    return confirmed(context)
        .map(primary -> copy(primary, standbyToClone(primary, context), context))
        .orElseGet(() -> retryLater(context));
  }

  /**
   * Clones the primary. If this standby has joined the in-sync set meanwhile, its data is kept
   * instead, because it may be the only standby that has some commits (S4).
   */
  private static Phase clonePrimary(DecisionContext context) {
    Optional<MemberId> primary = confirmed(context);
    if (primary.isPresent() && !context.facts().isNamed()) {
      return copy(primary.get(), Optional.empty(), context);
    }
    context.warn(
        "the rebuild is cancelled, because %s. This member keeps its data: run regent reinit again",
        primary.isEmpty()
            ? "the primary is unreachable or has just changed"
            : "this standby has rejoined the in-sync set");
    return retryLater(context);
  }

  /**
   * Starts the clone. The new data directory gets a new copy id, so the in-sync set does not
   * mistake it for the old directory (S4).
   */
  private static Phase copy(MemberId primary, Optional<MemberId> standby, DecisionContext context) {
    return context
        .log(
            "cloning the data of %s%s",
            standby.orElse(primary),
            standby.isPresent() ? ", a standby, to reduce the load on " + primary : "")
        .copy(standby.orElse(primary), standby.isEmpty())
        .to(new Rejoining(RejoinStep.CLONING, context.now()));
  }

  /**
   * Returns a reachable in-sync standby to clone instead of the primary, if there is one. Returns
   * empty if {@code regent adopt} has marked an existing database on this member, because that
   * database must be compared with the primary itself.
   */
  private static Optional<MemberId> standbyToClone(MemberId primary, DecisionContext context) {
    Facts facts = context.facts();
    boolean adopting = facts.data().directory().flatMap(Directory::toAdopt).isPresent();
    if (adopting || !facts.data().rejoinAttempts().mayCloneStandby()) {
      return Optional.empty();
    }
    return facts.clusterState().map(ClusterState::inSync).orElse(InSyncSet.EMPTY).copies().stream()
        .map(Copy::member)
        .filter(member -> !member.equals(context.me()) && !member.equals(primary))
        .filter(member -> !facts.lost().contains(member))
        .findFirst();
  }

  /** Becomes a standby again, with the old data directory or without one, and retries later. */
  private static Phase retryLater(DecisionContext context) {
    boolean hasData = context.facts().copy().isPresent();
    return Standby.begin(
        hasData ? ServerState.FAILED : ServerState.ABSENT, context.now(), context.now());
  }

  /**
   * The primary named in the cluster state, if its heartbeats arrive and its promotion is in the
   * history (S13).
   */
  static Optional<MemberId> confirmed(DecisionContext context) {
    return context
        .facts()
        .clusterState()
        .filter(m -> !m.primary().equals(context.me()))
        // After an undo, the history names the old primary again, but its server is stopped.
        .filter(m -> !m.awaitsElectionAfterUndo())
        .filter(m -> context.facts().witnesses().hears(m, context.now()))
        .filter(m -> !m.history().isEmpty() && m.history().getLast().primary().equals(m.primary()))
        .map(ClusterState::primary);
  }
}
