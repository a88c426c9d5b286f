package dev.regent.node.wiring;

import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.disk.StartGate;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.protocol.status.MemberRow;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shortens the outage of a migration. Most of a node's start is spent loading classes, so the node
 * first starts and stops once without its database, while the former server still accepts writes.
 * Such a member never reports a data directory, so it cannot create the cluster or be elected.
 */
final class WarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
  private static final Duration PEERS_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private WarmUp() {}

  /**
   * Blocks until setup opens the gate.
   *
   * @return the settings at that time, because setup may have moved the data directory
   */
  static NodeSettings before(
      StartGate gate, NodeSettings settings, WrittenSettings written, ProcessServices services)
      throws Node.StartException, InterruptedException {
    LOG.info("starting once without PostgreSQL, so that the real start is fast");
    Node trial = Node.start(settings, written, services, false);
    new NodeClient(settings)
        .await(PEERS_TIMEOUT, status -> status.members().stream().allMatch(MemberRow::reachable));
    trial.stop();
    trial.close();
    trial.awaitPorts();
    LOG.info(
        "waiting until regent setup has stopped the former server and removed {}: if setup was"
            + " interrupted, run it again",
        gate.file());
    services.systemd().ready();
    Deadline.none().await(POLL_INTERVAL, () -> !gate.isClosed());
    return SettingsReader.read(services.withDerived(services.files()));
  }
}
