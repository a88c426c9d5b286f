package dev.regent.core.simulation.scenario;

import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.Level;

/** A member returns with data that it cannot simply rewind, and must rejoin without an operator. */
final class RejoinScenarios {
  private RejoinScenarios() {}

  /** One data member is damaged, often by a power cut of all members. */
  static void damaged(ScenarioCluster cluster, Roles roles) {
    Member victim = cluster.scheduler().chance(0.5) ? roles.primary() : roles.standby();
    if (cluster.damage(victim) && cluster.scheduler().chance(0.6)) {
      cluster.members().forEach(cluster::down);
    }
    cluster.members().forEach(it -> cluster.after(cluster.millis(0, 2000), () -> cluster.boot(it)));
  }

  /** An isolated primary recycles the beginning of its surplus WAL, which cannot be saved then. */
  static void surplusRecycled(ScenarioCluster cluster, Roles roles) {
    cluster.isolate(roles.primary(), cluster.millis(3000, 4000));
    cluster.after(
        cluster.millis(2000, 2900),
        () -> {
          var directory = roles.primary().server().directory();
          directory.recycleBefore(directory.flushed().index());
        });
  }

  /**
   * The operator raises the commit level after a lossy failover, before the old primary returns.
   */
  static void levelRaised(ScenarioCluster cluster, Roles roles) {
    cluster.members().forEach(it -> cluster.reload(it, Level.LOCAL, 1, false));
    cluster.after(
        cluster.millis(200, 500),
        () -> cluster.isolate(roles.primary(), cluster.millis(3000, 3500)));
    cluster.after(
        cluster.millis(2000, 3000),
        () -> {
          cluster.down(roles.primary(), cluster.millis(100, 2000));
          cluster.members().forEach(it -> cluster.reload(it, Level.ON, 1, false));
        });
  }
}
