package dev.regent.node.addon.pooler.proxy;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.ConnectionTimeouts.Keepalive;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/** One client's connection through the {@link Proxy}, with its own connection to a server. */
final class ProxySession implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final int BUFFER_SIZE = 16 * 1024;

  private final Socket client;
  private volatile Socket server = new Socket();

  private final boolean isReadOnly;

  /** The member to which this session is connected; null while it waits for one. */
  private volatile @Nullable Endpoint member;

  /** Whether the member was the primary when this session connected to it. */
  private volatile boolean isOnPrimary;

  ProxySession(Socket client, boolean isReadOnly) {
    this.client = client;
    this.isReadOnly = isReadOnly;
  }

  /** Whether the client has connected to the read port. */
  boolean isReadOnly() {
    return isReadOnly;
  }

  InetAddress clientAddress() {
    return client.getInetAddress();
  }

  Optional<Endpoint> member() {
    return Optional.ofNullable(member);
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
    this.member = member;
    isOnPrimary = isPrimary;
    return true;
  }

  /**
   * Copies data in both directions until the server closes the connection or one side fails.
   *
   * @param onCancel is called before an unencrypted cancel request on the read port is forwarded
   */
  void forward(Consumer<byte[]> onCancel) throws IOException {
    Socket connected = server;
    client.setTcpNoDelay(true);
    connected.setTcpNoDelay(true);
    Threads.virtual("proxy", () -> forwardRequests(connected, onCancel));
    copy(connected, client);
  }

  private void forwardRequests(Socket connected, Consumer<byte[]> onCancel) {
    try {
      try {
        if (isReadOnly) {
          byte[] first = readFirstBytes();
          if (CancelRequest.matches(first)) {
            onCancel.accept(first);
          }
          connected.getOutputStream().write(first);
        }
        copy(client, connected);
      } finally {
        connected.shutdownOutput(); // The server's last message must still reach the client.
      }
    } catch (IOException e) {
      // The server now closes its side too, which ends the session.
    }
  }

  private byte[] readFirstBytes() throws IOException {
    byte[] buffer = new byte[BUFFER_SIZE];
    return Arrays.copyOf(buffer, Math.max(0, client.getInputStream().read(buffer)));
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

  /** Closes this session if it is connected to a primary that is not the current one. */
  void closeUnlessPrimary(Predicate<Endpoint> isCurrent) {
    if (isOnPrimary && member().filter(isCurrent).isEmpty()) {
      close();
    }
  }

  @Override
  public void close() {
    closeQuietly(server);
    closeQuietly(client);
  }

  /** Sets the TCP keepalives of both connections. Does nothing while the session has no server. */
  void setKeepalive(Keepalive keepalive) {
    if (member != null) {
      setKeepalive(client, keepalive);
      setKeepalive(server, keepalive);
    }
  }

  private static void setKeepalive(Socket socket, Keepalive keepalive) {
    try {
      socket.setKeepAlive(true);
      socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, keepalive.idle());
      socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, keepalive.interval());
      socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, keepalive.count());
    } catch (IOException e) {
      // The socket is closed, so the session is about to end.
    }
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
