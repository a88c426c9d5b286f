package dev.regent.node.network.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class NodeProbeTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @Test
  void aProcessThatClosesTheConnectionResponds() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK);
        Socket client = new Socket(LOOPBACK, server.getLocalPort())) {
      server.accept().close();
      assertThat(NodeProbe.closesInTurn(client)).isTrue();
    }
  }

  @Test
  void aFrozenProcessDoesNotRespondAlthoughItsKernelAcceptsTheConnection() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
      assertThat(NodeProbe.responds(LOOPBACK.getHostAddress(), server.getLocalPort())).isFalse();
    }
  }
}
