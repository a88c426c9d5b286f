package dev.regent.node.addon.pooler;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/** One client's connection through the {@link Proxy}, with its own connection to a server. */
final class ProxySession implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final int BUFFER_SIZE = 16 * 1024;

  /**
   * The TCP keepalive settings match those that Regent sets in PostgreSQL: a silent peer is dropped
   * after 5 s.
   */
  private static final int KEEPALIVE_IDLE_SECONDS = 2;

  private static final int KEEPALIVE_INTERVAL_SECONDS = 1;
  private static final int KEEPALIVE_COUNT = 3;

  private final Socket client;
  private volatile Socket server = new Socket();

  /** The member that was primary when this session connected to it; null for a standby. */
  private volatile @Nullable Endpoint primary;

  ProxySession(Socket client) {
    this.client = client;
  }

  /**
   * Connects to the member. Returns false if the member cannot be reached; the client does not
   * notice a failed attempt.
   */
  boolean connect(Endpoint member, boolean isPrimary) {
    Socket socket = new Socket();
    try {
      socket.connect(
          new InetSocketAddress(member.host(), member.postgresPort()), (int) TIMEOUT.toMillis());
    } catch (IOException e) {
      closeQuietly(socket);
      return false;
    }
    server = socket;
    primary = isPrimary ? member : null;
    return true;
  }

  /** Copies data in both directions until the server closes the connection or one side fails. */
  void forward() throws IOException {
    Socket connected = server;
    configure(client);
    configure(connected);
    Thread.startVirtualThread(() -> forwardRequests(connected));
    copy(connected, client);
  }

  private void forwardRequests(Socket connected) {
    try {
      try {
        copy(client, connected);
      } finally {
        connected.shutdownOutput(); // The server's last message must still reach the client.
      }
    } catch (IOException e) {
      // The server now closes its side too, which ends the session.
    }
  }

  /** Answers the client's first message with PostgreSQL's error cannot_connect_now. */
  void reject(String message) throws IOException {
    byte[] fields =
        ("SFATAL\0VFATAL\0C57P03\0M" + message + "\0\0").getBytes(StandardCharsets.UTF_8);
    ByteBuffer error = ByteBuffer.allocate(1 + Integer.BYTES + fields.length);
    error.put((byte) 'E').putInt(Integer.BYTES + fields.length).put(fields);
    // Read the client's message first. Closing a socket with unread data would reset the
    // connection, and the client would not receive the error.
    client.setSoTimeout((int) TIMEOUT.toMillis());
    if (client.getInputStream().read(new byte[BUFFER_SIZE]) > 0) {
      client.getOutputStream().write(error.array());
    }
  }

  /** Closes this session if it is connected to a primary other than {@code current}. */
  void closeUnlessPrimaryIs(Endpoint current) {
    Endpoint own = primary;
    if (own != null && !own.equals(current)) {
      close();
    }
  }

  @Override
  public void close() {
    closeQuietly(server);
    closeQuietly(client);
  }

  private static void configure(Socket socket) throws IOException {
    socket.setTcpNoDelay(true);
    socket.setKeepAlive(true);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_IDLE_SECONDS);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEPALIVE_INTERVAL_SECONDS);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEPALIVE_COUNT);
  }

  private static void copy(Socket from, Socket to) throws IOException {
    InputStream input = from.getInputStream();
    OutputStream output = to.getOutputStream();
    byte[] buffer = new byte[BUFFER_SIZE];
    for (int length = input.read(buffer); length >= 0; length = input.read(buffer)) {
      output.write(buffer, 0, length);
    }
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // The socket is unusable either way.
    }
  }
}
