package dev.regent.node.cli.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.cli.command.Outcome.Declined;
import dev.regent.node.cli.command.Outcome.Declined.Kind;
import dev.regent.node.http.CommandDocument;
import dev.regent.node.http.OperatorPost;
import dev.regent.node.http.OperatorToken;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.net.HttpRetryException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Sends commands to a node, and follows their effect in its status. The node forwards each command
 * to the responsible member. It is usually the local node, which answers even if the network is
 * down.
 */
public final class NodeClient {
  /**
   * The timeout of a request for the status. It is longer than the time that the node itself waits
   * for members that do not answer.
   */
  public static final Duration DEADLINE = Duration.ofSeconds(3);

  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration RETRY_DELAY = Duration.ofMillis(250);
  private static final Duration RESEND_INTERVAL = Duration.ofSeconds(2);

  private final NodeSettings settings;
  private final MemberHttp members;
  private final String address;
  private final boolean isLocal;

  /** Examines one answer of a node, and may report progress. */
  @FunctionalInterface
  public interface Follower<D, T, E extends Exception> {
    /** Returns the result, or empty to be given the next answer. */
    Optional<T> next(Answer<D> answer) throws E, InterruptedException;
  }

  /** Creates a client for the local node. */
  public NodeClient(NodeSettings settings) {
    this(settings, MemberHttp.ofLocalNode(settings), MemberHttp.ownAddress(settings), true);
  }

  private NodeClient(NodeSettings settings, MemberHttp members, String address, boolean isLocal) {
    this.settings = settings;
    this.members = members;
    this.address = address;
    this.isLocal = isLocal;
  }

  /** Creates a client for another member, which must accept this member's certificate. */
  static NodeClient to(String address, MemberHttp members, NodeSettings settings) {
    return new NodeClient(settings, members, address, false);
  }

  /** Returns the status, or the reason why there is none. Blocks for a few seconds at most. */
  public Answer<ClusterStatus> ask() {
    return members.status(DEADLINE).ask(address).join();
  }

  /** Returns the status, or empty if the node does not answer. Blocks for a few seconds at most. */
  public Optional<ClusterStatus> status() {
    return ask().ifReceived();
  }

  /**
   * Returns the status only if this member's own node answers, because a member of another cluster
   * may be using the same port.
   */
  public Optional<ClusterStatus> ownStatus() {
    return status()
        .filter(status -> status.cluster().equals(settings.cluster()))
        .filter(status -> status.answeredBy().equals(settings.me().name().name()));
  }

  /**
   * Polls the status until the follower has a result. It asks at least once, and may overrun the
   * deadline by a few seconds.
   *
   * @return empty if the deadline passes first
   */
  public <T, E extends Exception> Optional<T> follow(
      Deadline deadline, Duration interval, Follower<ClusterStatus, T, E> follower)
      throws E, InterruptedException {
    return follow(members.status(DEADLINE), address, deadline, interval, follower);
  }

  /** Follows another resource than the status, on the member at this address. */
  public static <D, T, E extends Exception> Optional<T> follow(
      MemberClient<D> resource,
      String address,
      Deadline deadline,
      Duration interval,
      Follower<D, T, E> follower)
      throws E, InterruptedException {
    return deadline.<T, E>poll(interval, () -> follower.next(resource.ask(address).join()));
  }

  /** Follows the status until it meets the condition. Returns empty after the timeout. */
  public Optional<ClusterStatus> await(Duration timeout, Predicate<ClusterStatus> expected)
      throws InterruptedException {
    return follow(
        Deadline.after(timeout), POLL_INTERVAL, answer -> answer.ifReceived().filter(expected));
  }

  /**
   * Sends a command. While the command is rejected for a temporary reason, sends it again until the
   * timeout expires.
   */
  public Outcome sendWithRetries(OperatorCommand command, Duration timeout)
      throws InterruptedException {
    return sendWithRetries(command, timeout, declined -> true);
  }

