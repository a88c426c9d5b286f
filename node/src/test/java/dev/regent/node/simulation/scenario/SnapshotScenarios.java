package dev.regent.node.simulation.scenario;

import dev.regent.node.simulation.engine.Scheduler;
import dev.regent.node.simulation.member.Member;
import dev.regent.node.simulation.scenario.ScenarioCluster.Snapshot;
import java.util.ArrayList;
import java.util.List;

/**
 * Members revert to earlier states of their disks, or run although they were declared off (S16).
 */
final class SnapshotScenarios {
  private SnapshotScenarios() {}

  /**
   * All members restart together, and one data member has gone back in time. The other one is
   * reachable, so every guarantee holds.
   */
  static void amongReachable(ScenarioCluster cluster, Roles roles) {
    boolean ofPrimary = cluster.scheduler().chance(0.5);
    Snapshot snapshot = Snapshot.take(ofPrimary ? roles.primary() : roles.standby());
    cluster.after(
        cluster.millis(50, 1500),
        () -> {
          cluster.members().forEach(cluster::down);
          cluster.revert(snapshot, true, cluster.scheduler().chance(0.5));
          for (Member member : cluster.members()) {
            boolean late = member == roles.primary() && !ofPrimary;
            long delay =
                late
                    ? cluster.scheduler().between(0, roles.lease() * 3 / 4)
                    : cluster.millis(0, 100);
            cluster.scheduler().after(delay, () -> cluster.boot(member)); // Even if the faults end.
          }
        });
  }

  /**
   * Any members revert either disk or both, each to a moment of its own, possibly from before a
   * failover or a change of the in-sync set. They come back in any order.
   */
  static void anything(ScenarioCluster cluster, Roles roles) {
    long until = cluster.millis(100, 5000);
    List<Snapshot> snapshots = new ArrayList<>();
    for (Member member : cluster.members()) {
      Snapshot.take(member); // From now on each directory shows its timeline history.
      if (cluster.scheduler().chance(0.5)) {
        cluster.after(
            cluster.scheduler().between(0, until - 1), () -> snapshots.add(Snapshot.take(member)));
      }
    }
    if (cluster.scheduler().chance(0.6)) {
      Member victim = cluster.scheduler().chance(0.5) ? roles.primary() : roles.standby();
      cluster.after(
          cluster.scheduler().between(0, until / 2),
          () -> cluster.down(victim, cluster.millis(10, 2000)));
    }
    cluster.after(
        until,
        () -> {
          cluster.leaveGuarantees();
          cluster.members().stream()
              .filter(it -> cluster.scheduler().chance(0.8))
              .forEach(cluster::down);
          for (Snapshot snapshot : snapshots) {
            int disks = cluster.scheduler().random().nextInt(3);
            cluster.revert(snapshot, disks != 0, disks != 1);
          }
          cluster
              .members()
              .forEach(it -> cluster.after(cluster.millis(0, 3000), () -> cluster.boot(it)));
        });
  }

  /** The standby goes back in time, and is elected while the primary is down. */
  static void standbyElected(ScenarioCluster cluster, Roles roles) {
    Snapshot snapshot = Snapshot.take(roles.standby());
    cluster.after(
        cluster.millis(20, 900),
        () -> {
          cluster.leaveGuarantees();
          cluster.down(roles.primary(), 4 * Scheduler.SECOND);
          cluster.revert(snapshot, true, false);
          cluster.boot(roles.standby());
        });
  }

  /** The arbiter forgets that the standby has left the in-sync set, and votes for it. */
  static void voterForgets(ScenarioCluster cluster, Roles roles) {
    Snapshot snapshot = Snapshot.take(roles.witness());
    cluster.isolate(roles.standby(), 5 * Scheduler.SECOND);
    cluster.when(
        () -> !Roles.isInSet(cluster, roles.standby()),
        4 * Scheduler.SECOND,
        () ->
            cluster.after(
                cluster.millis(10, 400),
                () -> {
                  cluster.leaveGuarantees();
                  cluster.down(roles.primary(), 5 * Scheduler.SECOND);
                  cluster.revert(snapshot, false, true);
                  cluster.boot(roles.witness());
                  cluster.rejoin(roles.standby());
                }));
  }

  /**
   * A standby is promoted by force. The members that were declared off come back behind a broken
   * network link, and serve clients as a second primary until the link is repaired.
   */
  static void declaredOffComeBack(ScenarioCluster cluster, Roles roles) {
    Member forced = roles.standby();
    cluster.leaveGuarantees();
    cluster.members().forEach(Snapshot::take);
    cluster.isolate(forced, cluster.millis(5000, 8000));
    cluster.others(forced).forEach(it -> cluster.down(it, cluster.millis(1000, 3000)));
    cluster.after(roles.lease() + cluster.millis(100, 1000), () -> cluster.force(forced));
  }
}
