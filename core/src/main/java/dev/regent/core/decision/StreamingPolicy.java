package dev.regent.core.decision;

import dev.regent.core.decision.HistoryPolicy.Mismatch;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Phase.UpstreamChange;
import dev.regent.core.decision.state.RejoinAttempts;
import dev.regent.core.values.ProcessFailure;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;

/** Makes a standby stream from the primary, and decides what to do if it cannot. */
final class StreamingPolicy {
  private StreamingPolicy() {}

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  static Phase follow(Standby phase, ClusterState clusterState, DecisionContext context) {
    Facts.Data data = context.facts().data();
    if (RejoinPolicy.confirmed(context).isEmpty()
        || phase.moving()
        || context.facts().snapshotCheck().busy()) {
      return phase;
    }
    boolean due =
        data.rejoinAttempts().isDue(context.now())
            && !clusterState.paused()
            && data.shortage().isEmpty();
    boolean repairs = !context.facts().health().fault().reportsOnly();
    if (phase.server() == ServerState.ABSENT) {
      return due && (repairs || context.facts().damage().isEmpty())
          ? RejoinPolicy.copy(context)
          : phase;
    }
    boolean named = context.facts().isNamedIn(clusterState);
    // In strict mode the last standby stays in the in-sync set, even if it cannot be promoted.
    boolean free = !named || context.rules().commits().strict();
    if (phase.server() == ServerState.FAILED
        && data.rejoinAttempts().isBroken()
        && due
        && free
        && repairs) {
      return RejoinPolicy.replace("PostgreSQL does not start: " + lastError(context), context);
    }
    if (!phase.isRunning()
        || context.facts().witnesses().detached().isAfter(clusterState.epoch())) {
      return phase;
    }
    Optional<Mismatch> mismatch =
        HistoryPolicy.mismatch(context.facts(), clusterState, context.me());
    Optional<String> doubt =
        mismatch.flatMap(
            it -> KeptDataPolicy.doubt(it, context.facts(), clusterState, context.me()));
    boolean doubtful = doubt.isPresent();
    boolean diverged = doubtful && hasDiverged(mismatch.orElseThrow(), named, data);
    if (!diverged && (mismatch.isEmpty() || doubtful || named)) {
      return stream(phase, clusterState, due && !named, context);
    }
    // If a fresh clone of the primary contradicts the history, the next one would do so too.
    boolean futile = diverged && data.rejoinAttempts().ofPrimary();
    if (due && !named && !futile && !mayHaveDelayedWal(phase, context)) {
      return RejoinPolicy.replace(
          mismatch.orElseThrow(), doubtful, clusterState.primary(), context);
    }
    return diverged
        ? isolate(
            phase,
            mismatch.orElseThrow().reason() + ", and " + doubt.orElseThrow(),
            clusterState,
            context)
        : phase;
  }

  /** Keeps a diverged copy away from the primary and from readers until it is set aside (S16). */
  private static Standby isolate(
      Standby phase, String divergence, ClusterState clusterState, DecisionContext context) {
    RejoinAttempts attempts = context.facts().data().rejoinAttempts();
    String reason =
        divergence + attempts.failure().map(it -> "; the clone has failed: " + it).orElse("");
    if (attempts.kept().isEmpty()) {
      context.warn("the data here may contain commits that the primary lacks: %s", reason);
    }
    context.recordRejoinAttempts(it -> it.withKept(Optional.of(reason)));
    if (context.facts().data().readers()) {
      context.emit(new Effect.AdmitReaders(false));
    }
    return phase.upstream().isPresent()
        ? context
            .emit(new Effect.Detach(clusterState.epoch()))
            .to(phase.withoutUpstream(context.now()))
        : phase;
  }

  /**
   * Whether this may be a delayed standby with WAL that it has not replayed yet. Such a standby is
   * not rewound or cloned yet, because that would bypass the replay delay. Whether such WAL exists
   * is unknown until the first poll after PostgreSQL starts. Until then, for a limited time, every
   * standby in another site is assumed to have such WAL.
   */
  private static boolean mayHaveDelayedWal(Standby phase, DecisionContext context) {
    Facts.Data data = context.facts().data();
    return data.remote().backlog()
        || (context.rules().isRemote(context.me())
            && data.replayed().equals(Lsn.ZERO)
            && phase.since().isNewerThan(context.rules().timing().timeout(), context.now()));
  }

