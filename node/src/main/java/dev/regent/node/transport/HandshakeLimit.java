package dev.regent.node.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;

/**
 * Closes a connection that brings too much before its TLS handshake is complete. Netty would keep
 * all of it while a step of the handshake waits for its turn.
 */
final class HandshakeLimit extends ChannelInboundHandlerAdapter {
  /** A handshake has some kilobytes, and a client may send its first messages along. */
  private static final int MOST_BYTES = 1 << 17;

  private final SslHandler tls;
  private int bytes;

  HandshakeLimit(SslHandler tls) {
    this.tls = tls;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    bytes += ((ByteBuf) message).readableBytes();
    context.fireChannelRead(message);
    if (tls.handshakeFuture().isDone()) {
      context.pipeline().remove(this);
    } else if (bytes > MOST_BYTES) {
      var unused = context.close();
    }
  }
}
