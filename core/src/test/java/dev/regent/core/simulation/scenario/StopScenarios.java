package dev.regent.core.simulation.scenario;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;

/** The primary is asked to stop at a bad moment. */
final class StopScenarios {
  private StopScenarios() {}

  /** The primary is cut off from its standby when it begins to hand over. */
  static void cutWhileHandingOver(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    cluster.stop(primary);
    onHandover(
        cluster,
        primary,
        () ->
            cluster.after(
                cluster.millis(1, 10),
                () -> cluster.cutLink(primary, roles.standby(), cluster.millis(3000, 5000))));
  }

  /** The standby is isolated for a lease. When it is elected, the primary is not told. */
  static void cutAndLate(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    Member standby = roles.standby();
    cluster.stop(primary);
    onHandover(
        cluster,
        primary,
        () -> {
          cluster.isolate(standby, roles.lease() + cluster.millis(100, 400));
          cluster.cutLink(primary, standby, 6 * Scheduler.SECOND);
        });
    cluster.once(
        it -> it.by() == standby && it.orders(Effect.Detach.class),
        () -> cluster.isolate(primary, 4 * Scheduler.SECOND));
  }

  private static void onHandover(ScenarioCluster cluster, Member primary, Runnable then) {
    cluster.once(it -> it.by() == primary && it.orders(Effect.Checkpoint.class), then);
  }

  /** Its standby's PostgreSQL has just ended, so the primary's last WAL reaches no standby. */
  static void aheadOfItsStandby(ScenarioCluster cluster, Roles roles) {
    roles.standby().server().end();
    cluster.after(cluster.millis(20, 250), () -> cluster.stop(roles.primary()));
  }
}
