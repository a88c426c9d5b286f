package dev.regent.node.network.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** Runs a TLS handshake in memory. */
final class Handshake {
  private static final int ROUNDS = 100;

  private final SSLEngine client;
  private final SSLEngine server;
  private final ByteBuffer toServer;
  private final ByteBuffer toClient;

  private Handshake(SSLEngine client, SSLEngine server) {
    this.client = client;
    this.server = server;
    int packet = 2 * client.getSession().getPacketBufferSize();
    toServer = ByteBuffer.allocate(packet);
    toClient = ByteBuffer.allocate(packet);
  }

  /** Exchanges messages until the handshake completes, or throws the first error. */
  static void between(SSLEngine client, SSLEngine server) throws SSLException {
    new Handshake(client, server).run();
  }

  private void run() throws SSLException {
    client.beginHandshake();
    server.beginHandshake();
    for (int i = 0; i < ROUNDS; i++) {
      step(client, toClient, toServer);
      step(server, toServer, toClient);
      if (isOver(client)
          && isOver(server)
          && toServer.position() == 0
          && toClient.position() == 0) {
        return;
      }
    }
    throw new AssertionError("no end: %s, %s".formatted(client, server));
  }

  private static boolean isOver(SSLEngine engine) {
    return engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    in.flip();
    SSLEngineResult result;
    do {
      result =
          engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP
              ? engine.wrap(ByteBuffer.allocate(0), out)
              : engine.unwrap(
                  in, ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
      for (Runnable task = engine.getDelegatedTask(); task != null; ) {
        task.run();
        task = engine.getDelegatedTask();
      }
    } while (result.bytesConsumed() + result.bytesProduced() > 0);
    in.compact();
  }
}
