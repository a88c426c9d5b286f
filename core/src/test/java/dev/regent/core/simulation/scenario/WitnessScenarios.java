package dev.regent.core.simulation.scenario;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.InSyncSet;
import java.time.Duration;

/** A witness loses its record, restarts, or knows more than the others. */
final class WitnessScenarios {
  private WitnessScenarios() {}

  /**
   * A witness restarts within the lease that it granted to an isolated primary. The standby has not
   * heard from that primary for longer.
   */
  static void restartedWithinALease(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    cluster.cutLink(primary, roles.standby(), 8 * Scheduler.SECOND);
    cluster.after(
        roles.lease() + roles.lease() / 50 + cluster.millis(20, 200),
        () -> {
          cluster.isolate(primary, roles.lease() + cluster.millis(2000, 4000));
          cluster.downNode(roles.witness(), cluster.millis(5, 30));
        });
  }

  /**
   * The primary is isolated just after its lease was lowered, while it still holds the longer one.
   * A witness may restart, with or without its record.
   */
  static void leaseLowered(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    Member witness = roles.witness();
    Duration usual = primary.rules().lease();
    primary.reloadLease(usual.multipliedBy(4));
    cluster.after(cluster.millis(200, 500), () -> primary.reloadLease(usual));
    cluster.after(
        cluster.millis(700, 1500),
        () -> {
          cluster.isolate(primary, 6 * Scheduler.SECOND);
          int fault = cluster.scheduler().random().nextInt(3);
          if (fault == 0) {
            cluster.downNode(witness, cluster.millis(5, 300));
          } else if (fault == 1 && cluster.loseRecord(witness)) {
            cluster.after(cluster.millis(5, 300), () -> cluster.boot(witness));
          }
        });
  }

  /**
   * A witness that has recorded a successor loses its record; then it hears only the old primary.
   */
  static void recordLost(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    Member witness = roles.witness();
    cluster.isolate(primary, 15 * Scheduler.SECOND);
    cluster.when(
        () -> serves(roles.standby()),
        8 * Scheduler.SECOND,
        () -> {
          if (cluster.loseRecord(witness)) {
            cluster.isolate(witness, cluster.millis(3000, 5000));
            cluster.healLink(primary, witness);
            cluster.after(cluster.millis(5, 50), () -> cluster.boot(witness));
          }
        },
        () -> cluster.rejoin(primary));
  }

  /** A witness crashes just after it has voted, and then hears the old primary for a moment. */
  static void crashedAfterItsAnswer(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    Member witness = roles.witness();
    cluster.isolate(primary, 8 * Scheduler.SECOND);
    cluster.once(
        it -> it.by() == roles.standby() && it.orders(Effect.Detach.class),
        () -> {
          cluster.downNode(witness, cluster.millis(5, 20));
          cluster.healLink(primary, witness);
          cluster.after(
              cluster.millis(150, 400),
              () -> cluster.cutLink(primary, witness, roles.lease() + 3 * Scheduler.SECOND));
        });
  }

  /** A standby that has left the in-sync set becomes a candidate because its record is outdated. */
  static void olderRecord(ScenarioCluster cluster, Roles roles) {
    Member standby = roles.standby();
    cluster.isolate(standby, 20 * Scheduler.SECOND);
    cluster.when(
        () -> !Roles.isInSet(cluster, standby),
        3 * Scheduler.SECOND,
        () ->
            cluster.after(
                cluster.millis(100, 600),
                () -> {
                  cluster.down(roles.primary(), roles.lease() + cluster.millis(5000, 7000));
                  cluster.after(
                      roles.lease() + cluster.millis(50, 500), () -> cluster.rejoin(standby));
                }),
        () -> cluster.rejoin(standby));
  }

  /** Another cluster with higher epochs sends its messages to these members. */
  static void foreignMessages(ScenarioCluster cluster, Roles roles) {
    ClusterState theirs =
        cluster
            .inForce()
            .orElseThrow()
            .succeededBy(
                cluster.inForce().orElseThrow().epoch().next().next(),
                roles.standby().me(),
                InSyncSet.EMPTY);
    Request envelope =
        switch (cluster.scheduler().random().nextInt(3)) {
          case 0 -> new Request.RecordClusterState(theirs);
          case 1 -> new Request.RequestVote(theirs.epoch());
          default -> new Request.Heartbeat(theirs.epoch(), 1, 1, roles.lease());
        };
    cluster.isolate(roles.primary(), cluster.millis(1000, 3000));
    for (Member to : cluster.others(roles.primary())) {
      cluster.after(
          cluster.millis(0, 300), () -> cluster.stray(roles.standby().me(), to, envelope));
    }
  }

  /**
   * A primary returns to two witnesses: one has only promised the successor's epoch, the other has
   * recorded the successor and last heard from it a lease ago.
   */
  static void overtaken(ScenarioCluster cluster, Roles roles) {
    Member old = roles.primary();
    Member promised = roles.witness();
    cluster.isolate(old, 15 * Scheduler.SECOND);
    cluster.once(
        it ->
            it.by() != old
                && it.next() instanceof Phase.Promoting
                && it.effects().stream().anyMatch(WitnessScenarios::isRecord),
        () -> {
          cluster.isolate(promised, 15 * Scheduler.SECOND);
          cluster.after(cluster.millis(600, 1200), () -> comeBack(cluster, roles));
        });
  }

  private static boolean isRecord(Effect effect) {
    return effect instanceof Effect.Ask ask && ask.request() instanceof Request.RecordClusterState;
  }

  private static void comeBack(ScenarioCluster cluster, Roles roles) {
    Member old = roles.primary();
    Member recorded =
        roles.rest().stream().filter(each -> each.rules().isArbiter()).findFirst().orElseThrow();
    cluster.isolate(recorded, 6 * Scheduler.SECOND);
    cluster.after(
        roles.lease() + cluster.millis(50, 400),
        () -> {
          cluster.healLink(old, roles.witness());
          cluster.once(
              it -> it.by() == old && it.asksOthers(Request.RequestVote.class),
              () -> cluster.healLink(old, recorded));
        });
    cluster.after(7 * Scheduler.SECOND, () -> cluster.members().forEach(cluster::rejoin));
  }

  static boolean isPrimary(Member member) {
    return member.node() != null
        && !member.node().life().isDead()
        && member.node().state().phase() instanceof Phase.Primary;
  }

  static boolean serves(Member member) {
    return member.node() != null
        && !member.node().life().isDead()
        && member.node().state().phase() instanceof Phase.Primary phase
        && phase.access().permitted();
  }
}
