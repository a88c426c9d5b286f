package dev.regent.node.instance.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;

/**
 * Checks that the postmaster can still start new processes. It opens a connection like a client and
 * closes it before authentication. The check therefore still succeeds if {@code max_connections} is
 * reached, logins are rejected or a catalog is locked.
 */
public final class ConnectionCheck {
  /** PostgreSQL's SSLRequest, which a server answers with one byte before any authentication. */
  private static final byte[] SSL_REQUEST = {0, 0, 0, 8, 0x04, (byte) 0xD2, 0x16, 0x2F};

  /**
   * The addresses to try. The Unix-domain socket comes first, because a failed attempt there
   * returns immediately and leaves nothing in the server's log.
   */
  private final List<SocketAddress> addresses;

  /** The result of the attempt. */
  public enum Outcome {
    ANSWERED,
    /** No server listens, or its socket was deleted. */
    REFUSED,
    /** The server has not answered in time. */
    UNANSWERED
  }

  public ConnectionCheck(Path socket, int port) {
    this.addresses =
        List.of(
            UnixDomainSocketAddress.of(socket),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  public Outcome begin(Duration deadline) {
    try {
      return Calls.call("a new connection", deadline, this::begin).join();
    } catch (CompletionException e) {
      return Outcome.UNANSWERED;
    }
  }

  private Outcome begin() {
    for (SocketAddress address : addresses) {
      try (SocketChannel channel = SocketChannel.open(address)) {
        channel.write(ByteBuffer.wrap(SSL_REQUEST));
        if (channel.read(ByteBuffer.allocate(1)) > 0) {
          return Outcome.ANSWERED;
        }
      } catch (IOException e) {
        // Either no server runs, or its listen queue is full. The attempt over TCP tells them
        // apart.
      }
    }
    return Outcome.REFUSED;
  }
}
