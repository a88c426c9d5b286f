package dev.regent.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.fleet.ClusterFile;
import dev.regent.node.hooks.Systemd;
import dev.regent.node.runtime.ActorSystems;
import dev.regent.node.runtime.Lane;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.witness.KeptRecord;
import dev.regent.protocol.values.Member;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.concurrent.ExecutionContext;

/**
 * What a member takes from the process in which it runs.
 *
 * @param configuration reads the member's configuration again
 * @param libraries the configuration of its actor systems, before Regent's own settings for them
 * @param lane runs its actors in turn with those of other clusters; empty if there are no others
 * @param systemd learns of its changes
 * @param record where its witness writes
 */
record Surroundings(
    Supplier<Config> configuration,
    Config libraries,
    Optional<Lane> lane,
    Systemd systemd,
    KeptRecord record) {

  /** Of a member that has its process for itself. */
  static Surroundings ofProcess(NodeSettings settings) {
    return new Surroundings(
        SettingsReader::loadOwn,
        ConfigFactory.load(),
        Optional.empty(),
        Systemd.ofProcess(),
        KeptRecord.in(settings.witnessDirectory()));
  }

  /**
   * Of an arbiter that shares its process with those of other clusters. Its configuration cannot
   * change settings of libraries.
   */
  static Surroundings shared(ClusterFile cluster, KeptRecord record) {
    return new Surroundings(
        cluster::load,
        cluster.config().withOnlyPath("regent").withFallback(ConfigFactory.defaultReference()),
        Optional.of(new Lane(cluster.name())),
        Systemd.none(),
        record);
  }

  boolean shared() {
    return lane.isPresent();
  }

  ActorSystems systems(Member me, Optional<SSLEngineProvider> tls) {
    return lane.map(
            it ->
                new ActorSystems(
                    me,
                    tls,
                    ExecutionContext.fromExecutor(it),
                    ActorSystems.resource("shared.conf")))
        .orElseGet(() -> new ActorSystems(me, tls));
  }
}
