package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.onComplete;

import dev.regent.node.api.Endpoints;
import dev.regent.node.api.JsonResponse;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.observation.status.StatusDocument;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.status.ClusterStatus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code GET /regent/status}: returns the cluster's status, as built by {@link StatusDocument}. */
public final class StatusRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(StatusRoutes.class);

  /**
   * This timeout should never expire, because the {@link StatusSource} has its own, shorter
   * deadline.
   */
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  /** Each collection takes messages on the connections that also carry the heartbeats. */
  static final Duration MIN_INTERVAL = Duration.ofMillis(100);

  private final Supplier<NodeSettings> settings;
  private final CurrentMembers currentMembers;
  private final StatusSource source;
  private final Deadline nextStart = Deadline.expired(MIN_INTERVAL);
  private @Nullable CompletableFuture<ClusterStatus> next;

  public StatusRoutes(
      Supplier<NodeSettings> settings, CurrentMembers currentMembers, StatusSource source) {
    this.settings = settings;
    this.currentMembers = currentMembers;
    this.source = source;
  }

  public Route routes() {
    return Endpoints.get(
        "status",
        () ->
            onComplete(
                document(),
                answer ->
                    answer.isSuccess()
                        ? JsonResponse.of(StatusCodes.OK, StatusDocument.json(answer.get()))
                        : failed(answer.failed().get())));
  }

  /**
   * Collects the current status. Frequent callers share a collection, but only one that begins
   * after their call, so that the status shows the effect of an earlier command.
   */
  public synchronized CompletionStage<ClusterStatus> document() {
    if (next == null) {
      if (nextStart.hasPassed()) {
        return collect();
      }
      Executor later =
          CompletableFuture.delayedExecutor(nextStart.remaining().toNanos(), TimeUnit.NANOSECONDS);
      next = CompletableFuture.supplyAsync(this::collect, later).thenCompose(status -> status);
    }
    return next.copy();
  }

  private synchronized CompletionStage<ClusterStatus> collect() {
    next = null;
    nextStart.renew();
    return source
        .all()
        .thenApply(answers -> StatusDocument.of(settings.get(), currentMembers, answers))
        .toCompletableFuture()
        .orTimeout(DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static Route failed(Throwable failure) {
    LOG.warn("cannot report the status: {}", Failures.describe(failure));
    return JsonResponse.unavailable("this member cannot report its status now: see its log");
  }
}
