package dev.regent.node.network.pekko;

import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.MemberSockets;
import dev.regent.node.runtime.Threads;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SelectStrategy;
import io.netty.channel.nio.AbstractNioChannel.NioUnsafe;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.IntSupplier;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up an actor system's connections on the Netty event loop that all clusters share. An idle
 * connection holds no buffers.
 *
 * @param tls encrypts the connections; empty for plain text
 * @param actors the cluster's executor, which runs the expensive work: TLS handshakes and
 *     deserialization
 */
record NettyLoop(Optional<SSLEngineProvider> tls, Executor actors) {
  private static final Logger LOG = LoggerFactory.getLogger(NettyLoop.class);

  /**
   * The maximum number of incoming connections of one actor system, and also of outgoing ones. A
   * cluster's members need fewer than this.
   */
  static final int MAX_CONNECTIONS = 128;

  static final EventLoop THREAD =
      new MultiThreadIoEventLoopGroup(
              1,
              Threads.factory("network"),
              NioIoHandler.newFactory(SelectorProvider.provider(), BatchedSelect::new))
          .next();

  /** The maximum number of bytes to read from one connection before moving on to the next. */
  private static final int MAX_READ_BYTES = 8192;

  private static final AdaptiveRecvByteBufAllocator READS =
      new AdaptiveRecvByteBufAllocator(MAX_READ_BYTES / 8, MAX_READ_BYTES / 8, MAX_READ_BYTES);

  /**
   * Sets up the pipeline of a new connection. Data that the given handlers do not consume is
   * dropped.
   */
  void prepare(
      Channel channel, Function<SSLEngineProvider, SSLEngine> engine, ChannelHandler... handlers) {
    channel.config().setRecvByteBufAllocator(READS.maxMessagesPerRead(1));
    SocketChannel socket = (SocketChannel) ((NioUnsafe) channel.unsafe()).ch();
    if (channel.parent() == null) {
      MemberSockets.outgoing(socket);
    } else {
      MemberSockets.incoming(socket);
    }
    tls.map(it -> new SslHandler(engine.apply(it), actors))
        .ifPresent(it -> channel.pipeline().addLast(new HandshakeLimit(it), it));
    channel.pipeline().addLast(handlers).addLast(new CloseOnFailure());
  }

  /** Closes a connection immediately, because a graceful TLS shutdown could block on the peer. */
  static void abort(Channel channel) {
    ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
    var unused = tls == null ? channel.close() : tls.close();
  }

  /**
   * Makes the event loop poll the sockets at most once every few milliseconds. Waking the thread
   * costs more than handling a message, so each wakeup should serve many clusters.
   */
  private static final class BatchedSelect implements SelectStrategy {

    private final SelectStrategy usual = DefaultSelectStrategyFactory.INSTANCE.newSelectStrategy();
    private final Deadline round = Deadline.after(Duration.ofMillis(3));

    @Override
    public int calculateStrategy(IntSupplier ready, boolean hasTasks) throws Exception {
      Deadline.park(round.remaining());
      round.renew();
      return usual.calculateStrategy(ready, hasTasks);
    }
  }

  /**
   * The last handler in the pipeline. It closes a connection that has failed; the sender reconnects
   * when it has another message.
   */
  private static final class CloseOnFailure extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object unread) {
      ReferenceCountUtil.release(unread);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      LOG.debug("closing {}: {}", context.channel(), Failures.describe(failure));
      abort(context.channel());
    }
  }
}
