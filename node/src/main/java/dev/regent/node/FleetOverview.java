package dev.regent.node;

import dev.regent.node.fleet.ClusterFolder;
import dev.regent.node.fleet.Lines;
import dev.regent.node.fleet.Load;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.status.FleetStatus;
import dev.regent.protocol.status.FleetStatus.Line;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells how the clusters of a {@link Fleet} are, and how much room is left. It changes nothing. */
final class FleetOverview {
  private static final Logger LOG = LoggerFactory.getLogger(FleetOverview.class);

  /** How long a status is shown again: pages and Prometheus ask often. */
  private static final long FRESH_NANOS = 2_000_000_000L;

  /** For longer where there are many, so that whoever looks takes little of the thread. */
  private static final long FRESH_NANOS_EACH = 10_000_000;

  /** Asked all at once, the last clusters' answers would be read too late to count. */
  private static final long BETWEEN_QUESTIONS_NANOS = 1_000_000;

  private static final long FINDINGS_NANOS = 60_000_000_000L;

  private static final long STATUS_SECONDS = 3;

  private final ClusterFolder folder;
  private final Load load;
  private final Supplier<List<Seat>> seats;
  private final Supplier<Map<String, String>> refused;
  private FleetStatus status = FleetStatus.NOTHING;
  private long statusAt = System.nanoTime() - FINDINGS_NANOS;
  private volatile Optional<String> told = Optional.empty();

  /**
   * Has told nothing yet.
   *
   * @param refused why files of the folder are not used, by their clusters' names
   */
  FleetOverview(
      ClusterFolder folder,
      Load load,
      Supplier<List<Seat>> seats,
      Supplier<Map<String, String>> refused) {
    this.folder = folder;
    this.load = load;
    this.seats = seats;
    this.refused = refused;
  }

  /** Measures the load, and logs what has become a trouble. For every few seconds. */
  void watch() {
    load.measure();
    Optional<String> excess = load.excess();
    if (!excess.equals(told)) {
      excess.ifPresentOrElse(
          reason -> LOG.warn("no more clusters fit here: {}", reason),
          () -> LOG.info("more clusters fit here again"));
    }
    told = excess;
    if (isOld()) {
      status(); // So that findings are told even if nobody looks.
    }
  }

  private synchronized boolean isOld() {
    return System.nanoTime() - statusAt > FINDINGS_NANOS;
  }

  /** How all clusters are, as their arbiters see them. Blocks for some seconds at most. */
  synchronized FleetStatus status() {
    if (System.nanoTime() - statusAt
        < Math.max(FRESH_NANOS, seats.get().size() * FRESH_NANOS_EACH)) {
      return status;
    }
    Map<String, String> troubles = new TreeMap<>(refused.get());
    moving()
        .forEach(
            (name, where) ->
                troubles.put(
                    name,
                    "its move to %2$s was interrupted, go on: regent arbiter move %1$s --to %2$s"
                        .formatted(name, where)));
    List<CompletableFuture<Line>> asked = new ArrayList<>();
    for (Seat seat : seats.get()) {
      troubles.remove(seat.cluster().name());
      asked.add(line(seat));
      LockSupport.parkNanos(BETWEEN_QUESTIONS_NANOS);
    }
    List<Line> lines = new ArrayList<>(asked.stream().map(CompletableFuture::join).toList());
    troubles.forEach((name, reason) -> lines.add(Lines.withoutArbiter(name, reason)));
    lines.sort(Lines.WORST_FIRST);
    FleetStatus before = status;
    status = new FleetStatus(lines, told, load.room(seats.get().size()));
    statusAt = System.nanoTime();
    warn(before, status);
    return status;
  }

  /** Says each limit once, when it comes near. */
  private static void warn(FleetStatus before, FleetStatus now) {
    if (now.hasLittleRoom() && !before.hasLittleRoom()) {
      LOG.warn("{}: prepare another arbiter (regent arbiter move)", now.room().orElseThrow());
    }
    if (before.slowElections().isEmpty()) {
      now.slowElections()
          .ifPresent(
              said ->
                  LOG.warn("{}: spread clusters that share a rack over several arbiters", said));
    }
  }

  private Map<String, String> moving() {
    try {
      return folder.moving();
    } catch (IOException e) { // Told by the next look at the folder.
      return Map.of();
    }
  }

  private static CompletableFuture<Line> line(Seat seat) {
    String name = seat.cluster().name();
    NodeSettings settings = seat.cluster().settings();
    Supplier<Line> without = () -> Lines.withoutArbiter(name, seat.trouble());
    return seat.status()
        .map(
            told ->
                told.toCompletableFuture()
                    .thenApply(it -> Lines.of(name, settings.management().page(settings.me()), it))
                    .completeOnTimeout(without.get(), STATUS_SECONDS, TimeUnit.SECONDS)
                    .exceptionally(failure -> Lines.withoutArbiter(name, failure.toString())))
        .orElseGet(() -> CompletableFuture.completedFuture(without.get()));
  }
}
