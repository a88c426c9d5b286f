package dev.regent.node.network.pekko;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.remote.RemoteSettings;
import org.junit.jupiter.api.Test;

class FrameReaderTest {
  private static final byte[] BEGINNING = "AKKA\1".getBytes(US_ASCII);

  private final List<Frame> frames = new ArrayList<>();
  private final EmbeddedChannel channel =
      new EmbeddedChannel(
          new FrameReader(
              new RemoteSettings(ConfigFactory.load()).Artery().Advanced(),
              new ByteBudget(System.nanoTime()),
              frames::add));

  private static Frame frame(int size) {
    return new Frame(-7, 33, "", "pekko://regent@a:1/user", "kind", ByteBuffer.allocate(size));
  }

  @Test
  void framesAreWholeHoweverTheirBytesArrive() {
    for (byte[] piece : List.of(BEGINNING, frame(3).bytes(), frame(0).bytes())) {
      for (byte one : piece) {
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {one}));
      }
    }
    assertThat(frames).containsExactly(frame(3), frame(0));
  }

  @Test
  void aFrameWithACompressedRecipientIsSkipped() {
    byte[] compressed = frame(1).bytes();
    // This is the most significant byte of the recipient field.
    compressed[Integer.BYTES + 23] = -1;
    channel.writeInbound(Unpooled.wrappedBuffer(BEGINNING, compressed, frame(2).bytes()));
    assertThat(frames).containsExactly(frame(2));
  }

  @Test
  void aFloodOfFramesIsThrottled() {
    channel.freezeTime();
    channel.writeInbound(Unpooled.wrappedBuffer(BEGINNING, frame(200_000).bytes()));
    assertThat(channel.config().isAutoRead()).isTrue();
    channel.writeInbound(
        Unpooled.wrappedBuffer(
            Collections.nCopies(100_000, frame(1).bytes()).toArray(byte[][]::new)));
    channel.advanceTimeBy(10, TimeUnit.SECONDS);
    channel.runPendingTasks();
    assertThat(channel.config().isAutoRead()).isFalse();

    channel.advanceTimeBy(90, TimeUnit.SECONDS);
    channel.runPendingTasks();
    assertThat(channel.config().isAutoRead()).isTrue();
  }
}
