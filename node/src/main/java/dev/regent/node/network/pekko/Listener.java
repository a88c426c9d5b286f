package dev.regent.node.network.pekko;

import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.OncePerMinute;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.pekko.remote.RemoteTransportException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An actor system's listening port. It limits the number of connections, so that neither unknown
 * clients nor one cluster's members can use up resources that other clusters need. Only the network
 * thread accesses the state.
 */
final class Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

  private final NettyLoop network;
  private final Supplier<FrameReader> readers;
  private final Map<Channel, FrameReader> connections = new LinkedHashMap<>();
  private final OncePerMinute<Integer> logLimit = new OncePerMinute<>();
  private final Channel port;

  /** Opens the port. Blocks, and throws if the port is in use. */
  Listener(NettyLoop network, InetSocketAddress address, Supplier<FrameReader> readers) {
    this.network = network;
    this.readers = readers;
    ChannelFuture bound =
        new ServerBootstrap()
            .group(NettyLoop.THREAD)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    accept(channel);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new RemoteTransportException(
          "port %d of %s cannot be opened: %s"
              .formatted(
                  address.getPort(), address.getHostString(), Failures.describe(bound.cause())),
          bound.cause());
    }
    port = bound.channel();
  }

  private void accept(SocketChannel channel) {
    if (connections.size() >= NettyLoop.MAX_CONNECTIONS) {
      evictOne(channel.localAddress().getPort());
    }
    FrameReader reader = readers.get();
    connections.put(channel, reader);
    channel.closeFuture().addListener(closed -> connections.remove(channel));
    InetSocketAddress from = channel.remoteAddress();
    network.prepare(
        channel, tls -> tls.createServerSSLEngine(from.getHostString(), from.getPort()), reader);
  }

  /**
   * Closes the oldest connection that has not sent its header yet. If all connections have sent
   * one, closes the oldest connection.
   */
  private void evictOne(int number) {
    Channel victim =
        connections.entrySet().stream()
            .min(Comparator.comparing(each -> each.getValue().hasHeader()))
            .orElseThrow()
            .getKey();
    connections.remove(victim);
    NettyLoop.abort(victim);
    if (logLimit.tryAcquire(number)) {
      LOG.warn(
          "more than {} connections to port {}: closing the oldest ones",
          NettyLoop.MAX_CONNECTIONS,
          number);
    }
  }

  /** Closes the port and its connections. */
  void close() {
    NettyLoop.abort(port);
    List.copyOf(connections.keySet()).forEach(NettyLoop::abort);
  }
}
