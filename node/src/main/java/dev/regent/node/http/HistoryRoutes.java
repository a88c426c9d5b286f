package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeOK;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.optionalHeaderValueByName;

import dev.regent.node.api.Endpoints;
import dev.regent.node.observation.history.Entry;
import dev.regent.node.observation.history.History;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.marshalling.sse.EventStreamMarshalling;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.sse.ServerSentEvent;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.QueueOfferResult;
import org.apache.pekko.stream.javadsl.Source;

/**
 * {@code /regent/history} returns this member's recent changes. {@code /regent/events} streams new
 * ones as server-sent events.
 */
public final class HistoryRoutes {
  private static final int MAX_QUEUED = 1000;
  private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(10);

  /**
   * The maximum number of event streams. A limit is needed because, depending on the configuration,
   * unauthenticated clients can open streams.
   */
  private static final int MAX_STREAMS = 16;

  private final History history;
  private final AtomicInteger streams = new AtomicInteger();

  public HistoryRoutes(History history) {
    this.history = history;
  }

  public Route routes() {
    return concat(
        Endpoints.get("history", this::all),
        Endpoints.get("events", () -> optionalHeaderValueByName("Last-Event-ID", this::stream)));
  }

  private Route all() {
    String entries =
        history.entries().stream().map(Entry::json).collect(Collectors.joining(",\n", "[", "]\n"));
    return complete(StatusCodes.OK, HttpEntities.create(ContentTypes.APPLICATION_JSON, entries));
  }

  private Route stream(Optional<String> last) {
    return streams.get() < MAX_STREAMS
        ? completeOK(events(last), EventStreamMarshalling.toEventStream())
        : complete(
            StatusCodes.SERVICE_UNAVAILABLE,
            "too many clients are following the events; try again later\n");
  }

  /**
   * Streams the events after the given ID. A client that reconnects sends the ID of its last event,
   * and so misses none.
   */
  private Source<ServerSentEvent, NotUsed> events(Optional<String> last) {
    long after =
        last.filter(number -> number.matches("[0-9]{1,18}"))
            .map(Long::parseLong)
            .orElseGet(this::newest);
    return Source.<Entry>queue(MAX_QUEUED)
        .watchTermination((queue, end) -> follow(after, queue, end))
        .map(
            entry ->
                ServerSentEvent.create(entry.json(), entry.kind(), String.valueOf(entry.number())))
        .keepAlive(KEEP_ALIVE_INTERVAL, ServerSentEvent::heartbeat);
  }

  private NotUsed follow(long after, BoundedSourceQueue<Entry> queue, CompletionStage<Done> end) {
    Predicate<Entry> follower = entry -> queue.offer(entry) == QueueOfferResult.enqueued();
    // Concurrent requests can all pass the check in stream(), so check again.
    if (streams.incrementAndGet() > MAX_STREAMS) {
      queue.complete();
    } else {
      history.follow(after, follower);
    }
    end.whenComplete(
        (done, failure) -> {
          streams.decrementAndGet();
          history.leave(follower);
        });
    return NotUsed.getInstance();
  }

  private long newest() {
    return history.entries().isEmpty() ? 0 : history.entries().getLast().number();
  }
}
