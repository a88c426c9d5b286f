package dev.regent.node.network.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.pekko.cluster.protobuf.msg.ClusterMessages;
import org.apache.pekko.protobufv3.internal.ByteString;
import org.apache.pekko.remote.ContainerFormats.SelectionEnvelope;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code MembershipIT} shows that the filter admits all gossip of real members. */
class GossipFilterTest {
  private static final int GOSSIP = 5;
  private static final int SELECTION = 6;

  private static byte[] packed(int length) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(new byte[length]);
    }
    return bytes.toByteArray();
  }

  private static byte[] toPath(int serializer, String manifest, byte[] message) {
    return SelectionEnvelope.newBuilder()
        .setSerializerId(serializer)
        .setMessageManifest(ByteString.copyFromUtf8(manifest))
        .setEnclosedMessage(ByteString.copyFrom(message))
        .build()
        .toByteArray();
  }

  @ParameterizedTest
  @CsvSource({"10000, true", "10000000, false"})
  void aCompressedMessageIsAdmittedOnlyIfItUnpacksToASmallSize(int length, boolean admitted)
      throws IOException {
    assertThat(GossipFilter.admits(GOSSIP, "W", packed(length))).isEqualTo(admitted);
    assertThat(GossipFilter.admits(SELECTION, "", toPath(GOSSIP, "W", packed(length))))
        .isEqualTo(admitted);
  }

  @ParameterizedTest
  @CsvSource({"'{\"pekko\":{\"a\":1}}', true", "'include \"application.conf\"', false"})
  void aJoinRequestWhoseConfigurationHasAnIncludeIsRejected(
      String configuration, boolean admitted) {
    byte[] join =
        ClusterMessages.InitJoin.newBuilder().setCurrentConfig(configuration).build().toByteArray();
    assertThat(GossipFilter.admits(GOSSIP, "IJ", join)).isEqualTo(admitted);
  }

  @Test
  void anActorSelectionMayCarryOnlyGossip() {
    byte[] heartbeat = toPath(GOSSIP, "HB", new byte[0]);
    assertThat(GossipFilter.admits(SELECTION, "", heartbeat)).isTrue();
    assertThat(GossipFilter.admits(SELECTION, "", toPath(SELECTION, "", heartbeat))).isFalse();
    assertThat(GossipFilter.admits(SELECTION, "", new byte[] {1})).isFalse();
  }
}
