package dev.regent.node.cli.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.http.CommandDocument;
import dev.regent.node.http.OperatorPost;
import dev.regent.node.http.OperatorToken;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.text.BoundedText;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Sends commands to a node, usually the local one, which forwards them to the responsible member.
 */
public final class CommandClient {
  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  private static final String TIMED_OUT = " does not answer in time";

  private final NodeSettings settings;
  private final Optional<Connector> other;

  /** Opens an authenticated connection. */
  public interface Connector {
    URLConnection open() throws IOException;
  }

  public CommandClient(NodeSettings settings) {
    this(settings, Optional.empty());
  }

  private CommandClient(NodeSettings settings, Optional<Connector> other) {
    this.settings = settings;
    this.other = other;
  }

  /**
   * Creates a client for the node at this address. The client authenticates with this member's
   * certificate.
   */
  public static CommandClient to(String address, MemberHttp members, NodeSettings settings) {
    return new CommandClient(settings, Optional.of(() -> members.open(address, "orders")));
  }

  /** The result of a command. */
  public sealed interface Outcome {
    /**
     * The command was accepted and is in progress.
     *
     * @param document the complete response
     */
    record Accepted(String sentence, JsonNode document) implements Outcome {}

    /**
     * The command was rejected. If {@code passing} is true, the reason is temporary and a retry may
     * succeed.
     */
    record Declined(String reason, boolean passing) implements Outcome {
      /** Whether the node did not answer in time. It may then still carry out the command. */
      public boolean hasTimedOut() {
        return reason.endsWith(TIMED_OUT);
      }
    }
  }

  /**
   * Sends a command. While the command is rejected for a temporary reason, sends it again until the
   * timeout expires.
   */
  public Outcome sendWithRetries(OperatorCommand command, Duration timeout)
      throws InterruptedException {
    return sendWithRetries(command, timeout, reason -> true);
  }

  /** Sends a command, and repeats it only for the temporary reasons that pass the given test. */
  Outcome sendWithRetries(
      OperatorCommand command, Duration timeout, Predicate<String> isWorthRetrying)
      throws InterruptedException {
    long until = System.nanoTime() + timeout.toNanos();
    Outcome outcome = sendOnce(command);
    while (outcome instanceof Outcome.Declined declined
        && declined.passing()
        && isWorthRetrying.test(declined.reason())
        && System.nanoTime() < until) {
      Deadline.pause(RETRY_DELAY);
      outcome = sendOnce(command);
    }
    return outcome;
  }

  private Outcome sendOnce(OperatorCommand command) throws InterruptedException {
    if (other.isPresent()) {
      try {
        return parse(answer(other.get().open(), CommandDocument.write(command), DEADLINE));
      } catch (IOException e) {
        return refused("cannot send the command to another member: " + Failures.describe(e));
      }
    }
    return post("orders", CommandDocument.write(command), DEADLINE);
  }

  /**
   * Posts a JSON document to a resource below {@code /regent} on the local node, with the token.
   */
  public Outcome post(String resource, String document, Duration deadline) {
    // The node would close the connection before this client could read its response.
    if (document.getBytes(StandardCharsets.UTF_8).length > OperatorPost.MAX_BYTES) {
      return refused(OperatorPost.TOO_LARGE);
    }
    OperatorToken token;
    try {
      token = OperatorToken.read(settings.management().tokenFile());
    } catch (IOException e) {
      return refused(
          ("cannot read the token (%s): run this command on the host of %s, as the"
                  + " node's user or as root")
              .formatted(Failures.describe(e), settings.me().name()));
    }
    String address = MemberHttp.ownAddress(settings);
    try {
      URLConnection connection =
          URI.create("http://%s/regent/%s".formatted(address, resource))
              .toURL()
              .openConnection(Proxy.NO_PROXY);
      connection.setRequestProperty("Authorization", token.header());
      return parse(answer(connection, document, deadline));
    } catch (HttpRetryException e) {
      return refused(
          "%s rejected the token in %s"
              .formatted(settings.me().name(), settings.management().tokenFile()));
    } catch (SocketTimeoutException e) {
      return refused("%s at %s".formatted(settings.me().name(), address) + TIMED_OUT);
    } catch (IOException e) {
      return refused("%s at %s does not answer".formatted(settings.me().name(), address));
    }
  }

  private static String answer(URLConnection opened, String order, Duration deadline)
      throws IOException {
    byte[] body = order.getBytes(StandardCharsets.UTF_8);
    HttpURLConnection connection = (HttpURLConnection) opened;
    connection.setConnectTimeout((int) DEADLINE.toMillis());
    connection.setReadTimeout((int) deadline.toMillis());
    connection.setDoOutput(true);
    // In streaming mode Java never resends the request on its own.
    connection.setFixedLengthStreamingMode(body.length);
    try (OutputStream out = connection.getOutputStream()) {
      out.write(body);
    }
    boolean accepted = connection.getResponseCode() < HttpURLConnection.HTTP_BAD_REQUEST;
    try (InputStream in = accepted ? connection.getInputStream() : connection.getErrorStream()) {
      return BoundedText.readAll(in, MemberClient.MAX_RESPONSE_BYTES);
    }
  }

  private static Outcome parse(String text) throws JsonProcessingException {
    JsonNode answer = PlainJson.mapper().readTree(text);
    return answer.path("accepted").asBoolean()
        ? new Outcome.Accepted(answer.path("sentence").asText(), answer)
        : new Outcome.Declined(
            answer.path("reason").asText("the member gave no reason"),
            answer.path("passing").asBoolean());
  }

  private static Outcome.Declined refused(String reason) {
    return new Outcome.Declined(reason, false);
  }
}
