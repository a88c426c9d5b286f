package dev.regent.node.network.messaging;

import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.function.Consumer;

/**
 * Checks whether another member's node is running and reachable right now. It uses a new TCP
 * connection, because after a network outage the existing connections stay silent until their next
 * retransmission. The result is not authenticated, so it may delay an election but never decide
 * one.
 */
public final class NodeProbe {
  /** Enough for one round trip between distant zones. A failover may have to wait this long. */
  private static final int CONNECT_TIMEOUT_MILLIS = 150;

  private static final int CLOSE_TIMEOUT_MILLIS = 500;

  private NodeProbe() {}

  /** Probes a node's port without blocking, and reports the result on another thread. */
  public static void start(String host, int port, Consumer<Boolean> result) {
    Threads.virtual("node probe", () -> result.accept(responds(host, port)));
  }

  static boolean responds(String host, int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), CONNECT_TIMEOUT_MILLIS);
      socket.setSoTimeout(CLOSE_TIMEOUT_MILLIS);
      return closesInTurn(socket);
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Closes this side of the connection, and waits for any reaction. The kernel accepts connections
   * even for a frozen process, but only a running process closes them.
   */
  static boolean closesInTurn(Socket socket) throws IOException {
    try {
      socket.shutdownOutput();
      var unused = socket.getInputStream().read();
      return true;
    } catch (SocketException reset) {
      return true;
    }
  }
}
