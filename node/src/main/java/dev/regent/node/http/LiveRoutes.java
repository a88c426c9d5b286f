package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeOK;
import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;

import dev.regent.node.api.Endpoints;
import dev.regent.node.http.port.Connection;
import dev.regent.node.observation.status.StatusDocument;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.Tone;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.marshalling.sse.EventStreamMarshalling;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.sse.ServerSentEvent;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.javadsl.Source;

/**
 * {@code /regent/live}: streams the status as server-sent events. One poll serves all viewers, and
 * polling stops when there are none.
 */
public final class LiveRoutes {
  private static final Duration NORMAL_INTERVAL = Duration.ofMillis(500);

  /**
   * The poll interval while the cluster has a problem. It keeps the web UI less than a second
   * behind.
   */
  private static final Duration FAST_INTERVAL = Duration.ofMillis(250);

  /**
   * The maximum number of status streams. A limit is needed because, depending on the
   * configuration, unauthenticated clients can open streams.
   */
  private static final int MAX_VIEWERS = 64;

  static final int MOST_OF_ONE = 32;

  private final Supplier<CompletionStage<ClusterStatus>> status;
  private final Map<BoundedSourceQueue<ServerSentEvent>, InetAddress> viewers = new HashMap<>();
  private boolean polling;
  private Duration period = NORMAL_INTERVAL;
  private long polls;
  private long lastPublished;

  public LiveRoutes(Supplier<CompletionStage<ClusterStatus>> status) {
    this.status = status;
  }

  public Route routes() {
    return Endpoints.get(
        "live",
        () ->
            extractRequest(
                request -> {
                  InetAddress from = Connection.of(request).network();
                  return isFull(from)
                      ? complete(
                          StatusCodes.SERVICE_UNAVAILABLE,
                          "too many clients are watching the status; try again later\n")
                      : completeOK(events(from), EventStreamMarshalling.toEventStream());
                }));
  }

  private Source<ServerSentEvent, NotUsed> events(InetAddress from) {
    return Source.<ServerSentEvent>queue(1) // A slow viewer skips updates.
        .watchTermination(
            (queue, end) -> {
              join(queue, from);
              end.whenComplete((done, failure) -> leave(queue));
              return NotUsed.getInstance();
            });
  }

  private synchronized boolean isFull(InetAddress from) {
    return viewers.size() >= MAX_VIEWERS
        || Collections.frequency(viewers.values(), from) >= MOST_OF_ONE;
  }

  private synchronized void join(BoundedSourceQueue<ServerSentEvent> viewer, InetAddress from) {
    if (isFull(from)) { // Concurrent requests can all pass the check in routes(), so check again.
      viewer.complete();
      return;
    }
    viewers.put(viewer, from);
    if (!polling) {
      polling = true;
      poll();
    }
  }

  private synchronized void leave(BoundedSourceQueue<ServerSentEvent> viewer) {
    viewers.remove(viewer);
  }

  private synchronized void poll() {
    if (viewers.isEmpty()) {
      polling = false;
      return;
    }
    // Schedule the next poll without waiting for this one, which is slow while a member is down.
    CompletableFuture.delayedExecutor(period.toMillis(), TimeUnit.MILLISECONDS).execute(this::poll);
    long poll = ++polls;
    var unused = status.get().thenAccept(document -> publish(poll, document));
  }

  private synchronized void publish(long poll, ClusterStatus document) {
    // Drop the result if a later poll has already been published. That happens when this poll had
    // to wait for a slow member.
    if (poll < lastPublished) {
      return;
    }
    lastPublished = poll;
    period =
        document.summary().stream().allMatch(line -> line.tone() == Tone.GOOD)
            ? NORMAL_INTERVAL
            : FAST_INTERVAL;
    ServerSentEvent event = ServerSentEvent.create(StatusDocument.json(document).toString());
    viewers.keySet().forEach(viewer -> viewer.offer(event));
  }
}
