package dev.regent.core.simulation.scenario;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.member.Node;
import dev.regent.protocol.messages.Request;

/** The primary is cut off, or its node hangs, while clients still reach it. */
final class PartitionScenarios {
  private PartitionScenarios() {}

  static void theLinkToTheStandby(ScenarioCluster cluster, Roles roles) {
    cluster.cutLink(roles.primary(), roles.standby(), cluster.millis(3000, 8000));
  }

  static void isolatedPrimary(ScenarioCluster cluster, Roles roles) {
    cluster.isolate(roles.primary(), roles.lease() + cluster.millis(1000, 5000));
  }

  static void hangingSupervisor(ScenarioCluster cluster, Roles roles) {
    Node node = roles.primary().node();
    if (node != null) {
      node.life().freeze(cluster.scheduler().now() + roles.lease() + cluster.millis(1000, 4000));
    }
  }

  /** The successor's container freezes just when it opens client access for the first time. */
  static void frozenWhileOpening(ScenarioCluster cluster, Roles roles) {
    cluster.down(roles.primary(), cluster.millis(2000, 4000));
    cluster.once(
        it -> it.by() != roles.primary() && it.orders(Effect.OpenClientAccess.class),
        () ->
            cluster.others(roles.primary()).stream()
                .filter(WitnessScenarios::isPrimary)
                .forEach(
                    opening ->
                        cluster.after(
                            cluster.millis(0, 4),
                            () ->
                                cluster.freeze(
                                    opening, roles.lease() + cluster.millis(1500, 3000)))));
  }

  /**
   * The answers to the primary's last heartbeats arrive just before the lease that they grant
   * expires.
   */
  static void answersHeldBack(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    long late = roles.lease() * cluster.scheduler().between(70, 98) / 100;
    for (Member other : cluster.others(primary)) {
      cluster.cut(other, primary, late);
      cluster.after(late, () -> cluster.cut(other, primary, 5 * Scheduler.SECOND));
    }
    cluster.after(
        cluster.millis(20, 200),
        () ->
            cluster
                .others(primary)
                .forEach(other -> cluster.cut(primary, other, 5 * Scheduler.SECOND)));
  }

  /** A lone primary proposes its first in-sync standby, and is then isolated. */
  static void firstStandby(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    cluster.down(roles.standby(), cluster.millis(1500, 2500));
    cluster.once(
        it ->
            it.by() == primary
                && it.next() instanceof Phase.Primary phase
                && phase.committed().inSync().isEmpty()
                && !phase.clusterState().inSync().isEmpty()
                && it.asksOthers(Request.RecordClusterState.class),
        () ->
            cluster.after(
                cluster.millis(0, 2),
                () -> cluster.isolate(primary, roles.lease() + cluster.millis(1500, 4000))));
  }

  /** An in-sync set comes into force, and the standby that it names receives no more WAL. */
  static void listedAndCut(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    Member standby = roles.standby();
    cluster.down(standby, cluster.millis(1500, 2500));
    cluster.once(
        it ->
            it.by() == primary
                && it.next() instanceof Phase.Primary phase
                && phase.committed().inSync().isEmpty()
                && !phase.replication().pending().map(list -> list.isEmpty()).orElse(true)
                && it.orders(Effect.SetSyncStandbys.class),
        () ->
            cluster.after(
                cluster.millis(0, 40),
                () -> {
                  cluster.cutLink(primary, standby, 6 * Scheduler.SECOND);
                  cluster.when(
                      () -> Roles.isInSet(cluster, standby),
                      Scheduler.SECOND,
                      () -> cluster.down(primary, cluster.millis(6000, 8000)));
                }));
  }
}
