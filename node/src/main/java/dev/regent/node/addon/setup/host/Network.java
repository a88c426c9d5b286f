package dev.regent.node.addon.setup.host;

import dev.regent.node.addresses.PathProbe;
import dev.regent.node.runtime.Deadline;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The network as this machine sees it. */
public interface Network {
  /** Returns this machine's addresses, except for loopback and link-local ones. */
  List<String> addresses() throws IOException;

  /** Returns the addresses of a host name or address; empty if it cannot be resolved. */
  List<String> resolve(String host);

  /** Whether this result of {@link #resolve} is a loopback address. */
  static boolean isLoopback(String address) {
    return address.startsWith("127.") || address.equals("0:0:0:0:0:0:0:1");
  }

  /** Whether the address is in the subnet of one of {@link #addresses}. */
  boolean isNeighbor(String address) throws IOException;

  /** Tries to connect to the port, and tells a refusal from a lack of any response. */
  PathProbe.Port probe(String host, int port);

  /** Returns the direction in which the path to a member's management port loses large packets. */
  Optional<String> lostLargePackets(String host, int port);

  /** Whether the port accepts a connection within a few seconds. */
  default boolean answers(String host, int port) {
    return probe(host, port) == PathProbe.Port.OPEN;
  }

  /** Sends an HTTP request to a member. Returns empty if there is no response. */
  Optional<Response> get(String host, int port, String path);

  /** Listens on these ports until the result is closed. */
  Closeable listen(List<Integer> ports) throws IOException;

  /** Repeats an attempt until it has a result or the time has passed. */
  <T> Optional<T> retry(Duration limit, Deadline.Attempt<T, IOException> attempt)
      throws IOException;

  /** Checks a condition until it holds. Returns false if the time passes first. */
  default boolean await(Duration limit, Deadline.Condition<IOException> condition)
      throws IOException {
    return retry(limit, () -> Optional.of(condition.holds()).filter(holds -> holds)).isPresent();
  }

  /**
   * A member's HTTP response.
   *
   * @param clockOffset how far the member's clock is from this machine's
   */
  record Response(Duration clockOffset, String body) {}
}
