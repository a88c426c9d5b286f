package dev.regent.node.postgres.actors;

import dev.regent.node.postgres.api.Postgres;
import dev.regent.node.postgres.api.Upstream;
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
 * Maintains the replication slots of the local PostgreSQL periodically. If the list of the other
 * data members has changed, each run first passes the new list to {@link Postgres#peers}, until
 * that call succeeds.
 */
public final class SlotKeeping {
  private static final Logger LOG = LoggerFactory.getLogger(SlotKeeping.class);

  private final Function<List<Upstream>, CompletionStage<Void>> peers;
  private final Supplier<CompletionStage<Void>> slots;

  /** The other data members, if they still have to be passed to PostgreSQL. */
  private final AtomicReference<@Nullable List<Upstream>> changedPeers = new AtomicReference<>();

  /** The last logged error from passing the data members to PostgreSQL. */
  private volatile String complaint = "";

  /**
   * Creates the slot maintenance for one PostgreSQL server.
   *
   * @param peers sets the other data members, normally {@link Postgres#peers}
   * @param slots updates the slots, normally {@link Postgres#runMaintenance}
   */
  public SlotKeeping(
      Function<List<Upstream>, CompletionStage<Void>> peers,
      Supplier<CompletionStage<Void>> slots) {
    this.peers = peers;
    this.slots = slots;
  }

  /** Creates an actor that updates the slots once a period. */
  public Behavior<Repeated.Command> every(Duration period) {
    return Repeated.create(Duration.ZERO, period, this::keep, (done, failure) -> {});
  }

  /**
   * Sets the other data members. They are passed to PostgreSQL before the next update of the slots.
   */
  public void serve(List<Upstream> others) {
    changedPeers.set(others);
  }

  private CompletionStage<Void> keep() {
    List<Upstream> others = changedPeers.get();
    CompletionStage<Void> peersSet =
        others == null
            ? CompletableFuture.completedStage(null)
            : peers.apply(others).handle((done, failure) -> onPeersSet(others, failure));
    // The slots are updated even if a member's name cannot be resolved.
    return peersSet.thenCompose(any -> slots.get()).exceptionally(SlotKeeping::failed);
  }

  private @Nullable Void onPeersSet(List<Upstream> others, @Nullable Throwable failure) {
    String reason = failure == null ? "" : Report.reason(failure);
    if (failure == null) {
      changedPeers.compareAndSet(others, null);
    } else if (!reason.equals(complaint)) {
      LOG.warn("{}; trying again", reason);
    }
    complaint = reason;
    return null;
  }

  private static @Nullable Void failed(Throwable failure) {
    LOG.debug(Report.reason(failure));
    return null;
  }
}
