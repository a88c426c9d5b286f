package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.onComplete;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.api.Endpoints;
import dev.regent.node.api.JsonResponse;
import dev.regent.node.observation.SharedCall;
import dev.regent.node.runtime.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code GET /regent/histories}: the recent changes of all members, for clients that can reach only
 * one member, for example through a tunnel.
 */
public final class TimeLineRoutes {
  /**
   * Concurrent requests share one read, so that unauthenticated clients cannot overload the
   * members.
   */
  private final SharedCall<TimeLine> reading;

  /**
   * The merged history.
   *
   * @param entries all entries, oldest first
   * @param silent the members that did not answer, whose entries are missing
   */
  public record TimeLine(List<JsonNode> entries, List<String> silent) {}

  /** Creates the routes. The reader may block for several seconds. */
  public TimeLineRoutes(Supplier<TimeLine> reader) {
    this.reading =
        new SharedCall<>(
            Duration.ZERO,
            () ->
                CompletableFuture.supplyAsync(
                    reader, Threads.virtualPerTask("history of all members")));
  }

  public Route routes() {
    return Endpoints.get(
        "histories",
        () ->
            onComplete(
                reading.request(),
                answer ->
                    answer.isSuccess()
                        ? JsonResponse.of(StatusCodes.OK, answer.get())
                        : JsonResponse.unavailable(
                            "cannot read the members' histories; try again")));
  }
}
