package dev.regent.node.network.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.PortState;
import dev.regent.protocol.FreePorts;
import dev.regent.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeProbeTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @Test
  void aPortIsOpenEvenIfItsProcessAcceptsNothingAndClosedOnceTheProcessHasGone()
      throws IOException {
    InetSocketAddress address = new InetSocketAddress(LOOPBACK, FreePorts.choose());
    try (ServerSocket server = new ServerSocket()) {
      server.bind(address, 1);
      assertThat(NodeProbe.probe(address)).isEqualTo(PortState.OPEN);
    }
    // A process that another test is starting holds a copy of the socket until it has run exec.
    new Await()
        .until(
            "the port is closed",
            Duration.ofMinutes(1),
            () -> NodeProbe.probe(address),
            PortState.CLOSED::equals);
  }

  /** The kernel drops new connections once the backlog is full. */
  @Test
  void aPortThatDoesNotAnswerIsSilent() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
      InetSocketAddress address = new InetSocketAddress(LOOPBACK, server.getLocalPort());
      assertThat(Stream.generate(() -> NodeProbe.probe(address)).limit(4))
          .startsWith(PortState.OPEN)
          .endsWith(PortState.SILENT);
    }
  }
}
