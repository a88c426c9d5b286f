package dev.regent.node.network.pekko;

import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Threads;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.Address;
import org.jspecify.annotations.Nullable;

/**
 * An actor system's outgoing connections, one per remote address, opened on demand. A message that
 * cannot be sent promptly is dropped. Only the network thread accesses the state.
 */
final class OutgoingConnections {
  private static final Duration RECONNECT_DELAY = Duration.ofMillis(100);

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The shortest interval between two handshake requests on a connection. The intervals roughly
   * double: each one is this value plus the time from the opening of the connection to the previous
   * request.
   */
  private static final Duration MIN_HANDSHAKE_INTERVAL = Duration.ofSeconds(1);

  /** The limit on bytes queued for a connection that is not open yet. */
  private static final int MAX_QUEUED_BYTES = 1 << 15;

  private static final int HIGHEST_PORT = 65_535;

  /**
   * Each DNS lookup gets its own thread, so an unresponsive name server delays only the connections
   * that need it.
   */
  private static final Executor DNS_LOOKUPS = Threads.cachedPool("look-up", Duration.ofMinutes(1));

  private final NettyLoop network;
  private final byte[] header;
  private final Function<Address, byte[]> handshake;
  private final Map<Address, Connection> all = new HashMap<>();
  private boolean closed;

  /**
   * Creates the connection table. No connection is opened yet.
   *
   * <p>Each connection repeats its handshake request at growing intervals. After this actor system
   * has restarted, the peer may still be discarding its state for the previous actor system at this
   * address. The peer ignores a request that arrives during that time, so a single request is not
   * enough.
   *
   * @param header the bytes that start every connection
   * @param handshake creates the handshake request for a remote address, which is sent after the
   *     header
   */
  OutgoingConnections(NettyLoop network, byte[] header, Function<Address, byte[]> handshake) {
    this.network = network;
    this.header = header;
    this.handshake = handshake;
  }

  /** Sends a length-prefixed frame. Thread-safe. */
  void send(Address to, byte[] frame) {
    if (to.getHost().isEmpty()
        || to.getPort().filter(it -> it > 0 && it <= HIGHEST_PORT).isEmpty()) {
      return;
    }
    NettyLoop.THREAD.execute(
        () -> {
          if (!closed && (all.containsKey(to) || all.size() < NettyLoop.MAX_CONNECTIONS)) {
            all.computeIfAbsent(to, Connection::new).send(frame);
          }
        });
  }

  /** Closes the current connection to an address. Thread-safe. */
  void abort(Address to) {
    NettyLoop.THREAD.execute(() -> Optional.ofNullable(all.get(to)).ifPresent(Connection::abort));
  }

  /** Closes all connections and prevents new ones. */
  void close() {
    closed = true;
    List.copyOf(all.values()).forEach(Connection::abort);
  }

  /** The link to one address. It reconnects as long as there are frames to send. */
  private final class Connection {
    private final Address to;
    private final List<byte[]> waiting = new ArrayList<>();
    private @Nullable Channel open;
    private boolean due;
    private long openedAt;
    private Deadline nextHandshake = Deadline.none();

    Connection(Address to) {
      this.to = to;
    }

    void send(byte[] frame) {
      if (open != null) {
        if (nextHandshake.hasPassed()) {
          sendHandshake(open);
        }
        write(open, frame);
      } else if (waiting.stream().mapToInt(it -> it.length).sum() < MAX_QUEUED_BYTES) {
        waiting.add(frame);
        if (!due) {
          lookUp();
        }
      }
    }

    private void sendHandshake(Channel channel) {
      Duration age = Duration.ofNanos(System.nanoTime() - openedAt);
      nextHandshake = Deadline.after(MIN_HANDSHAKE_INTERVAL.plus(age));
      write(channel, handshake.apply(to));
    }

    private static void write(Channel channel, byte[] bytes) {
      if (channel.isWritable()) {
        var unused = channel.writeAndFlush(Unpooled.wrappedBuffer(bytes), channel.voidPromise());
      }
    }

    void abort() {
      if (open != null) {
        NettyLoop.abort(open);
      }
    }

    private void lookUp() {
      due = true;
      DNS_LOOKUPS.execute(
          () -> {
            InetSocketAddress address = new InetSocketAddress(host(), port());
            NettyLoop.THREAD.execute(() -> connect(address));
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
              .group(NettyLoop.THREAD)
              .channel(NioSocketChannel.class)
              .resolver(NoopAddressResolverGroup.INSTANCE)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_TIMEOUT.toMillis())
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
              // If no socket could be created, this listener runs on another thread.
              NettyLoop.THREAD.execute(this::ended);
            }
          });
    }

    private void opened(Channel channel) {
      open = channel;
      channel.closeFuture().addListener(done -> ended());
      openedAt = System.nanoTime();
      write(channel, header);
      sendHandshake(channel);
      List.copyOf(waiting).forEach(frame -> write(channel, frame));
      waiting.clear();
      if (closed) {
        abort();
      }
    }

    private void ended() {
      open = null;
      waiting.clear();
      var unused =
          NettyLoop.THREAD.schedule(
              this::reconnect, RECONNECT_DELAY.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void reconnect() {
      if (closed || waiting.isEmpty()) {
        all.remove(to);
      } else {
        lookUp();
      }
    }
  }
}
