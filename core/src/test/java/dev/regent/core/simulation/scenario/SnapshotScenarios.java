package dev.regent.core.simulation.scenario;

import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.Point;
import dev.regent.core.simulation.scenario.ScenarioCluster.Snapshot;
import dev.regent.protocol.values.Epoch;
import java.util.ArrayList;
import java.util.List;

/**
 * Members revert to earlier states of their disks, or run although they were declared off (S18).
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
   * The primary goes back to a time before its last election, and all members restart on a slow
   * machine. The primary's first requests are delayed, and the standby answers much later. The
   * arbiter's record reveals the restore, so every guarantee holds.
   */
  static void ofAnEarlierEpoch(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    Snapshot snapshot = Snapshot.take(primary);
    Epoch before = cluster.inForce().orElseThrow().epoch();
    if (cluster.scheduler().chance(0.5)) {
      cluster.down(roles.standby(), 3 * roles.lease());
      cluster.down(primary, cluster.millis(10, 100));
    } else {
      cluster.switchOver(roles.standby());
      cluster.when(
          () -> isRedundantUnder(roles.standby(), before, cluster),
          2 * Scheduler.SECOND,
          () -> cluster.switchOver(primary));
    }
    cluster.when(
        () -> isRedundantUnder(primary, before, cluster),
        6 * Scheduler.SECOND,
        () -> {
          if (cluster.scheduler().chance(0.5)) {
            cluster.stop(roles.standby()); // The standby leaves the in-sync set.
          }
          cluster.after(cluster.millis(20, 200), () -> restartSlowly(snapshot, cluster, roles));
        });
  }

  private static boolean isRedundantUnder(Member primary, Epoch after, ScenarioCluster cluster) {
    return cluster.inForce().filter(it -> it.epoch().isAfter(after)).isPresent()
        && Roles.of(cluster).filter(it -> it.primary() == primary).isPresent();
  }

  private static void restartSlowly(Snapshot snapshot, ScenarioCluster cluster, Roles roles) {
    cluster.members().forEach(cluster::down);
    // The commits that the primary has acknowledged alone are lost with its disk.
    Point kept = roles.standby().server().directory().written();
    kept.timeline().forfeitAfter(kept.index());
    // The first two revisions may precede the promotion, so only the record can reveal the restore.
    boolean isEarly = cluster.inForce().orElseThrow().revision() <= 2;
    cluster.revert(snapshot, true, cluster.scheduler().chance(0.7) || isEarly);
    long connected = cluster.millis(0, 2500);
    cluster.isolate(roles.primary(), connected);
    cluster.isolate(roles.standby(), connected + cluster.millis(0, 6000));
    cluster.members().forEach(cluster::boot);
  }

  /**
   * All members go down, one standby goes back in time, and the primary stays down. Each commit was
   * confirmed by both standbys, so either one can be elected without the other. The restored
   * standby must fetch the other one's WAL first.
   */
  static void ofOneStandby(ScenarioCluster cluster, Roles roles) {
    Snapshot snapshot = Snapshot.take(roles.standby());
    cluster.after(
        cluster.millis(50, 1500),
        () -> {
          cluster.others(roles.primary()).forEach(it -> cluster.down(it, cluster.millis(1, 100)));
          cluster.down(roles.primary(), 4 * Scheduler.SECOND);
          cluster.revert(snapshot, true, false);
        });
  }

  /**
   * Any members revert either disk or both, each to a moment of its own, possibly from before a
   * failover or a change of the in-sync set. They come back in any order, and some of them need
   * time to connect.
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
    if (cluster.scheduler().chance(0.4)) { // The primary is re-elected.
      cluster.after(
          cluster.scheduler().between(0, until / 2),
          () -> {
            cluster.down(roles.standby(), 3 * roles.lease());
            cluster.down(roles.primary(), cluster.millis(10, 100));
          });
    }
    cluster.after(
        until,
        () -> {
          cluster.leaveGuarantees();
          cluster.members().stream()
              .filter(it -> cluster.scheduler().chance(0.8))
              .forEach(cluster::down);
          if (cluster.scheduler().chance(0.3)) { // The missing WAL cannot be fetched.
            cluster.members().forEach(cluster::recycleWal);
          }
          for (Snapshot snapshot : snapshots) {
            int disks = cluster.scheduler().random().nextInt(3);
            cluster.revert(snapshot, disks != 0, disks != 1);
          }
          for (Member member : cluster.members()) {
            cluster.after(cluster.millis(0, 3000), () -> cluster.boot(member));
            if (cluster.scheduler().chance(0.4)) {
              cluster.isolate(member, cluster.millis(0, 6000));
            }
          }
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
