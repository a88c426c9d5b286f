package dev.regent.node.membership;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import org.apache.pekko.cluster.protobuf.msg.ClusterMessages;
import org.apache.pekko.remote.ContainerFormats.SelectionEnvelope;

/**
 * Tells gossip as members send it from what Pekko must not even read where many clusters share a
 * process: it would unpack a message to any size, and load what a configuration in it includes.
 */
final class GossipFilter {
  /** The numbers of Pekko's serializers for gossip, and for a message to an actor's path. */
  private static final int GOSSIP = 5;

  private static final int SELECTION = 6;

  /** The gossip of 25 members has some kilobytes. */
  private static final int MOST_UNPACKED = 1 << 16;

  private GossipFilter() {}

  static boolean admits(int serializer, String manifest, byte[] message) {
    try {
      if (serializer == SELECTION) {
        SelectionEnvelope to = SelectionEnvelope.parseFrom(message);
        return to.getSerializerId() == GOSSIP
            && isHarmless(
                to.getMessageManifest().toStringUtf8(), to.getEnclosedMessage().toByteArray());
      }
      return serializer == GOSSIP && isHarmless(manifest, message);
    } catch (IOException | ConfigException e) {
      return false;
    }
  }

  /** The manifests are those of Pekko's {@code ClusterMessageSerializer}. */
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

  private static boolean isSmall(byte[] packed) throws IOException {
    try (InputStream unpacked = new GZIPInputStream(new ByteArrayInputStream(packed))) {
      return unpacked.skip(MOST_UNPACKED) < MOST_UNPACKED;
    }
  }

  /** JSON includes nothing. Throws if it is something else. */
  private static boolean isJson(String configuration) {
    ConfigParseOptions json = ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON);
    return configuration.isEmpty() || ConfigFactory.parseString(configuration, json).isResolved();
  }
}
