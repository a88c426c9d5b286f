package dev.regent.node.cli.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.http.TimeLineRoutes.TimeLine;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.text.BoundedLines;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.net.URLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Reads the history from every reachable member. */
public final class HistoryClient {
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** The read timeout of an event stream. A member sends a keep-alive every 10 s. */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(25);

  private static final Duration RECONNECT_DELAY = Duration.ofSeconds(1);
  private static final String DATA = "data:";

  /** The maximum size of an entry in bytes. */
  private static final int MAX_ENTRY_BYTES = 1 << 20;

  private final ObjectMapper json = PlainJson.mapper();
  private final MemberHttp members;
  private final Map<String, String> addresses;
  private final Duration deadline;

  /** Creates a client for all members that the configuration or the local node knows. */
  public HistoryClient(NodeSettings settings) {
    this(MemberHttp.of(settings), MemberAddresses.known(settings), DEADLINE);
  }

  /** Creates a client that does not count a configured member outside the cluster as silent. */
  public static HistoryClient ofMembers(NodeSettings settings) {
    return new HistoryClient(
        MemberHttp.of(settings), MemberAddresses.ofMembers(settings), DEADLINE);
  }

  /**
   * Creates a client for these addresses, keyed by member name.
   *
   * @param deadline how long {@link #read} waits for a member
   */
  public HistoryClient(MemberHttp members, Map<String, String> addresses, Duration deadline) {
    this.members = members;
    this.addresses = addresses;
    this.deadline = deadline;
  }

  /** Reads and merges all histories. Blocks for at most a few seconds. */
  public TimeLine read() {
    MemberClient<JsonNode> client = members.client("history", deadline, JsonNode.class);
    Map<String, CompletableFuture<Answer<JsonNode>>> answers = new LinkedHashMap<>();
    addresses.forEach((member, address) -> answers.put(member, client.ask(address)));
    List<List<JsonNode>> histories = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    answers.forEach(
        (member, answer) -> {
          switch (answer.join()) {
            case Answer.Received<JsonNode>(String text, JsonNode document) ->
                histories.add(document.valueStream().toList());
            case Answer.Missing<JsonNode> none -> silent.add(member);
          }
        });
    return new TimeLine(HistoryOrder.merged(histories), silent);
  }

  /** Passes each member's new entries to the consumer, reconnecting as needed. Never returns. */
  public void follow(TimeLine known, Consumer<JsonNode> entries) throws InterruptedException {
    List<Thread> followers =
        addresses.entrySet().stream()
            .map(
                one ->
                    Threads.platform(
                        "events", () -> follow(one.getValue(), last(known, one.getKey()), entries)))
            .toList();
    for (Thread follower : followers) {
      follower.join();
    }
  }

  /** Returns the number of the member's last entry in {@code known}, or 0 if there is none. */
  private static long last(TimeLine known, String member) {
    return known.entries().stream()
        .filter(entry -> entry.path("member").asText().equals(member))
        .mapToLong(entry -> entry.path("number").asLong())
        .max()
        .orElse(0);
  }

  private void follow(String address, long known, Consumer<JsonNode> entries) {
    long last = known;
    while (!Thread.currentThread().isInterrupted()) {
      try (BoundedLines lines = events(address, last)) {
        for (String line = lines.next(); line != null; line = lines.next()) {
          if (line.startsWith(DATA) && line.length() > DATA.length()) {
            JsonNode entry = json.readTree(line.substring(DATA.length()));
            last = entry.path("number").asLong();
            entries.accept(entry);
          }
        }
      } catch (JsonProcessingException e) {
        return; // The server at this address is not a Regent member.
      } catch (IOException e) {
        // The member is unreachable. It sends the missed entries after the reconnect.
      }
      try {
        Deadline.pause(RECONNECT_DELAY);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Opens the event stream, which times out if the member stops sending keep-alives. */
  private BoundedLines events(String address, long last) throws IOException {
    URLConnection connection = members.open(address, "events");
    connection.setConnectTimeout((int) MemberHttp.CONNECT_DEADLINE.toMillis());
    connection.setReadTimeout((int) READ_TIMEOUT.toMillis());
    connection.setRequestProperty("Last-Event-ID", String.valueOf(last));
    return new BoundedLines(connection.getInputStream(), MAX_ENTRY_BYTES);
  }
}
