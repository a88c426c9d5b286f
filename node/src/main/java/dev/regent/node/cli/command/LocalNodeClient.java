package dev.regent.node.cli.command;

import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.ClusterStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A client that fetches the status from the local node, which works even when the network is down.
 */
public final class LocalNodeClient {
  /**
   * The timeout of a request. It is longer than the time that the node itself waits for members
   * that do not answer.
   */
  public static final Duration DEADLINE = Duration.ofSeconds(3);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final MemberClient<ClusterStatus> client;
  private final String address;

  public LocalNodeClient(NodeSettings settings) {
    MemberHttp members = MemberHttp.of(settings);
    this.client = members.status(DEADLINE);
    this.address = members.own();
  }

  /** Creates a client for another member, which must accept this member's certificate. */
  public LocalNodeClient(MemberHttp members, String address) {
    this.client = members.status(DEADLINE);
    this.address = address;
  }

  /** Returns the status, or the reason why there is none. Blocks for a few seconds at most. */
  public Answer<ClusterStatus> ask() {
    return client.ask(address).join();
  }

  /** Returns the status, or empty if the node does not answer. Blocks for a few seconds at most. */
  public Optional<ClusterStatus> status() {
    return ask() instanceof Answer.Received<ClusterStatus> received
        ? Optional.of(received.document())
        : Optional.empty();
  }

  /**
   * Polls the status until it meets the condition. It asks at least once, and may overrun the
   * timeout by a few seconds.
   *
   * @return empty if the condition was not met in time
   */
  public Optional<ClusterStatus> await(Duration timeout, Predicate<ClusterStatus> expected)
      throws InterruptedException {
    long until = System.nanoTime() + timeout.toNanos();
    Optional<ClusterStatus> told = status().filter(expected);
    while (told.isEmpty() && System.nanoTime() <= until) {
      Deadline.pause(POLL_INTERVAL);
      told = status().filter(expected);
    }
    return told;
  }
}
