package dev.regent.node.network.pekko;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;

/**
 * Closes a connection that sends too much data before its TLS handshake completes. Netty would
 * buffer all of that data while a handshake task is waiting to run.
 */
final class HandshakeLimit extends ChannelInboundHandlerAdapter {
  /** A handshake takes a few kilobytes. The rest allows for the client's first messages. */
  private static final int MAX_BYTES = 1 << 17;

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
    } else if (bytes > MAX_BYTES) {
      var unused = context.close();
    }
  }
}
