package dev.regent.node.postgres;

import dev.regent.core.values.FetchedWal;
import dev.regent.core.values.ProcessFailure;
import dev.regent.node.addon.api.ServerExtension;
import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.api.Running;
import dev.regent.node.postgres.api.Upstream;
import dev.regent.node.postgres.process.Calls;
import dev.regent.node.postgres.server.Shutdown;
import dev.regent.node.postgres.wal.WalBeginning;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Starts, promotes and stops the server, and admits or blocks its clients. {@code Postgres}
 * documents the methods.
 */
final class ServerOperations {
  /**
   * The deadline for each stage of a fast shutdown. Clients are blocked during the shutdown, so
   * killing the server is better than waiting longer.
   */
  private static final Duration DEMOTE_STAGE_DEADLINE = Duration.ofSeconds(2);

  /**
   * If clients are still blocked this long after a promotion, the background workers are suspended.
   * Most new primaries admit clients sooner.
   */
  private static final Duration WORKER_SUSPENSION_DELAY = Duration.ofSeconds(1);

  private final PostgresSettings settings;
  private final PostgresComponents components;
  private final ReplicationOperations replication;
  private final Generation runs;

  /** Whether the server was promoted, and has not been told to stop since. */
  private volatile BooleanSupplier promoted = () -> false;

  private volatile Running running = new Running("", 0);
  private volatile Position confirmed = Position.NONE;

  ServerOperations(
      PostgresSettings settings,
      PostgresComponents components,
      ReplicationOperations replication,
      Generation runs) {
    this.settings = settings;
    this.components = components;
    this.replication = replication;
    this.runs = runs;
  }

  CompletionStage<Position> start() {
    BooleanSupplier isCurrent = runs.next();
    components.internalWriters.resume();
    Optional<Upstream> lacked = replication.changeUpstream(Optional.empty());
    components.admission.request(settings.startsOpen());
    return Calls.call(
        "starting PostgreSQL",
        Timeouts.LONG,
        () -> components.starts.run(isCurrent, () -> start(lacked, isCurrent)));
  }

  private Position start(Optional<Upstream> lacked, BooleanSupplier isCurrent) throws Exception {
    components.startupCleanup.run();
    components.forgetServer();
    if (!components.postmaster.runs()) {
      components.archivedWal.fetch(lacked, isCurrent);
      requireWal();
    }
    Position position = components.startup.run(isCurrent);
    components.replication.reached(position);
    confirmed = components.confirmedWal.read();
    running = new Running(components.folder.binariesVersion(), running.starts() + 1);
    return position;
  }

  /** Fails if the WAL that recovery needs is missing, in which case the member must be cloned. */
  private void requireWal() throws IOException, InterruptedException {
    Optional<String> missing = WalBeginning.missing(components.folder.data);
    if (missing.isPresent()) {
      replication.reportFailure(ProcessFailure.of(missing.get()));
      throw new PostgresException(missing.get());
    }
  }

  void onExit(Runnable listener) {
    components.postmaster.onExit(listener);
  }

  CompletionStage<PromotionRecord> promote(Epoch epoch, int timeline) {
    BooleanSupplier isCurrent = runs.current();
    return Calls.call(
        "promoting PostgreSQL in epoch " + epoch,
        Timeouts.LONG,
        () -> {
          components.slotRecord.promoting();
          PromotionRecord promotion = components.promotion.under(epoch, timeline, isCurrent);
          for (ServerExtension extension : components.extensions) {
            extension.afterPromotion();
          }
          components.slotRecord.promoted(epoch);
          // The delay must apply again if this server soon becomes a standby again.
          components.walReceiver.catchUp(false);
          promoted = isCurrent;
          suspendInside(WORKER_SUSPENSION_DELAY);
          return promotion;
        });
  }

  void admitInside(boolean clients) {
    if (clients) {
      components.internalWriters.resume();
    } else {
      suspendInside(Duration.ZERO);
    }
  }

  void discardHeldRequests() {
    components.internalWriters.discardHeldRequests();
  }

  /**
   * Suspends the background workers of a primary. Does nothing during a shutdown, because the
   * shutdown would wait for suspended workers.
   */
  private void suspendInside(Duration delay) {
    if (promoted.getAsBoolean()) {
      components.internalWriters.suspend(delay);
    }
    if (!promoted.getAsBoolean()) {
      components.internalWriters.resume();
    }
  }

  CompletionStage<Void> checkpoint() {
    return Calls.run(
        "checkpoint",
        Timeouts.LONG,
        () -> {
          try {
            components.checkpoints.run();
          } finally {
            components.slotCreationPause.endLater();
          }
          components.ownSessions.end();
        });
  }

  CompletionStage<Optional<Position>> stop() {
    return stop(() -> components.shutdown.stop(settings.stopDeadline()));
  }

  /**
   * Shuts the primary down for a handover. If commits are synchronous, each stage of the shutdown
   * gets only a short deadline, because killing the server loses no acknowledged commit. If commits
   * are asynchronous, each stage may take as long as the whole stop deadline.
   */
  CompletionStage<Optional<Position>> demote(Copy successor, Consumer<Position> shutDown) {
    Duration whole = settings.stopDeadline();
    boolean mayLose = PostgresSettings.isAsynchronous(components.synchronousCommit());
    Duration usual = DEMOTE_STAGE_DEADLINE.plus(components.folder.segmentPaddingTime());
    Duration timeout = mayLose || whole.compareTo(usual) < 0 ? whole : usual;
    return stop(
        () -> components.shutdown.demote(successor, new Shutdown.Limits(timeout, whole), shutDown));
  }

  private CompletionStage<Optional<Position>> stop(Callable<Optional<Position>> way) {
    components.internalWriters.discardHeldRequests();
    runs.next();
    components.internalWriters.resume();
    return Calls.call(
        "stopping PostgreSQL",
        settings.stopDeadline().plusSeconds(30),
        () -> {
          components.cancel();
          components.admission.blockBeforeStop();
          return way.call();
        });
  }

  CompletionStage<Void> kill() {
    runs.next();
    replication.killed();
    return Calls.run(
        "killing PostgreSQL",
        Duration.ofSeconds(30),
        () -> {
          components.cancel();
          components.postmaster.kill();
        });
  }

  CompletionStage<Boolean> admit(boolean clients) {
    components.admission.request(clients);
    return Calls.call(
        clients ? "opening client access" : "blocking clients",
        Timeouts.SHORT,
        () -> components.admission.applyAccess(clients));
  }

  Running running() {
    return running;
  }

  CompletionStage<FetchedWal> fetchWal(List<Upstream> members) {
    BooleanSupplier isSameRun = runs.current();
    BooleanSupplier isDetached = replication.forgetUpstream();
    return Calls.call(
        "fetching WAL",
        Timeouts.LONG,
        () -> {
          FetchedWal fetched =
              components.fullReplay.run(
                  components.walReceiver.detach(),
                  members,
                  () -> isSameRun.getAsBoolean() && isDetached.getAsBoolean());
          components.replication.reached(fetched.end());
          return fetched;
        });
  }

  void recordConfirmed(Position position) {
    Thread.ofVirtual().name("confirmed-wal").start(() -> components.confirmedWal.write(position));
  }

  Position confirmed() {
    return confirmed;
  }
}
