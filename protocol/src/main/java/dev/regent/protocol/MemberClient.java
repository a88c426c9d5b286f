package dev.regent.protocol;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.text.BoundedText;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges JSON documents with members over the public HTTP API. It uses {@code
 * HttpURLConnection}, because starting and especially stopping an {@code HttpClient} would take
 * most of the run time of a short command.
 *
 * @param <T> the document's type
 */
public final class MemberClient<T> {
  private static final Duration CONNECT_DEADLINE = Duration.ofMillis(700);
  private static final ObjectMapper JSON = PlainJson.mapper();
  private static final int OK = 200;
  private static final Duration POST_CONNECT_DEADLINE = Duration.ofSeconds(10);

  /** The maximum size of a response in bytes. Even several years of history are smaller. */
  public static final int MAX_RESPONSE_BYTES = 16 << 20;

  private final Connector connector;
  private final Duration deadline;
  private final Class<T> type;

  /** Creates connections to members. */
  @FunctionalInterface
  public interface Connector {
    /** Creates an unconnected request for the document of the member at {@code host:port}. */
    URLConnection to(String address) throws IOException;
  }

  /** Creates a client that waits up to {@code deadline} for each response. */
  public MemberClient(Connector connector, Duration deadline, Class<T> type) {
    this.connector = connector;
    this.deadline = deadline;
    this.type = type;
  }

  /** Creates a client for the cluster status of members that serve it without authentication. */
  public static MemberClient<ClusterStatus> forStatus(Duration deadline) {
    return plain("status", deadline, ClusterStatus.class);
  }

  /** Creates a client for a resource below {@code /regent} that needs no authentication. */
  public static <T> MemberClient<T> plain(String resource, Duration deadline, Class<T> type) {
    return new MemberClient<>(
        address ->
            URI.create("http://%s/regent/%s".formatted(address, resource))
                .toURL()
                .openConnection(Proxy.NO_PROXY),
        deadline,
        type);
  }

  /** A member's response, or the reason why there is none. */
  public sealed interface Answer<T> {
    /** The member's answer, as text and parsed. */
    record Received<T>(String text, T document) implements Answer<T> {}

    /**
     * The member sent no usable answer.
     *
     * @param isSlow whether the request timed out, or the member is too busy to answer it now
     */
    record Missing<T>(String reason, boolean isSlow) implements Answer<T> {}

    /** Returns the document; empty if there is no answer. */
    default Optional<T> ifReceived() {
      return this instanceof Received<T> received
          ? Optional.of(received.document())
          : Optional.empty();
    }
  }

  /**
   * Requests the document from the member at {@code host:port}. The future never fails; errors are
   * returned as {@link Answer.Missing}.
   */
  public CompletableFuture<Answer<T>> ask(String address) {
    return CompletableFuture.supplyAsync(
        () -> answer(address), task -> Thread.ofPlatform().daemon().name("member").start(task));
  }

  /**
   * Posts a document exactly once, and returns the body of the response, whatever its status is.
   *
   * @param deadline how long to wait for the response
   */
  public static String post(URLConnection request, String document, Duration deadline)
      throws IOException {
    byte[] body = document.getBytes(StandardCharsets.UTF_8);
    HttpURLConnection connection = (HttpURLConnection) request;
    connection.setConnectTimeout((int) POST_CONNECT_DEADLINE.toMillis());
    connection.setReadTimeout((int) deadline.toMillis());
    connection.setDoOutput(true);
    // In streaming mode Java never resends the request on its own.
    connection.setFixedLengthStreamingMode(body.length);
    try (OutputStream out = connection.getOutputStream()) {
      out.write(body);
    }
    return body(connection);
  }

  /**
   * Sends a health check, whose answer is in the status and the headers. The body is discarded, so
   * that the connection can be used again.
   *
   * @param deadline how long to wait for the connection, and then for the response
   */
  public static HttpURLConnection check(URI uri, Duration deadline) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout((int) deadline.toMillis());
    connection.setReadTimeout((int) deadline.toMillis());
    connection.setInstanceFollowRedirects(false);
    var unused = body(connection);
    return connection;
  }

  private static String body(HttpURLConnection connection) throws IOException {
    boolean accepted = connection.getResponseCode() < HttpURLConnection.HTTP_BAD_REQUEST;
    try (InputStream in = accepted ? connection.getInputStream() : connection.getErrorStream()) {
      return in == null ? "" : BoundedText.readAll(in, MAX_RESPONSE_BYTES);
    }
  }

  private Answer<T> answer(String address) {
    try {
      HttpURLConnection connection = (HttpURLConnection) connector.to(address);
      connection.setConnectTimeout((int) CONNECT_DEADLINE.toMillis());
      connection.setReadTimeout((int) deadline.toMillis());
      int status = connection.getResponseCode();
      if (status != OK) {
        connection.disconnect();
        return new Answer.Missing<>(
            "it answered with HTTP status " + status, status == HttpURLConnection.HTTP_UNAVAILABLE);
      }
      try (InputStream body = connection.getInputStream()) {
        return read(BoundedText.readAll(body, MAX_RESPONSE_BYTES));
      }
    } catch (IOException e) {
      return new Answer.Missing<>(describe(e), e instanceof SocketTimeoutException);
    }
  }

  private Answer<T> read(String text) {
    try {
      @Nullable T document = PlainJson.read(JSON, text, type);
      if (document != null) {
        return new Answer.Received<>(text, document);
      }
    } catch (JsonProcessingException e) {
      // Malformed JSON is reported in the same way as an empty response.
    }
    return new Answer.Missing<>(
        "its response is not in the format that this version expects", false);
  }

  private static String describe(IOException failure) {
    return switch (failure) {
      case ConnectException refused -> "connection refused: Regent is not running there";
      case SocketTimeoutException late -> "no answer in time";
      default -> String.valueOf(failure.getMessage());
    };
  }
}
