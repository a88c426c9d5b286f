package dev.regent.core.decision;

import dev.regent.core.decision.HistoryPolicy.Mismatch;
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
import dev.regent.core.decision.state.RejoinAttempts;
import dev.regent.core.values.Retention;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.PromotionRecord;
import java.util.Optional;

/**
 * Repairs a data directory that cannot follow the primary. The directory is rewound if that is
 * safe, and otherwise cloned again.
 */
final class RejoinPolicy {
  private RejoinPolicy() {}

  /** A clone from before the last promotion does not show that another one would diverge too. */
  static void learn(Facts before, DecisionContext context) {
    RejoinAttempts attempts = context.facts().data().rejoinAttempts();
    if (attempts.ofPrimary()
        && (attempts.failedStarts() == 0 || !attempts.isCopyAtFault())
        && !lastPromotion(before).equals(lastPromotion(context.facts()))) {
      context.recordRejoinAttempts(it -> it.withOfPrimary(false));
    }
  }

  private static Optional<Epoch> lastPromotion(Facts facts) {
    return facts.clusterState().flatMap(ClusterState::lastPromotion).map(PromotionRecord::epoch);
  }

  /**
   * Whether an upgrade is being rolled back, and this member must switch to the data directory that
   * it kept from before the upgrade. If that fails while there is a primary, the member is cloned
   * instead, because in strict mode it would stay in the in-sync set for ever.
   */
  static boolean needsRollback(ClusterState clusterState, DecisionContext context) {
    RejoinAttempts attempts = context.facts().data().rejoinAttempts();
    return HistoryPolicy.isOfAnotherSystem(context.facts().data(), clusterState)
        && clusterState.formerSystem().isEmpty()
        && attempts.isDue(context.now())
        && (attempts.failure().isEmpty() || confirmed(context).isEmpty())
        && clusterState.inSync().copyOf(context.me()).isPresent();
  }

  static Phase rollBack(DecisionContext context) {
    ManualFailoverPolicy.notePlannedChange(context);
    context.warn("switching back to the data from before the upgrade or restore");
    return stop(RejoinStep.STOPPING_TO_ROLL_BACK, context);
  }

  /**
   * Rewinds the data directory if the history shows where it diverged, and otherwise clones it
   * again (S13). A rewind would be unsafe in the other cases, because {@code pg_rewind} cannot
   * distinguish two promotions that created the same timeline number.
   */
  static Phase replace(
      Mismatch mismatch, boolean doubtful, MemberId primary, DecisionContext context) {
    boolean rewind =
        mismatch.rewindable()
            && !doubtful
            && !context.facts().data().rejoinAttempts().areRewindsUsedUp();
    context.warn(
        "%s: %s", mismatch.reason(), rewind ? "rewinding to " + primary : "cloning the data again");
    context.recordRejoinAttempts(it -> it.withDiscardedBytes(mismatch.excess()));
    return stop(rewind ? RejoinStep.STOPPING_TO_REWIND : RejoinStep.STOPPING_TO_CLONE, context);
  }

  /**
   * Replaces a data directory that matches the history, but with which PostgreSQL does not start or
   * stream.
   */
  static Phase replace(String reason, DecisionContext context) {
    context.warn("%s: cloning the data again", reason);
    RejoinAttempts attempts = context.facts().data().rejoinAttempts();
    if (attempts.clones() > 0 && attempts.isCopyAtFault() && attempts.failure().isEmpty()) {
      // The status must not promise that the next clone will do what the last one did not.
      String failure = "the last clone was complete, but never streamed: " + reason;
      context.recordRejoinAttempts(it -> it.withFailure(Optional.of(failure)));
    }
    return stop(RejoinStep.STOPPING_TO_CLONE, context);
  }

  /** Replaces a healthy data directory at an operator's request. */
  static Phase reinitialize(DecisionContext context) {
    context.log("cloning the data again, at an operator's request");
    context.recordRejoinAttempts(RejoinAttempts::reset);
    return stop(RejoinStep.STOPPING_TO_REINITIALIZE, context);
  }

  /**
   * Cancels a clone or a rewind at an operator's request. The phase ends only with the work's own
   * result, because that work may be replacing the data directory just now.
   */
  static Phase cancelClone(CommandReply reply, DecisionContext context) {
    if (reply.phase() instanceof Rejoining phase && phase.step() == RejoinStep.REWINDING) {
      context.log("cancelling the rewind, at an operator's request").emit(new Effect.Kill());
      return reply.accept(
          "the rewind of %s is cancelled. Unless the cluster is paused, Regent continues it, or"
              + " clones that member if pg_rewind was past its crash recovery and not finished",
          context.me());
    }
    if (!(reply.phase() instanceof Rejoining phase) || phase.step() != RejoinStep.CLONING) {
      return reply.reject("%s is not being cloned", context.me());
    }
    context.log("cancelling the clone, at an operator's request").emit(new Effect.Kill());
    return reply.accept(
        "the clone of %s is cancelled. If that member cannot follow the primary without a clone,"
            + " Regent begins another one unless you run regent pause",
        context.me());
  }

