package dev.regent.node.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.resolver.NoopAddressResolverGroup;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.Address;
import org.jspecify.annotations.Nullable;

/**
 * An actor system's connections to others, one for each, opened when there is something to send.
 * What cannot be sent soon is lost. Its state belongs to the network's thread.
 */
final class Connections {
  /** Between the end of a connection and the next attempt. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final Duration CONNECTED_WITHIN = Duration.ofSeconds(1);

  /** A connection greets again when its age has doubled, and this has passed, too. */
  private static final Duration GREETED_FOR = Duration.ofSeconds(1);

  /** So many bytes wait for a connection that is not open yet. */
  private static final int MOST_WAITING = 1 << 15;

  private static final int HIGHEST_PORT = 65_535;

  /** A name server that does not answer holds up only those who ask it. */
  private static final Executor LOOK_UPS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("look-up").factory());

  private final Network network;
  private final byte[] header;
  private final Function<Address, byte[]> greeting;
  private final Map<Address, Connection> all = new HashMap<>();
  private boolean closed;

  /**
   * Opens none yet.
   *
   * @param header what every connection begins with
   * @param greeting the frame that follows. It is repeated ever more rarely: Pekko overlooks one
   *     that comes just as it gives up the former system at this address, and would never answer
   */
  Connections(Network network, byte[] header, Function<Address, byte[]> greeting) {
    this.network = network;
    this.header = header;
    this.greeting = greeting;
  }

  /** Sends a frame with its length. For any thread. */
  void send(Address to, byte[] frame) {
    if (to.getHost().isEmpty()
        || to.getPort().filter(it -> it > 0 && it <= HIGHEST_PORT).isEmpty()) {
      return;
    }
    Network.THREAD.execute(
        () -> {
          if (!closed && (all.containsKey(to) || all.size() < Network.MOST_CONNECTIONS)) {
            all.computeIfAbsent(to, Connection::new).send(frame);
          }
        });
  }

  /** Closes the present connection to an address. For any thread. */
  void cut(Address to) {
    Network.THREAD.execute(() -> Optional.ofNullable(all.get(to)).ifPresent(Connection::cut));
  }

  /** Closes all for good. */
  void close() {
    closed = true;
    List.copyOf(all.values()).forEach(Connection::cut);
  }

  /** The way to one address, across the connections that it takes. */
  private final class Connection {
    private final Address to;
    private final List<byte[]> waiting = new ArrayList<>();
    private @Nullable Channel open;
    private boolean due;
    private long openedAt;
    private long greetedAt;

    Connection(Address to) {
      this.to = to;
    }

    void send(byte[] frame) {
      if (open != null) {
        if (System.nanoTime() - greetedAt > greetedAt - openedAt + GREETED_FOR.toNanos()) {
          greet(open);
        }
        write(open, frame);
      } else if (waiting.stream().mapToInt(it -> it.length).sum() < MOST_WAITING) {
        waiting.add(frame);
        if (!due) {
          lookUp();
        }
      }
    }

    private void greet(Channel channel) {
      greetedAt = System.nanoTime();
      write(channel, greeting.apply(to));
    }

    private static void write(Channel channel, byte[] bytes) {
      if (channel.isWritable()) {
        var unused = channel.writeAndFlush(Unpooled.wrappedBuffer(bytes), channel.voidPromise());
      }
    }

    void cut() {
      if (open != null) {
        Network.cut(open);
      }
    }

    private void lookUp() {
      due = true;
      LOOK_UPS.execute(
          () -> {
            InetSocketAddress address = new InetSocketAddress(host(), port());
            Network.THREAD.execute(() -> connect(address));
          });
    }

    private String host() {
      return to.getHost().orElseThrow();
    }

    private int port() {
      return to.getPort().orElseThrow();
    }

    private void connect(InetSocketAddress address) {
      ChannelFuture connecting =
          new Bootstrap()
              .group(Network.THREAD)
              .channel(NioSocketChannel.class)
              .resolver(NoopAddressResolverGroup.INSTANCE)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECTED_WITHIN.toMillis())
              .handler(
                  new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                      network.prepare(channel, tls -> tls.createClientSSLEngine(host(), port()));
                    }
                  })
              .connect(address);
      connecting.addListener(
          done -> {
            if (done.isSuccess()) {
              opened(connecting.channel());
            } else {
              Network.THREAD.execute(this::ended); // Without a socket it is another thread.
            }
          });
    }

    private void opened(Channel channel) {
      open = channel;
      channel.closeFuture().addListener(done -> ended());
      openedAt = System.nanoTime();
      write(channel, header);
      greet(channel);
      List.copyOf(waiting).forEach(frame -> write(channel, frame));
      waiting.clear();
      if (closed) {
        cut();
      }
    }

    private void ended() {
      open = null;
      waiting.clear();
      var unused = Network.THREAD.schedule(this::again, PAUSE.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void again() {
      if (closed || waiting.isEmpty()) {
        all.remove(to);
      } else {
        lookUp();
      }
    }
  }
}
