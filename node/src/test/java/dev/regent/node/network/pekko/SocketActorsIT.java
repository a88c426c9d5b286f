package dev.regent.node.network.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.network.tls.ControlSystems;
import dev.regent.protocol.values.Member;
import java.io.FileDescriptor;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.io.Inet;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.junit.jupiter.api.Test;

/** If Pekko moved its socket actors, the only symptoms would be slow shutdowns and recoveries. */
class SocketActorsIT extends ControlSystems {
  @Test
  void theShutdownFindsTheListenerAndItsConnections() throws Exception {
    Member called = member("called");
    ActorSystem<String> system = start(called, Optional.empty(), ConfigFactory.empty());
    ActorSystem<String> caller = start(member("caller"), Optional.empty(), ConfigFactory.empty());
    firstWord(attempt -> tell(caller, called, "connected"));
    TestProbe<ActorIdentity> found = TestProbe.create(system);

    Adapter.toClassic(system)
        .actorSelection(ActorSystems.CONNECTIONS)
        .tell(new Identify(""), Adapter.toClassic(found.ref()));

    assertThat(found.receiveSeveralMessages(2, Duration.ofMinutes(1)))
        .allMatch(identity -> identity.getActorRef().isPresent());
  }

  @Test
  void outgoingConnectionsGetAUserTimeoutAndKeepalives() throws Exception {
    ActorSystem<String> system = start(member("caller"), Optional.empty(), ConfigFactory.empty());
    TestProbe<Tcp.Connected> connected = TestProbe.create(system);
    CompletableFuture<SocketChannel> channel = new CompletableFuture<>();
    Inet.SocketOption observer =
        new Inet.AbstractSocketOption() {
          @Override
          public void afterConnect(Socket socket) {
            channel.complete(socket.getChannel());
          }
        };

    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress address = (InetSocketAddress) server.getLocalSocketAddress();
      Tcp.get(system)
          .manager()
          .tell(
              TcpMessage.connect(address, null, List.of(observer), Duration.ofMinutes(1), false),
              Adapter.toClassic(connected.ref()));
      connected.receiveMessage();

      assertThat(userTimeoutMillis(channel.join())).isEqualTo(1000);
      assertThat(channel.join().getOption(StandardSocketOptions.SO_KEEPALIVE)).isTrue();
    }
  }

  private static Object userTimeoutMillis(SocketChannel channel) throws Exception {
    Method getOption =
        Class.forName("sun.nio.ch.Net")
            .getDeclaredMethod(
                "getIntOption0", FileDescriptor.class, boolean.class, int.class, int.class);
    getOption.setAccessible(true);
    Object descriptor = Class.forName("sun.nio.ch.SelChImpl").getMethod("getFD").invoke(channel);
    return getOption.invoke(null, descriptor, false, 6, 18);
  }
}
