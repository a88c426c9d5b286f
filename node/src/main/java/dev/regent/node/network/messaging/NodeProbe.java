package dev.regent.node.network.messaging;

import dev.regent.core.values.PortState;
import dev.regent.node.runtime.AddressBook;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Checks whether another member's kernel accepts a new TCP connection for its node. The result is
 * not authenticated, so it may delay an election but never decide one.
 */
public final class NodeProbe {
  /** A second attempt begins after this time, and both end after twice this time. */
  private static final Duration ATTEMPT_INTERVAL = Duration.ofMillis(100);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private NodeProbe() {}

  /** Probes the host's last known address, because DNS may have failed with the primary. */
  public static void start(String host, int port, Consumer<PortState> result) {
    AddressBook.ofProcess().of(host).addresses().stream()
        .findFirst()
        .map(address -> new InetSocketAddress(address, port))
        .ifPresentOrElse(
            address -> Threads.virtual("node probe", () -> result.accept(probe(address))),
            () -> result.accept(PortState.SILENT));
  }

  /** Makes two attempts, because one lost segment would otherwise look like a dead machine. */
  static PortState probe(InetSocketAddress address) {
    try (SocketChannel first = SocketChannel.open();
        SocketChannel second = SocketChannel.open()) {
      first.configureBlocking(false);
      second.configureBlocking(false);
      boolean isOpen =
          first.connect(address)
              || Deadline.after(ATTEMPT_INTERVAL).await(POLL_INTERVAL, first::finishConnect)
              || second.connect(address)
              || Deadline.after(ATTEMPT_INTERVAL)
                  .await(POLL_INTERVAL, () -> first.finishConnect() || second.finishConnect());
      return isOpen ? PortState.OPEN : PortState.SILENT;
    } catch (ConnectException refused) {
      return PortState.CLOSED;
    } catch (IOException | InterruptedException unreachable) {
      return PortState.SILENT;
    }
  }
}