  /**
   * Whether the mismatch is certain to keep this standby from following the primary. WAL beyond the
   * start of the new timeline proves a divergence only if the standby has replayed it. Unreplayed
   * WAL may be just the first part of a record that the old primary never completed, and PostgreSQL
   * overwrites such WAL automatically.
   */
  private static boolean hasDiverged(Mismatch mismatch, boolean inSync, Facts.Data data) {
    if (!mismatch.rewindable()) {
      return !inSync || mismatch.rival();
    }
    return mismatch.isReplayed(data) && !(inSync && data.receiving());
  }

  private static String lastError(DecisionContext context) {
    RejoinAttempts attempts = context.facts().data().rejoinAttempts();
    return attempts.lastError().map(ProcessFailure::sentence).orElse("its log does not say why");
  }

  private static Phase stream(
      Standby phase, ClusterState clusterState, boolean mayBeReplaced, DecisionContext context) {
    Moment now = context.now();
    MemberId primary = clusterState.primary();
    if (!phase.upstream().equals(Optional.of(primary))) {
      boolean held =
          context.facts().data().shortage().isPresent()
              || (phase.upstreamChange() == UpstreamChange.FAILED
                  && !phase.since().isOlderThan(RETRY_DELAY, now));
      if (held) {
        return phase;
      }
      context.recordRejoinAttempts(it -> it.withKept(Optional.empty()));
      return context
          .log(
              "following primary %s, epoch %s (each new primary has a higher one)",
              primary, clusterState.epoch())
          .emit(new Effect.BlockUpstream(Optional.empty()), new Effect.Follow(primary))
          .to(phase.movingTo(primary, now));
    }
    if (context.facts().data().receiving()) {
      boolean isDelayed = !context.facts().data().remote().delay().isZero();
      boolean hasLostRows = context.facts().health().fault().hasLostRows();
      if (!context.facts().data().readers() && !isDelayed && !hasLostRows) {
        // S9: read-only clients are admitted only while the standby streams from the primary named
        // in the cluster state.
        // They can connect before the fence has reported back, so that is noted at once.
        context.recordData(context.facts().data().withReaders(true));
        context.emit(new Effect.AdmitReaders(true));
      } else if (context.facts().data().readers() && isDelayed) {
        // Readers of a delayed standby would see old rows.
        context.emit(new Effect.AdmitReaders(false));
      }
      setSyncStandbysAhead(clusterState, context);
      return phase.moved(true, now);
    }
    if (context.facts().data().remote().backlog()) {
      // PostgreSQL reconnects automatically once it has replayed its delayed WAL.
      return phase.moved(true, now);
    }
    if (context.facts().data().shortage().isPresent()
        && phase.since().isOlderThan(RETRY_DELAY, now)) {
      // Disconnect, because on a full disk the WAL receiver would fetch the same WAL ten times a
      // second without reporting anything.
      return context
          .warn(
              "the disk is full: disconnected from primary %s until there is space for" + " WAL",
              primary)
          .emit(new Effect.BlockUpstream(Optional.of(primary)))
          .to(phase.withoutUpstream(now));
    }
    Duration timeout = context.rules().timing().timeout();
    if (!phase.since().isOlderThan(timeout, now) || clusterState.isUpgrading()) {
      return phase;
    }
    String reason =
        "no WAL from primary %s for %d s: %s"
            .formatted(primary, timeout.toSeconds(), lastError(context));
    RejoinAttempts rejoinAttempts = context.facts().data().rejoinAttempts();
    if (mayBeReplaced && rejoinAttempts.mayRestartHelp()) {
      context.warn("%s; restarting PostgreSQL, which then reads WAL from the archive", reason);
      context.recordRejoinAttempts(it -> it.withRestarted(true));
      context.emit(new Effect.AdmitReaders(false), new Effect.Kill());
      return phase.withServerState(ServerState.STOPPING, now);
    }
    if (rejoinAttempts.isCopyAtFault()) {
      return mayBeReplaced ? RejoinPolicy.replace(reason, context) : phase;
    }
    return context.warn("%s; reconnecting", reason).to(phase.withoutUpstream(now));
  }

  /**
   * Sets {@code synchronous_standby_names} in advance to the list that this standby would need as
   * primary (S7). A failure is not retried, because the promotion sets the list if necessary.
   */
  private static void setSyncStandbysAhead(ClusterState clusterState, DecisionContext context) {
    InSyncSet needed =
        context.facts().copy().map(clusterState.inSync()::without).orElse(InSyncSet.EMPTY);
    if (!context.facts().data().syncStandbysAhead().equals(Optional.of(needed))) {
      context.recordData(context.facts().data().withSyncStandbysAhead(Optional.of(needed)));
      context.emit(new Effect.SetSyncStandbys(needed));
    }
  }
}
