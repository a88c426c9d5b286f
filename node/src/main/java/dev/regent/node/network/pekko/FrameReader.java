package dev.regent.node.network.pekko;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.remote.artery.ArterySettings;
import org.apache.pekko.util.ByteString;

/**
 * Splits the bytes of an incoming connection into frames. It stops reading while the port's rate
 * limit is exceeded, so TCP flow control slows down the sender.
 */
final class FrameReader extends ByteToMessageDecoder {
  /** A connection starts with a magic number of this length, followed by a one-byte stream ID. */
  private static final int MAGIC_LENGTH = 4;

  private final ArterySettings.Advanced$ settings;
  private final ByteBudget budget;
  private final Consumer<Frame> frames;
  private boolean headerSeen;

  /**
   * Creates the reader for one connection.
   *
   * @param frames receives each frame and must not block
   */
  FrameReader(ArterySettings.Advanced$ settings, ByteBudget budget, Consumer<Frame> frames) {
    this.settings = settings;
    this.budget = budget;
    this.frames = frames;
  }

  /**
   * Whether the peer has sent a valid connection header. With TLS, that implies that the peer has
   * authenticated.
   */
  boolean hasHeader() {
    return headerSeen;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
    if (!headerSeen && in.readableBytes() > MAGIC_LENGTH) {
      if (!settings.TcpMagicValues().contains(ByteString.fromArray(take(in, MAGIC_LENGTH)))) {
        throw new CorruptedFrameException("the peer uses an unknown protocol");
      }
      in.skipBytes(1);
      headerSeen = true;
    }
    long pause = 0;
    while (headerSeen && hasFrame(in)) {
      byte[] frame = take(in, in.readIntLE());
      pause = budget.spend(frame.length, System.nanoTime());
      Frame.of(frame).ifPresent(frames);
    }
    if (pause > 0) {
      pause(context.channel(), pause);
    }
  }

  private boolean hasFrame(ByteBuf in) {
    if (in.readableBytes() < Integer.BYTES) {
      return false;
    }
    int length = in.getIntLE(in.readerIndex());
    if (length <= 0 || length > settings.MaximumFrameSize()) {
      throw new CorruptedFrameException("invalid frame length: %d bytes".formatted(length));
    }
    return in.readableBytes() >= Integer.BYTES + length;
  }

  private static byte[] take(ByteBuf in, int length) {
    byte[] bytes = new byte[length];
    in.readBytes(bytes);
    return bytes;
  }

  private static void pause(Channel channel, long nanos) {
    channel.config().setAutoRead(false);
    var unused =
        channel
            .eventLoop()
            .schedule(() -> channel.config().setAutoRead(true), nanos, TimeUnit.NANOSECONDS);
  }

  /** Overrides Netty's implementation, which would request more data during a pause. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    discardSomeReadBytes();
  }
}