  private static Phase stop(RejoinStep step, DecisionContext context) {
    context.recordRejoinAttempts(it -> it.withKept(Optional.empty()));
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
        String made =
            phase.step() == RejoinStep.REWINDING
                ? "rewind complete"
                : "the data directory is ready";
        context.log(
            phase.step() == RejoinStep.ROLLING_BACK
                ? "starting PostgreSQL with the data from before the upgrade or restore"
                : made + ", starting PostgreSQL");
        context.emit(new Effect.Start());
        yield Standby.begin(ServerState.STARTING, context.now(), context.now());
      }
      case Event.Failed(Operation operation, String reason)
          when phase.step() == RejoinStep.REWINDING && operation == Operation.REWIND -> {
        Facts facts = context.facts();
        if (facts.paused()) {
          context.warn("the rewind has ended, and the cluster is paused: %s", reason);
          yield retryLater(context);
        }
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
    if (primary.isEmpty()) {
      return retryLater(context);
    }
    // The cluster state may have changed while PostgreSQL was stopping.
    Retention retention = KeptDataPolicy.retention(context.facts(), context.me());
    if (retention.scope() != Retention.Scope.WAL) {
      return copy(context);
    }
    // The directory may be gone at any time after its replacement has been requested.
    context.recordData(context.facts().data().of(Directory.ABSENT));
    context.recordRejoinAttempts(RejoinAttempts::rewinding);
    context.emit(
        new Effect.BlockUpstream(Optional.empty()), new Effect.Rewind(primary.get(), retention));
    return new Rejoining(RejoinStep.REWINDING, context.now());
  }

  /** Clones another standby if possible, otherwise the primary. */
  static Phase copy(DecisionContext context) {
    Retention retention = KeptDataPolicy.retention(context.facts(), context.me());
    return confirmed(context)
        .map(primary -> copy(primary, standbyToClone(primary, context), retention, context))
        .orElseGet(() -> retryLater(context));
  }

  /**
   * Clones the primary. If this standby has joined the in-sync set meanwhile, its data is kept
   * instead, because it may be the only standby that has some commits (S4).
   */
  private static Phase clonePrimary(DecisionContext context) {
    Optional<MemberId> primary = confirmed(context);
    if (primary.isPresent() && !context.facts().isNamed()) {
      return copy(primary.get(), Optional.empty(), Retention.NONE, context);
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
  private static Phase copy(
      MemberId primary, Optional<MemberId> standby, Retention retention, DecisionContext context) {
    MemberId source = standby.orElse(primary);
    String why = standby.isPresent() ? ", a standby, to reduce the load on " + primary : "";
    if (context.facts().data().isToBeAdopted()) {
      context.log("comparing the existing database with %s, to adopt it without a clone", source);
    } else {
      context.log("cloning the data of %s%s", source, why);
    }
    context.recordRejoinAttempts(it -> it.cloning(standby.isEmpty()));
    context.emit(new Effect.BlockUpstream(Optional.empty()), new Effect.Clone(source, retention));
    return new Rejoining(RejoinStep.CLONING, context.now());
  }

  /**
   * Returns a reachable in-sync standby to clone instead of the primary, if there is one. Returns
   * empty if {@code regent adopt} has marked an existing database on this member, because that
   * database must be compared with the primary itself.
   */
  private static Optional<MemberId> standbyToClone(MemberId primary, DecisionContext context) {
    Facts facts = context.facts();
    // Only the primary is known to have an intact copy of a damaged file.
    boolean repairs = facts.health().fault().found().isPresent();
    if (facts.data().isToBeAdopted()
        || repairs
        || !facts.data().rejoinAttempts().mayCloneStandby()) {
      return Optional.empty();
    }
    return facts.clusterState().map(ClusterState::inSync).orElse(InSyncSet.EMPTY).members().stream()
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
        // The primary may already run the upgraded or restored database, which is not recorded yet.
        .filter(m -> m.nextSystem().isEmpty())
        .filter(context::hears)
        .filter(m -> !m.history().isEmpty() && m.history().getLast().primary().equals(m.primary()))
        .map(ClusterState::primary);
  }
}
