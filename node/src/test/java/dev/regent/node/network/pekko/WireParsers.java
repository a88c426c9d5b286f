package dev.regent.node.network.pekko;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.typesafe.config.ConfigFactory;
import dev.regent.protocol.messages.Envelope;
import dev.regent.protocol.messages.Reply;
import dev.regent.testing.fuzz.Gzip;
import dev.regent.testing.fuzz.Parser;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.protobuf.msg.ClusterMessages;
import org.apache.pekko.protobufv3.internal.ByteString;
import org.apache.pekko.remote.ContainerFormats.SelectionEnvelope;
import org.apache.pekko.remote.RemoteSettings;

/** The parsers of the messages between members, for {@code FuzzTest}. */
public final class WireParsers implements AutoCloseable {
  private static final int GOSSIP = 5;
  private static final int SELECTION = 6;
  private static final Path RELEASED = Path.of("../protocol/src/test/resources/releases/0.3.0");

  private final ActorSystem system =
      ActorSystem.create(
          "fuzz",
          ConfigFactory.parseString(
                  "pekko.actor.serializers.jackson-cbor = " + SharedCbor.class.getName())
              .withFallback(ConfigFactory.defaultReference()));

  public static Parser frames() {
    var settings = new RemoteSettings(ConfigFactory.load()).Artery().Advanced();
    ByteArrayOutputStream stream = new ByteArrayOutputStream();
    stream.writeBytes("AKKA\1".getBytes(US_ASCII));
    stream.writeBytes(new Frame(-7, 17, "", "", "d", ByteBuffer.allocate(0)).bytes());
    stream.writeBytes(new Frame(7, 33, "/temp/a", "/user", "kind", ByteBuffer.allocate(9)).bytes());
    return Parser.of(
            "frames",
            List.of(stream.toByteArray()),
            input -> {
              List<Frame> frames = new ArrayList<>();
              EmbeddedChannel channel =
                  new EmbeddedChannel(new FrameReader(settings, new ByteBudget(0), frames::add));
              try {
                channel.writeInbound(Unpooled.wrappedBuffer(input));
              } finally {
                channel.finishAndReleaseAll();
              }
              return !frames.isEmpty();
            })
        .rejectingWith(CorruptedFrameException.class)
        .withInvalid("AKKA\1\1\0\0\0\0", "AKKA\1\36\0\0\0" + "\0".repeat(28) + "\7\0");
  }

  /** Mutates the messages of a release as JSON, and sends them as CBOR. */
  public Parser messages() throws IOException {
    String sender =
        "{\"cluster\":{\"hex\":\"e8279948dbb73e50\"},\"from\":{\"name\":\"a\"},\"nonce\":1,";
    List<String> samples = new ArrayList<>();
    for (String request : Files.readAllLines(RELEASED.resolve("requests.jsonl"))) {
      samples.add(sender + "\"replyTo\":\"pekko://fuzz/user/a\",\"request\":" + request + "}");
    }
    for (String answer : Files.readAllLines(RELEASED.resolve("answers.jsonl"))) {
      samples.add(sender + "\"answer\":" + answer + "}");
    }
    Codec codec = new Codec((ExtendedActorSystem) system, (serializer, manifest, message) -> true);
    ObjectMapper json = new ObjectMapper();
    ObjectMapper cbor = new ObjectMapper(new CBORFactory());
    return Parser.of(
            "messages",
            Parser.bytes(samples),
            input -> {
              boolean isRequest = new String(input, ISO_8859_1).contains("replyTo");
              String manifest = (isRequest ? Envelope.class : Reply.class).getName();
              ByteBuffer payload = ByteBuffer.wrap(input);
              return codec
                  .read(new Frame(1, SharedCbor.SERIALIZER_ID, "", "/", manifest, payload))
                  .isPresent();
            })
        .repairedBy(
            text -> {
              try {
                return cbor.writeValueAsBytes(json.readTree(text));
              } catch (IOException notJson) {
                return text;
              }
            })
        .withInvalid("null");
  }

  public static Parser gossip() throws IOException {
    return Parser.of(
        "gossip",
        List.of(
            toPath("HB", new byte[0]),
            toPath("W", Gzip.compress(new byte[1000])),
            toPath("IJ", join("{\"a\":1}"))),
        input -> GossipFilter.admits(SELECTION, "", input));
  }

  public static Parser gossipConfiguration() {
    return Parser.ofText(
            "configuration in gossip",
            List.of(
                "{\"pekko\":{\"cluster\":{\"roles\":[\"a\",1.5,true,null]},\"version\":\"1.3\"}}"),
            text -> GossipFilter.admits(GOSSIP, "IJ", join(text)))
        .withInvalid("{\"a\":" + "[".repeat(50_000));
  }

  private static byte[] join(String configuration) {
    return ClusterMessages.InitJoin.newBuilder()
        .setCurrentConfig(configuration)
        .build()
        .toByteArray();
  }

  private static byte[] toPath(String manifest, byte[] message) {
    return SelectionEnvelope.newBuilder()
        .setSerializerId(GOSSIP)
        .setMessageManifest(ByteString.copyFromUtf8(manifest))
        .setEnclosedMessage(ByteString.copyFrom(message))
        .build()
        .toByteArray();
  }

  @Override
  public void close() {
    var unused = system.terminate();
  }
}
