package dev.regent.node.transport;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SelectStrategy;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.IntSupplier;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.spi.SelectorProvider;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An actor system's share of the one thread that reads and writes the connections of all. A
 * connection has no buffer while nothing is under way.
 *
 * @param tls encrypts its connections; empty for plain text
 * @param actors does what takes time, in turn with other clusters: handshakes, and reading messages
 */
record Network(Optional<SSLEngineProvider> tls, Executor actors) {
  private static final Logger LOG = LoggerFactory.getLogger(Network.class);

  /** More connections than all members have with one actor system, in one direction. */
  static final int MOST_CONNECTIONS = 128;

  static final EventLoop THREAD =
      new MultiThreadIoEventLoopGroup(
              1,
              Thread.ofPlatform().daemon().name("network").factory(),
              NioIoHandler.newFactory(SelectorProvider.provider(), Rounds::new))
          .next();

  /** So much is read of one connection before the others have their turn. */
  private static final int MOST_AT_ONCE = 8192;

  private static final AdaptiveRecvByteBufAllocator READS =
      new AdaptiveRecvByteBufAllocator(MOST_AT_ONCE / 8, MOST_AT_ONCE / 8, MOST_AT_ONCE);

  /** Sets up a new connection. What these handlers leave unread is dropped. */
  void prepare(
      Channel channel, Function<SSLEngineProvider, SSLEngine> engine, ChannelHandler... handlers) {
    channel.config().setRecvByteBufAllocator(READS.maxMessagesPerRead(1));
    // A machine that loses its power closes nothing.
    channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    tls.map(it -> new SslHandler(engine.apply(it), actors))
        .ifPresent(it -> channel.pipeline().addLast(new HandshakeLimit(it), it));
    channel.pipeline().addLast(handlers).addLast(new End());
  }

  /** Closes at once: in order, TLS would wait for an other end that may read nothing. */
  static void cut(Channel channel) {
    ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
    var unused = tls == null ? channel.close() : tls.close();
  }

  /**
   * Has the thread look at the sockets no more often than every few milliseconds. To wake a thread
   * costs more than a message does, so those of many clusters share that.
   */
  private static final class Rounds implements SelectStrategy {
    private static final long ROUND_NANOS = 3_000_000;

    private final SelectStrategy usual = DefaultSelectStrategyFactory.INSTANCE.newSelectStrategy();
    private long begun = System.nanoTime();

    @Override
    public int calculateStrategy(IntSupplier ready, boolean hasTasks) throws Exception {
      LockSupport.parkNanos(begun + ROUND_NANOS - System.nanoTime());
      begun = System.nanoTime();
      return usual.calculateStrategy(ready, hasTasks);
    }
  }

  /** Closes a connection that has failed. Whoever has more to say opens another. */
  private static final class End extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object unread) {
      ReferenceCountUtil.release(unread);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      LOG.debug("closing {}: {}", context.channel(), failure.toString());
      cut(context.channel());
    }
  }
}
