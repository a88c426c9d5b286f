package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.onComplete;

import dev.regent.node.api.Endpoints;
import dev.regent.node.api.JsonResponse;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.observation.status.StatusDocument;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.status.ClusterStatus;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code GET /regent/status}: returns the cluster's status, as built by {@link StatusDocument}. */
public record StatusRoutes(
    Supplier<NodeSettings> settings, CurrentMembers currentMembers, StatusSource source) {
  private static final Logger LOG = LoggerFactory.getLogger(StatusRoutes.class);

  /**
   * This timeout should never expire, because the {@link StatusSource} has its own, shorter
   * deadline.
   */
  private static final Duration DEADLINE = Duration.ofSeconds(2);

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

  /** Collects the current status. */
  public CompletionStage<ClusterStatus> document() {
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
