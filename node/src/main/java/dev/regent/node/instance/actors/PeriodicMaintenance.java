package dev.regent.node.instance.actors;

import dev.regent.node.instance.api.Postgres;
import dev.regent.node.jobs.Poller;
import dev.regent.node.postgres.values.Upstream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the maintenance jobs of the local PostgreSQL periodically, such as updating its replication
 * slots. If the list of the other data members has changed, each run first passes the new list to
 * {@code Replication.peers}, until that call succeeds.
 */
public final class PeriodicMaintenance {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicMaintenance.class);

  private final Function<List<Upstream>, CompletionStage<Void>> peers;
  private final Supplier<CompletionStage<Void>> maintenance;

  /** The other data members, if they still have to be passed to PostgreSQL. */
  private final AtomicReference<@Nullable List<Upstream>> changedPeers = new AtomicReference<>();

  /** The last logged error from passing the data members to PostgreSQL. */
  private volatile String lastError = "";

  /**
   * Creates the periodic maintenance for one PostgreSQL server. The two arguments are normally
   * {@code Replication.peers}, which sets the other data members, and {@link
   * Postgres#runMaintenance}, which runs the jobs.
   */
  public PeriodicMaintenance(
      Function<List<Upstream>, CompletionStage<Void>> peers,
      Supplier<CompletionStage<Void>> maintenance) {
    this.peers = peers;
    this.maintenance = maintenance;
  }

  /** Creates an actor that runs the maintenance jobs once a period. */
  public Behavior<Poller.Command> every(Duration period) {
    return Poller.create(Duration.ZERO, period, this::runOnce, (done, failure) -> {});
  }

  /** Sets the other data members. They are passed to PostgreSQL before the next run of the jobs. */
  public void setPeers(List<Upstream> others) {
    changedPeers.set(others);
  }

  private CompletionStage<Void> runOnce() {
    List<Upstream> others = changedPeers.get();
    CompletionStage<Void> peersSet =
        others == null
            ? CompletableFuture.completedStage(null)
            : peers.apply(others).handle((done, failure) -> onPeersSet(others, failure));
    // The jobs run even if pg_hba.conf cannot be written.
    return peersSet
        .thenCompose(any -> maintenance.get())
        .exceptionally(PeriodicMaintenance::failed);
  }

  private @Nullable Void onPeersSet(List<Upstream> others, @Nullable Throwable failure) {
    String reason = failure == null ? "" : OperationResults.reason(failure);
    if (failure == null) {
      changedPeers.compareAndSet(others, null);
    } else if (!reason.equals(lastError)) {
      LOG.warn("{}; trying again", reason);
    }
    lastError = reason;
    return null;
  }

  private static @Nullable Void failed(Throwable failure) {
    LOG.debug(OperationResults.reason(failure));
    return null;
  }
}
