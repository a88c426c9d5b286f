package dev.regent.node.addon.fleet.process;

import dev.regent.core.decision.state.Durations;
import dev.regent.node.addon.fleet.clusters.ClusterFiles;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.status.FleetStatus;
import dev.regent.protocol.status.FleetStatus.Line;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the status of a {@link SharedArbiter}'s clusters and its remaining capacity. */
final class FleetOverview {
  private static final Logger LOG = LoggerFactory.getLogger(FleetOverview.class);

  /**
   * The minimum time for which the status is cached, because the web UI and Prometheus poll often.
   */
  private static final Duration MIN_CACHE_TIME = Duration.ofSeconds(2);

  /** The cache time grows by this much per cluster, because a refresh queries every cluster. */
  private static final Duration CACHE_TIME_PER_CLUSTER = Duration.ofMillis(10);

  /**
   * The pause between the status requests for two clusters. If all requests were sent at once, the
   * last answers would miss their deadline.
   */
  private static final Duration REQUEST_SPACING = Duration.ofMillis(1);

  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);

  private static final long STATUS_TIMEOUT_SECONDS = 3;

  private final ClusterFiles folder;
  private final ResourceMonitor load;
  private final Supplier<List<ClusterSupervisor>> supervisors;
  private final Supplier<Map<String, String>> refused;
  private FleetStatus status = FleetStatus.NOTHING;
  private final Deadline nextRefresh = Deadline.expired(REFRESH_INTERVAL);
  private volatile Optional<String> overload = Optional.empty();

  /**
   * Creates the overview.
   *
   * @param refused returns the configuration files that the arbiter has rejected, as a map from the
   *     cluster name to the reason
   */
  FleetOverview(
      ClusterFiles folder,
      ResourceMonitor load,
      Supplier<List<ClusterSupervisor>> supervisors,
      Supplier<Map<String, String>> refused) {
    this.folder = folder;
    this.load = load;
    this.supervisors = supervisors;
    this.refused = refused;
  }

  /** Measures the load and logs new problems. Call it every few seconds. */
  void watch() {
    load.measure();
    Optional<String> excess = load.excess();
    if (!excess.equals(overload)) {
      excess.ifPresentOrElse(
          reason -> LOG.warn("this arbiter has no capacity for more clusters: {}", reason),
          () -> LOG.info("this arbiter has capacity for more clusters again"));
    }
    overload = excess;
    if (nextRefresh.hasPassed()) {
      status(); // Refreshing the status logs new findings, even if no client asks for it.
    }
  }

  /**
   * Returns the status of every cluster in this process, as seen by the arbiter member that runs
   * here for that cluster. Blocks for a few seconds at most.
   */
  synchronized FleetStatus status() {
    Duration cacheTime = Durations.times(supervisors.get().size(), CACHE_TIME_PER_CLUSTER);
    if (!nextRefresh.hasPassedWithLimit(Durations.max(MIN_CACHE_TIME, cacheTime))) {
      return status;
    }
    Map<String, String> troubles = new TreeMap<>(refused.get());
    moving()
        .forEach(
            (name, where) ->
                troubles.put(
                    name,
                    ("its move to %2$s was interrupted: resume it with regent arbiter move %1$s"
                            + " --to %2$s")
                        .formatted(name, where)));
    List<CompletableFuture<Line>> asked = new ArrayList<>();
    for (ClusterSupervisor supervisor : supervisors.get()) {
      troubles.remove(supervisor.cluster().name());
      asked.add(line(supervisor));
      Deadline.park(REQUEST_SPACING);
    }
    List<Line> lines = new ArrayList<>(asked.stream().map(CompletableFuture::join).toList());
    troubles.forEach((name, reason) -> lines.add(ClusterSummaries.withoutArbiter(name, reason)));
    lines.sort(ClusterSummaries.WORST_FIRST);
    FleetStatus before = status;
    status = new FleetStatus(lines, overload, load.capacity(supervisors.get().size()));
    nextRefresh.renew();
    warn(before, status);
    return status;
  }

  /** Warns once when the arbiter approaches one of its limits. */
  private static void warn(FleetStatus before, FleetStatus now) {
    if (now.hasLowCapacity() && !before.hasLowCapacity()) {
      LOG.warn("{}: prepare another arbiter (regent arbiter move)", now.room().orElseThrow());
    }
    if (before.slowElections().isEmpty()) {
      now.slowElections()
          .ifPresent(
              warning ->
                  LOG.warn(
                      "{}: use different arbiters for clusters whose primaries"
                          + " can fail together, such as those in one rack",
                      warning));
    }
  }

  private Map<String, String> moving() {
    try {
      return folder.moving();
    } catch (IOException e) { // The next directory scan reports the error.
      return Map.of();
    }
  }

  private static CompletableFuture<Line> line(ClusterSupervisor supervisor) {
    String name = supervisor.cluster().name();
    NodeSettings settings = supervisor.cluster().settings();
    Supplier<Line> without = () -> ClusterSummaries.withoutArbiter(name, supervisor.trouble());
    return supervisor
        .status()
        .map(
            answer ->
                answer
                    .toCompletableFuture()
                    .thenApply(
                        it ->
                            ClusterSummaries.of(
                                name, settings.management().page(settings.me()), it))
                    .completeOnTimeout(without.get(), STATUS_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .exceptionally(
                        failure ->
                            ClusterSummaries.withoutArbiter(name, Failures.describe(failure))))
        .orElseGet(() -> CompletableFuture.completedFuture(without.get()));
  }
}
