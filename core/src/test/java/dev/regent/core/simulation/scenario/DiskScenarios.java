package dev.regent.core.simulation.scenario;

import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.model.DataDirectory;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.simulation.model.Timeline;

/** The primary's disk hangs, is full, or reverts to a snapshot. */
final class DiskScenarios {
  private DiskScenarios() {}

  /** A short stall must not cause a failover. */
  static void slow(ScenarioCluster cluster, Roles roles) {
    cluster.stallDisk(roles.primary(), cluster.millis(200, 2500));
  }

  /**
   * The primary's disk is full, and the standby is briefly down, so a revision cannot be written.
   * The standby takes over when it returns.
   */
  static void full(ScenarioCluster cluster, Roles roles) {
    cluster.fillDisk(roles.primary(), cluster.millis(9000, 20_000));
    cluster.after(
        cluster.millis(0, 8000), () -> cluster.isolate(roles.standby(), cluster.millis(100, 900)));
  }

  /** One of several standbys has a full disk when the primary stops, and another one takes over. */
  static void fullOfAStandby(ScenarioCluster cluster, Roles roles) {
    cluster.fillDisk(roles.standby(), cluster.millis(9000, 20_000));
    cluster.after(cluster.millis(1000, 3000), () -> cluster.stop(roles.primary()));
  }

  /** The disk hangs permanently, while the node is healthy and reachable. */
  static void dead(ScenarioCluster cluster, Roles roles) {
    cluster.stallDisk(roles.primary(), 1_000_000 * Scheduler.SECOND);
  }

  /**
   * All members go down, and the primary's data directory reverts to a snapshot, which keeps its
   * copy id. The primary is usually re-elected before the standby is back.
   */
  static void reverted(ScenarioCluster cluster, Roles roles) {
    Server primary = roles.primary().server();
    DataDirectory snapshot = primary.directory().savedAs(primary.directory().copy());
    cluster.after(
        cluster.millis(100, 1500),
        () -> {
          Timeline timeline = snapshot.flushed().timeline();
          if (!primary.hasDirectory()
              || !primary.directory().written().timeline().equals(timeline)) {
            return;
          }
          cluster.members().forEach(cluster::down);
          primary.replaceDirectory(snapshot);
          timeline.forfeitAfter(snapshot.flushed().index());
          cluster.others(roles.standby()).forEach(cluster::boot);
          cluster.after(cluster.millis(0, 3000), () -> cluster.boot(roles.standby()));
        });
  }
}