  /** Sends a command, and repeats it only for the temporary reasons that pass the given test. */
  public Outcome sendWithRetries(
      OperatorCommand command, Duration timeout, Predicate<Declined> isWorthRetrying)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeout);
    Outcome outcome = sendOnce(command);
    while (outcome instanceof Declined declined
        && declined.kind() == Kind.TEMPORARY
        && isWorthRetrying.test(declined)
        && deadline.waitToRetry(RETRY_DELAY)) {
      outcome = sendOnce(command);
    }
    return outcome;
  }

  /**
   * Repeats the command until the node's status meets the condition, and then sends the command
   * once more. Sending it once is not enough: the member that accepted the command may crash or
   * lose an election before a majority has stored the change.
   *
   * <p>The extra request confirms that a majority has stored the change. The status is not proof of
   * that, because it may show a change earlier. The primary, however, accepts no command while it
   * is still writing a revision of the cluster state. If it accepts the extra request, the write
   * has finished.
   *
   * @return the error, or empty on success
   */
  public Optional<String> sendUntilRecorded(
      OperatorCommand command, Predicate<ClusterStatus> recorded, Duration timeout)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeout);
    do {
      if (sendWithRetries(command, timeout) instanceof Declined declined) {
        return Optional.of(declined.reason());
      }
      if (deadline.hasPassed()) {
        return Optional.of(
            ("accepted, but not recorded by a majority within %d s: run regent status"
                    + " to see which members do not answer")
                .formatted(timeout.toSeconds()));
      }
    } while (await(RESEND_INTERVAL, recorded).isEmpty());
    return sendWithRetries(command, timeout) instanceof Declined declined
        ? Optional.of(declined.reason())
        : Optional.empty();
  }

  private Outcome sendOnce(OperatorCommand command) {
    String document = CommandDocument.write(command);
    if (isLocal) {
      return post("orders", document, COMMAND_TIMEOUT);
    }
    try {
      return parse(MemberClient.post(members.open(address, "orders"), document, COMMAND_TIMEOUT));
    } catch (IOException e) {
      return rejected("cannot send the command to another member: " + Failures.describe(e));
    }
  }

  /**
   * Posts a JSON document to a resource below {@code /regent} on the local node, with the token.
   */
  public Outcome post(String resource, String document, Duration timeout) {
    // The node would close the connection before this client could read its response.
    if (document.getBytes(StandardCharsets.UTF_8).length > OperatorPost.MAX_BYTES) {
      return rejected(OperatorPost.TOO_LARGE);
    }
    OperatorToken token;
    try {
      token = OperatorToken.read(settings.management().tokenFile());
    } catch (IOException e) {
      return rejected(
          ("cannot read the token (%s): run this command on the host of %s, as the"
                  + " node's user or as root")
              .formatted(Failures.describe(e), settings.me().name()));
    }
    MemberHttp local = new MemberHttp(members.own(), Optional.of(token), Optional.empty());
    String node = "%s at %s".formatted(settings.me().name(), local.own());
    try {
      return parse(MemberClient.post(local.open(local.own(), resource), document, timeout));
    } catch (HttpRetryException e) {
      return rejected(
          "%s rejected the token in %s"
              .formatted(settings.me().name(), settings.management().tokenFile()));
    } catch (SocketTimeoutException e) {
      return new Declined(node + " does not answer in time", Kind.TIMED_OUT);
    } catch (IOException e) {
      return rejected(node + " does not answer");
    }
  }

  private static Outcome parse(String text) throws JsonProcessingException {
    JsonNode answer = PlainJson.mapper().readTree(text);
    if (answer.path("accepted").asBoolean()) {
      return new Outcome.Accepted(answer.path("sentence").asText(), answer);
    }
    return Declined.of(answer);
  }

  private static Outcome rejected(String reason) {
    return new Declined(reason, Kind.FINAL);
  }
}
