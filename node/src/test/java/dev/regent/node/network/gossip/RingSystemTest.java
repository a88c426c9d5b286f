package dev.regent.node.network.gossip;

import static dev.regent.node.network.gossip.Members.A;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.network.pekko.ActorSystems;
import java.util.Optional;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.junit.jupiter.api.Test;

class RingSystemTest {
  private static Config config(Optional<SSLEngineProvider> tls, Config node) {
    return RingSystem.config(new ActorSystems(Members.member(A, 7356), tls), node);
  }

  @Test
  void theMembersAddressAndRingConfOverrideTheNodesConfiguration() {
    Config node =
        ConfigFactory.parseString(
                """
                pekko.actor.provider = remote
                pekko.remote.artery.canonical.port = 7355
                pekko.loglevel = ERROR
                """)
            .withFallback(ConfigFactory.load());
    Config ring = config(Optional.empty(), node);
    assertThat(ring.getString("pekko.actor.provider")).isEqualTo("cluster");
    assertThat(ring.getString("pekko.remote.artery.canonical.hostname")).isEqualTo("127.0.0.1");
    assertThat(ring.getInt("pekko.remote.artery.canonical.port")).isEqualTo(7356);
    assertThat(ring.getString("pekko.loglevel")).isEqualTo("ERROR");
  }

  @Test
  void pekkosOwnDowningAndSeedNodesAreDisabled() {
    Config ring = config(Optional.empty(), ConfigFactory.load());
    assertThat(ring.getString("pekko.cluster.downing-provider-class")).isEmpty();
    assertThat(ring.getStringList("pekko.cluster.seed-nodes")).isEmpty();
    assertThat(ring.getBoolean("pekko.coordinated-shutdown.exit-jvm")).isFalse();
  }

  @Test
  void pekkoKnowsEveryKeyOfRingConf() {
    Config known = ConfigFactory.defaultReference();
    // A shutdown phase may use the default timeout.
    assertThat(ConfigFactory.parseResources("ring.conf").entrySet())
        .isNotEmpty()
        .extracting(entry -> entry.getKey().replaceFirst("(phases\\..*)\\.timeout$", "$1"))
        .allSatisfy(key -> assertThat(known.hasPath(key)).as(key).isTrue());
  }
}
