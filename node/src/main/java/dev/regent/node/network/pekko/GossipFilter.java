package dev.regent.node.network.pekko;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import dev.regent.node.settings.syntax.ValueLimits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import org.apache.pekko.cluster.protobuf.msg.ClusterMessages;
import org.apache.pekko.remote.ContainerFormats.SelectionEnvelope;

/**
 * Rejects unsafe gossip messages before a shared arbiter deserializes them. Pekko would decompress
 * a message to any size, and would follow {@code include} directives in a configuration that a
 * message carries.
 */
final class GossipFilter {
  /** Pekko's serializer IDs for gossip messages and for messages sent to an actor selection. */
  private static final int GOSSIP_SERIALIZER = 5;

  private static final int SELECTION_SERIALIZER = 6;

  /** The limit on decompressed gossip. The gossip of 25 members takes only a few kilobytes. */
  private static final int MAX_DECOMPRESSED_BYTES = 1 << 16;

  private GossipFilter() {}

  /**
   * Whether the sender is Pekko's receptionist. Regent does not use it, but Pekko starts it
   * together with gossip, and it sends occasional messages. Those messages are dropped without a
   * warning.
   */
  static boolean isReceptionist(String sender) {
    return sender.contains("/system/clusterReceptionist/");
  }

  static boolean admits(int serializer, String manifest, byte[] message) {
    try {
      if (serializer == SELECTION_SERIALIZER) {
        SelectionEnvelope to = SelectionEnvelope.parseFrom(message);
        return to.getSerializerId() == GOSSIP_SERIALIZER
            && isHarmless(
                to.getMessageManifest().toStringUtf8(), to.getEnclosedMessage().toByteArray());
      }
      return serializer == GOSSIP_SERIALIZER && isHarmless(manifest, message);
    } catch (IOException | ConfigException e) {
      return false;
    }
  }

  /** Checks a message by its manifest, as defined in Pekko's {@code ClusterMessageSerializer}. */
  private static boolean isHarmless(String manifest, byte[] message) throws IOException {
    return switch (manifest) {
      case "HB", "HBR", "GS", "J", "IJN", "L", "D", "EC" -> true;
      case "W" -> isSmall(message);
      case "GE" ->
          isSmall(
              ClusterMessages.GossipEnvelope.parseFrom(message)
                  .getSerializedGossip()
                  .toByteArray());
      case "IJ" -> isJson(ClusterMessages.InitJoin.parseFrom(message).getCurrentConfig());
      case "IJA" ->
          isJson(
              ClusterMessages.InitJoinAck.parseFrom(message).getConfigCheck().getClusterConfig());
      default -> false;
    };
  }

  private static boolean isSmall(byte[] compressed) throws IOException {
    try (InputStream decompressed = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
      return decompressed.skip(MAX_DECOMPRESSED_BYTES) < MAX_DECOMPRESSED_BYTES;
    }
  }

  /** Accepts only JSON, which has no {@code include} directive. Throws for any other syntax. */
  private static boolean isJson(String configuration) {
    ConfigParseOptions json = ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON);
    return configuration.isEmpty()
        || (!ValueLimits.isTooDeep(configuration)
            && ConfigFactory.parseString(configuration, json).isResolved());
  }
}
