package dev.regent.node.transport;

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
 * Cuts what an incoming connection brings into frames, no faster than its port's budget allows: a
 * flood waits at its sender.
 */
final class FrameReader extends ByteToMessageDecoder {
  /** A connection begins with these many bytes that name the protocol, and its stream's number. */
  private static final int MAGIC = 4;

  private final ArterySettings.Advanced$ settings;
  private final Budget budget;
  private final Consumer<Frame> frames;
  private boolean begun;

  /**
   * For one connection.
   *
   * @param frames must not block
   */
  FrameReader(ArterySettings.Advanced$ settings, Budget budget, Consumer<Frame> frames) {
    this.settings = settings;
    this.budget = budget;
    this.frames = frames;
  }

  /** Whether the other end speaks the protocol, after it has proved who it is where TLS is used. */
  boolean hasBegun() {
    return begun;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
    if (!begun && in.readableBytes() > MAGIC) {
      if (!settings.TcpMagicValues().contains(ByteString.fromArray(take(in, MAGIC)))) {
        throw new CorruptedFrameException("it speaks another protocol");
      }
      in.skipBytes(1);
      begun = true;
    }
    long pause = 0;
    while (begun && hasFrame(in)) {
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
      throw new CorruptedFrameException("a frame of %d bytes".formatted(length));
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

  /** Unlike Netty's own, it does not read on during a pause. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    discardSomeReadBytes();
  }
}
