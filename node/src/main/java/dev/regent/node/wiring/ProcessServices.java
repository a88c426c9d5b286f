package dev.regent.node.wiring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.addon.api.AddOn;
import dev.regent.node.addon.fleet.ClusterFile;
import dev.regent.node.core.witness.DurableRecord;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.node.observation.hooks.Systemd;
import dev.regent.node.runtime.Lane;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.values.Member;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.concurrent.ExecutionContext;

/**
 * The services that a member gets from the process that it runs in.
 *
 * @param configuration reloads the member's configuration
 * @param libraries the base configuration of the member's actor systems, which Regent's own
 *     settings override
 * @param lane the executor for the member's actors in a shared arbiter; empty if the process runs
 *     only this member
 * @param systemd reports the member's state changes to systemd
 * @param record the storage of the member's witness record
 */
record ProcessServices(
    Supplier<Config> configuration,
    Config libraries,
    Optional<Lane> lane,
    Systemd systemd,
    DurableRecord record,
    List<AddOn> addOns) {

  /** Returns the services for a member that has the process to itself. */
  static ProcessServices ofProcess(NodeSettings settings, List<AddOn> addOns) {
    return new ProcessServices(
        AddOn.configured(addOns, SettingsReader::loadOwn),
        ConfigFactory.load(),
        Optional.empty(),
        Systemd.ofProcess(),
        DurableRecord.in(settings.witnessDirectory()),
        addOns);
  }

  /**
   * Returns the services for one cluster of a shared arbiter. The cluster's configuration cannot
   * override library settings.
   */
  static ProcessServices shared(ClusterFile cluster, DurableRecord record, List<AddOn> addOns) {
    return new ProcessServices(
        cluster::load,
        cluster.config().withOnlyPath("regent").withFallback(ConfigFactory.defaultReference()),
        Optional.of(new Lane(cluster.name())),
        Systemd.none(),
        record,
        addOns);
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
