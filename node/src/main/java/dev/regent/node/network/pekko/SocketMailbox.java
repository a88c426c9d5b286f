package dev.regent.node.network.pekko;

import com.typesafe.config.Config;
import dev.regent.node.runtime.MemberSockets;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.apache.pekko.io.Inet;
import org.apache.pekko.io.Tcp;
import scala.Option;
import scala.collection.immutable.Iterable;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The mailbox of the actor that opens an actor system's sockets. It adds the options of {@link
 * MemberSockets} to each request, because Pekko's transport has no setting for socket options.
 */
public final class SocketMailbox implements MailboxType {
  /** Pekko calls this constructor by reflection. */
  public SocketMailbox(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    return new UnboundedMailbox.MessageQueue() {
      @Override
      public void enqueue(ActorRef receiver, Envelope envelope) {
        add(envelope.copy(withOptions(envelope.message()), envelope.sender()));
      }
    };
  }

  private static Object withOptions(Object message) {
    if (message instanceof Tcp.Connect it) {
      var options = plus(it.options(), MemberSockets::outgoing);
      return it.copy(it.remoteAddress(), it.localAddress(), options, it.timeout(), it.pullMode());
    }
    if (message instanceof Tcp.Bind it) {
      var options = plus(it.options(), MemberSockets::incoming);
      return it.copy(it.handler(), it.localAddress(), it.backlog(), options, it.pullMode());
    }
    return message;
  }

  private static Iterable<Inet.SocketOption> plus(
      Iterable<Inet.SocketOption> options, Consumer<SocketChannel> setUp) {
    List<Inet.SocketOption> all = new ArrayList<>(CollectionConverters.asJavaCollection(options));
    all.add(
        new Inet.AbstractSocketOption() {
          @Override
          public void afterConnect(Socket socket) {
            setUp.accept(socket.getChannel());
          }
        });
    return CollectionConverters.asScala(all).toList();
  }
}
