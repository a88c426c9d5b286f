package dev.regent.core.decision;

import dev.regent.core.decision.primary.PrimaryCopy;
import dev.regent.core.decision.state.ClusterStateUpdate;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Elections;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Event.Operation;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.ForcedPromotion;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.DemotionReason;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.PromotionStep;
import dev.regent.core.decision.state.VoteRound;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.ClusterStateBuilder;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Promotes an elected member: records the cluster state, sets the synchronous standbys, promotes
 * PostgreSQL, and records the promotion.
 */
final class PromotionPolicy {
  private PromotionPolicy() {}

  /**
   * How long PostgreSQL may fail to answer during a promotion. The time is short, because no
   * clients are served meanwhile and another member may be able to take over. It doubles after each
   * timeout, because on a busy machine every attempt could otherwise end the same way.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final Duration LONGEST_TIMEOUT = Duration.ofSeconds(30);

  /** Creates a new cluster, with this member as its primary. */
  static Phase foundCluster(DecisionContext context) {
    Directory directory = context.facts().data().directory().orElse(Directory.ABSENT);
    context.log(
        "no member has data, and none knows of an existing cluster: creating a new cluster here%s",
        directory.toAdopt().map(system -> ", with the existing database " + system).orElse(""));
    Epoch first = new Epoch(directory.timelineStarts().keySet().stream().reduce(1, Integer::max));
    return begin(
        ClusterState.founding(first, context.me(), context.rules().initialVoters()), context);
  }

  static Phase begin(ClusterState first, DecisionContext context) {
    context.emit(new Effect.AdmitReaders(false)); // S9: readers are blocked before the promotion.
    return Promoting.begin(
        ClusterStateUpdate.begin(ReusedEpochPolicy.replaceRivalPromotion(first, context), context));
  }

  static Phase promoting(Promoting before, Event event, DecisionContext context) {
    Promoting phase =
        before.renewal().isPresent() ? before : before.update(before.update().resendIfDue(context));
    if (context.facts().stopping()) {
      return DemotionPolicy.stop(true, context);
    }
    // S3: a member whose PostgreSQL hangs must not stay primary for ever.
    boolean serverIsNeeded = phase.step().compareTo(PromotionStep.SETTING_SYNC_STANDBYS) >= 0;
    Elections elections = context.facts().elections();
    Duration timeout = Durations.backoff(TIMEOUT, elections.promotionTimeouts(), LONGEST_TIMEOUT);
    if (serverIsNeeded && context.facts().health().isFatalAfter(timeout)) {
      if (!context.facts().health().stopped()) { // A suspended server does not need more time.
        context.recordElections(elections.withPromotionTimeouts(elections.promotionTimeouts() + 1));
      }
      context.warn(
          "PostgreSQL does not answer during its promotion, killing it: %s",
          context.facts().health().reason());
      return DemotionPolicy.demote(DemotionReason.FAILED, phase.clusterState(), context);
    }
    return switch (event) {
      case Event.Answered answer -> answered(phase, answer, context);
      case Event.DirectoryMade(Directory made) when phase.step() == PromotionStep.INITIALIZING ->
          phase.clusterState().nextSystem().isPresent()
              ? context.emit(new Effect.Start()).to(phase.withStep(PromotionStep.STARTING))
              : recordSystem(phase, made, context);
      case Event.WalFetched e when phase.step() == PromotionStep.FETCHING_WAL ->
          fetched(phase, e.result().failures(), context);
      case Event.Failed(Operation operation, String reason)
          when operation == Operation.FETCH_WAL && phase.step() == PromotionStep.FETCHING_WAL -> {
        context.warn("fetching WAL failed, and the promotion continues: %s", reason);
        yield fetched(phase, List.of("fetching failed"), context);
      }
      case Event.Started e when phase.step() == PromotionStep.STARTING ->
          setSyncStandbys(phase, context);
      // The list is set again if a reload has changed it in the meantime.
      case Event.SyncStandbysSet e when phase.step() == PromotionStep.SETTING_SYNC_STANDBYS ->
          setSyncStandbys(phase, context);
      case Event.ReaderAccessChanged e
          when phase.step() == PromotionStep.SETTING_SYNC_STANDBYS
              && areSyncStandbysSet(phase, context) ->
          promote(phase, context);
      case Event.Promoted(PromotionRecord promotion)
          when phase.step() == PromotionStep.PROMOTING -> {
        context.log(
            "PostgreSQL promoted: timeline %d begins at %s",
            promotion.timeline(), promotion.switchLsn());
        // S13: the promotion is recorded before clients are admitted.
        Promoting promoted = phase.promoted(promotion);
        if (phase.renewal().isPresent()) { // The promotion is recorded together with the new epoch.
          yield promoted;
        }
        ClusterStateUpdate update =
            phase.clusterState().history().contains(promotion)
                ? phase.update()
                : record(promotion, phase, context);
        yield update.isCommitted()
            ? PrimaryPolicy.begin(update.clusterState(), promotion, context)
            : promoted.update(update);
      }
      case Event.Failed(Operation operation, String reason)
          when operation == operationOf(phase) -> {
        context.warn(
            "%s failed, giving up epoch %s: %s",
            operation.description(), phase.clusterState().epoch(), reason);
        yield DemotionPolicy.demote(DemotionReason.FAILED, phase.clusterState(), context);
      }
      case Event.Exited e -> {
        context.warn("PostgreSQL exited during its promotion; restarting it in recovery");
        yield DemotionPolicy.demote(DemotionReason.FAILED, phase.clusterState(), context);
      }
      case Event.Ticked due -> advanceRenewal(phase, context);
      case Event.FromMembers other -> advanceRenewal(phase, context);
      case Event.FromDatabase other -> advanceRenewal(phase, context);
      case Event.FromOperator other -> advanceRenewal(phase, context);
    };
  }

