package dev.regent.node.postgres.sql;

import dev.regent.node.runtime.MemberSockets;
import java.io.IOException;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/**
 * Creates the sockets for sessions with other members. They notice a lost connection even while the
 * session waits for a long checkpoint. The driver connects each socket itself.
 */
public final class RemoteSocketFactory extends DriverSocketFactory {
  /** A clone survives an outage that is shorter than this. */
  private static final Duration SILENCE = Duration.ofSeconds(30);

  @Override
  public Socket createSocket() throws IOException {
    SocketChannel channel = SocketChannel.open();
    MemberSockets.outgoing(channel, SILENCE);
    return channel.socket();
  }
}
