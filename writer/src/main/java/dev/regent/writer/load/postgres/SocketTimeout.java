package dev.regent.writer.load.postgres;

import java.time.Duration;

/**
 * How long the writer waits for a server. Unless the user has set the timeout, a write waits as
 * long as the server waits for a silent client, which follows from the cluster's lease and hold
 * time. A write that hangs is still abandoned as soon as another host is the primary.
 */
public final class SocketTimeout {
  /** The upper limit for a server that has the system's keepalives of two hours. */
  private static final long MAX_SECONDS = 120;

  private final Duration usual;
  private final boolean followsServer;
  private volatile Duration write;

  /** Creates the timeout. If {@code followsServer} is false, writes also use {@code usual}. */
  public SocketTimeout(Duration usual, boolean followsServer) {
    this.usual = usual;
    this.followsServer = followsServer;
    this.write = usual;
  }

  /** Returns the timeout for everything but writes. */
  Duration usual() {
    return usual;
  }

  Duration forWrites() {
    return write;
  }

  /** Notes after how many seconds the primary's TCP keepalives end a silent session. */
  void primaryWaits(long seconds) {
    if (followsServer) {
      write = Duration.ofSeconds(Math.max(usual.toSeconds(), Math.min(seconds, MAX_SECONDS)));
    }
  }
}