  /**
   * Returns the operation that the current step waits for, or null if a failure in this step does
   * not end the promotion. The caller ignores the failure of any other operation, because that
   * operation belongs to an earlier step.
   */
  private static @Nullable Operation operationOf(Promoting phase) {
    return switch (phase.step()) {
      case INITIALIZING ->
          phase.clusterState().nextSystem().isPresent() ? Operation.UPGRADE : Operation.INITIALIZE;
      case STARTING -> Operation.START;
      case SETTING_SYNC_STANDBYS -> Operation.SET_SYNC_STANDBYS;
      case PROMOTING -> Operation.PROMOTE;
      case RECORDING_ELECTION, RECORDING_SYSTEM, FETCHING_WAL, RECORDING_PROMOTION -> null;
    };
  }

  /**
   * Asks for re-election if a witness has promised a higher epoch, because that witness refuses all
   * revisions of the current epoch (S12). The completed steps of the promotion remain valid.
   */
  private static Phase advanceRenewal(Promoting phase, DecisionContext context) {
    boolean elected =
        phase.renewal().filter(it -> it.stage() == VoteRound.Stage.ELECTED).isPresent();
    if (phase.update().isCommitted() || (!elected && ElectionDelayPolicy.delaysRenewal(context))) {
      return phase;
    }
    ClusterState own = phase.clusterState();
    Optional<VoteRound> votes = VoteRound.advanceRenewal(phase.renewal(), own, context);
    return votes
        .flatMap(it -> it.renewed(own, context))
        .map(next -> phase.promotion().map(made -> withPromotion(made, next, context)).orElse(next))
        .map(next -> phase.update(ClusterStateUpdate.begin(next, context)))
        .orElseGet(() -> phase.withRenewal(votes));
  }

  private static Phase answered(Promoting phase, Event.Answered answer, DecisionContext context) {
    if (phase.renewal().isPresent()) {
      return advanceRenewal(
          phase.withRenewal(phase.renewal().map(votes -> votes.answered(answer, context))),
          context);
    }
    if (answer.round() == phase.update().round()
        && answer.answer() instanceof Answer.Refused no
        && (no.reason() == Refusal.OUTDATED || no.reason() == Refusal.RESIGNED)) {
      // S19: the witness will never accept this revision, so repeating it would not help.
      context.warn(
          "giving up epoch %s: the witness record of %s shows that the epoch has already been used",
          phase.clusterState().epoch(), answer.from());
      return DemotionPolicy.demote(DemotionReason.FAILED, phase.clusterState(), context);
    }
    Optional<ClusterStateUpdate> recorded = phase.update().answered(answer, context);
    if (recorded.isEmpty()) {
      return advanceRenewal(phase, context);
    }
    boolean before = phase.update().isCommitted();
    Promoting next = phase.update(recorded.get());
    return !before && recorded.get().isCommitted() ? committed(next, context) : next;
  }

  private static Phase committed(Promoting phase, DecisionContext context) {
    ClusterState clusterState = phase.clusterState();
    context.emit(Effect.SendHeartbeats.under(clusterState));
    return switch (phase.step()) {
      case RECORDING_ELECTION -> {
        if (clusterState.nextSystem().isPresent()
            && !PrimaryCopy.isUpgraded(clusterState, context.facts())) {
          Effect use =
              clusterState.isRestoring() ? new Effect.UseRestored() : new Effect.UseUpgraded();
          yield context.emit(use).to(phase.withStep(PromotionStep.INITIALIZING));
        }
        if (clusterState.isForcedPromotionPending()) {
          yield context
              .emit(fetchWal(clusterState, context))
              .to(phase.withStep(PromotionStep.FETCHING_WAL));
        }
        if (clusterState.systemId().isPresent()) {
          yield setSyncStandbys(phase, context);
        }
        Optional<Directory> made = context.facts().data().directory().filter(Directory::isPresent);
        yield made.isPresent()
            ? recordSystem(phase, made.get(), context)
            : context.emit(new Effect.Initialize()).to(phase.withStep(PromotionStep.INITIALIZING));
      }
      case RECORDING_SYSTEM ->
          context.emit(new Effect.Start()).to(phase.withStep(PromotionStep.STARTING));
      case RECORDING_PROMOTION ->
          PrimaryPolicy.begin(clusterState, phase.promotion().orElseThrow(), context);
      case INITIALIZING, STARTING, FETCHING_WAL, SETTING_SYNC_STANDBYS, PROMOTING -> phase;
    };
  }

