package dev.regent.node.addon.fleet.cli;

import dev.regent.node.addon.fleet.clusters.ClusterFile;
import dev.regent.node.addon.fleet.clusters.ClusterFiles;
import dev.regent.node.addon.fleet.clusters.MoveReceiver;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.FleetStatus;
import dev.regent.protocol.status.MemberRow;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;

/**
 * The shared arbiter on this host, as the destination of {@code regent arbiter move}.
 *
 * @param folder the directory with the configuration files of the arbiter's clusters
 * @param portsAreFree whether to reject a cluster whose ports are already in use. Pass false for a
 *     move between two arbiters on one host, because the source arbiter still listens on those
 *     ports
 */
record LocalArbiter(ClusterFiles folder, boolean portsAreFree) implements MoveReceiver.Arbiter {
  private static final Duration REACHABLE_TIMEOUT = Duration.ofSeconds(30);

  @Override
  public Optional<String> objection(ClusterFile cluster) {
    return status()
        .map(FleetStatus::warning)
        .orElse(
            Optional.of(
                ("no arbiter is running for %s: start one with systemctl enable --now"
                        + " regent-arbiter or with regent arbiter %1$s")
                    .formatted(folder.path())))
        .or(() -> portsAreFree ? cluster.portInUse() : Optional.empty());
  }

  private Optional<FleetStatus> status() {
    try {
      String page = Files.readString(folder.page());
      return FleetClient.client().ask(page).join().ifReceived();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  @Override
  public Optional<String> trouble(ClusterFile cluster) {
    String me = cluster.settings().me().name().name();
    try {
      return new NodeClient(cluster.settings())
              .await(REACHABLE_TIMEOUT, told -> isReady(told, me))
              .isPresent()
          ? Optional.empty()
          : Optional.of(
              ("the arbiter has moved, but after %d s no primary has reached it at %s:"
                      + " check the firewall between them")
                  .formatted(
                      REACHABLE_TIMEOUT.toSeconds(), cluster.settings().me().hostInAddress()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("interrupted");
    }
  }

  private static boolean isReady(ClusterStatus told, String me) {
    return told.servingPrimary().isPresent()
        && told.member(me).filter(MemberRow::ready).isPresent();
  }
}
