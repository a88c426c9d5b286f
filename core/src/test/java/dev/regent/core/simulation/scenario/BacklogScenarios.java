package dev.regent.core.simulation.scenario;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.simulation.member.Member;
import dev.regent.protocol.values.MemberId;

/** A failover to a standby that has much WAL to replay. */
final class BacklogScenarios {
  private BacklogScenarios() {}

  /**
   * The primary fails and returns. Its successor crashes, hangs or is cut off at any time between
   * its replay and its first commits, so that the two compete for the next epoch.
   */
  static void successorFails(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    Member standby = roles.standby();
    standby.server().slowReplay(10_000, cluster.millis(2_000, 8_000));
    primary.server().writeBulk(cluster.scheduler().between(0, 60_000));
    cluster.after(
        cluster.millis(700, 1_500), () -> cluster.down(primary, cluster.millis(10, 4_000)));
    Class<? extends Effect> step =
        cluster.scheduler().chance(0.5) ? Effect.Promote.class : Effect.SendHeartbeats.class;
    cluster.once(
        it -> it.by() != primary && it.orders(step),
        () -> cluster.after(cluster.millis(0, 60), () -> strike(cluster)));
  }

  private static void strike(ScenarioCluster cluster) {
    MemberId elected = cluster.inForce().orElseThrow().primary();
    Member victim =
        cluster.members().stream().filter(it -> it.me().equals(elected)).findFirst().orElseThrow();
    long duration = cluster.millis(500, 6_000);
    switch (cluster.scheduler().random().nextInt(4)) {
      case 0 -> cluster.down(victim, duration);
      case 1 -> cluster.downNode(victim, duration);
      case 2 -> cluster.freeze(victim, duration);
      default -> cluster.isolate(victim, duration);
    }
  }
}