  private static Phase fetched(Promoting phase, List<String> failures, DecisionContext context) {
    PossibleLoss.conclude(phase.clusterState(), failures, context);
    return setSyncStandbys(phase, context);
  }

  private static boolean areSyncStandbysSet(Promoting phase, DecisionContext context) {
    InSyncSet needed = Predecessor.standbys(phase.clusterState(), context);
    return context.facts().data().syncStandbys().equals(Optional.of(needed));
  }

  private static Phase promote(Promoting phase, DecisionContext context) {
    if (context.facts().data().readers()) {
      // S9: read-only clients must be disconnected before PostgreSQL accepts writes.
      return phase.withStep(PromotionStep.SETTING_SYNC_STANDBYS);
    }
    context.promote(phase.clusterState());
    Promoting next = phase.withStep(PromotionStep.PROMOTING);
    Optional<PromotionRecord> expected = expectedPromotion(context);
    if (expected.isPresent()) { // This copy has all of the old primary's WAL.
      context.recordSnapshotCheck(context.facts().snapshotCheck().withPassed(true));
      if (phase.clusterState().nextSystem().isEmpty()
          && context.facts().data().backlog().isEmpty()) {
        return next.update(record(expected.get(), phase, context));
      }
    }
    return next.update(phase.update());
  }

  private static ClusterStateUpdate record(
      PromotionRecord promotion, Promoting phase, DecisionContext context) {
    return ClusterStateUpdate.begin(
        withPromotion(promotion, phase.clusterState(), context), context);
  }

  private static ClusterState withPromotion(
      PromotionRecord promotion, ClusterState clusterState, DecisionContext context) {
    return clusterState.nextSystem().isPresent()
        ? clusterState.upgraded(promotion)
        : ClusterStateBuilder.from(clusterState)
            .inSync(Predecessor.standbys(clusterState, context))
            .build()
            .withPromotion(
                SnapshotPolicy.marked(promotion, clusterState, context.facts()),
                context.rules().promotions());
  }

  /**
   * Predicts the record of this promotion, if possible. After a clean shutdown the old primary
   * reports where its WAL ends (S14). If this member has all of that WAL, its new timeline will
   * begin at that position. The witnesses can then record the promotion while PostgreSQL is still
   * being promoted.
   */
  private static Optional<PromotionRecord> expectedPromotion(DecisionContext context) {
    Facts.Data data = context.facts().data();
    Lsn end = data.position().lsn();
    return context
        .facts()
        .witnesses()
        .resignation()
        .flatMap(Resignation::finalPosition)
        .filter(data.position()::equals)
        .flatMap(told -> data.directory().flatMap(Directory::promotion))
        .map(it -> new PromotionRecord(it.epoch(), context.me(), it.timeline(), end));
  }

  private static Phase recordSystem(Promoting phase, Directory made, DecisionContext context) {
    String systemId = made.systemId().orElseThrow();
    ClusterStateUpdate update =
        ClusterStateUpdate.begin(phase.clusterState().withSystemId(systemId), context);
    return phase.withStep(PromotionStep.RECORDING_SYSTEM).update(update);
  }

  /**
   * S7: the synchronous standbys are set before the promotion. Usually the standby has already set
   * them in advance.
   */
  private static Phase setSyncStandbys(Promoting phase, DecisionContext context) {
    if (areSyncStandbysSet(phase, context)) {
      return promote(phase, context);
    }
    return context
        .emit(new Effect.SetSyncStandbys(Predecessor.standbys(phase.clusterState(), context)))
        .to(phase.withStep(PromotionStep.SETTING_SYNC_STANDBYS));
  }

  /**
   * Fetches WAL from every data member that the operator has not listed in {@code --off}. If this
   * node has restarted since the forced promotion was requested, it no longer has that list. It
   * then asks the data members of its own site, except the old primary.
   */
  private static Effect fetchWal(ClusterState state, DecisionContext context) {
    Optional<Set<MemberId>> off = context.facts().forced().map(ForcedPromotion::off);
    MemberId oldPrimary = state.history().getLast().primary();
    return new Effect.FetchWal(
        context.rules().data().stream()
            .filter(member -> !member.equals(context.me()))
            .filter(
                member ->
                    off.map(it -> !it.contains(member))
                        .orElse(!context.rules().isRemote(member) && !member.equals(oldPrimary)))
            .toList());
  }
}
