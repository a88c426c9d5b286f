package dev.regent.node.addon.pooler.proxy;

import dev.regent.node.addon.pooler.polling.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * The message with which a client cancels a query. It contains the session's secret key, so every
 * server except the session's own ignores it.
 */
final class CancelRequest {
  private static final int CODE = 80_877_102;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private CancelRequest() {}

  /** Whether the first bytes of a connection are one complete, unencrypted cancel request. */
  static boolean matches(byte[] first) {
    ByteBuffer message = ByteBuffer.wrap(first);
    return first.length > 2 * Integer.BYTES
        && message.getInt() == first.length
        && message.getInt() == CODE;
  }

  /** Sends the request, and waits until the server has processed it. Ignores failures. */
  static void send(byte[] request, Endpoint server) {
    int timeout = (int) TIMEOUT.toMillis();
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(server.host(), server.postgresPort()), timeout);
      socket.setSoTimeout(timeout);
      socket.getOutputStream().write(request);
      var unused = socket.getInputStream().read(); // The server only closes the connection.
    } catch (IOException e) {
      // The protocol does not tell a client whether a cancellation has succeeded.
    }
  }
}
