package dev.regent.core.simulation.scenario;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.protocol.values.Copy;
import java.util.List;

/** A new primary's subscription confirms a commit that no standby has, and that primary fails. */
final class SubscriptionScenarios {
  private static final long OUTAGE = 8 * Scheduler.SECOND;

  private SubscriptionScenarios() {}

  /**
   * The primary crashes while a commit waits for the standby, and is re-elected. Its worker then
   * confirms the recovered commit.
   */
  static void reelected(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    cluster.isolate(roles.standby(), 2 * OUTAGE);
    cluster.after(
        cluster.millis(310, 450),
        () -> {
          cluster.down(primary, cluster.millis(10, 100));
          failAfterPromotion(cluster);
        });
  }

  /**
   * A second standby joins while the first one's checkpointer is busy. The first standby is then
   * promoted before its commits wait for the second.
   */
  static void busyCheckpointer(ScenarioCluster cluster, Roles roles) {
    List<Member> standbys =
        cluster.others(roles.primary()).stream().filter(it -> !it.rules().isArbiter()).toList();
    Member successor = standbys.getFirst();
    Member other = standbys.getLast();
    cluster.isolate(other, OUTAGE);
    cluster.when(
        () -> successor.server().list().isEmpty() && successor.server().hasCheckpointerRead(),
        OUTAGE,
        () -> {
          successor.server().occupyCheckpointer(OUTAGE);
          cluster.rejoin(other);
          Copy copy = other.server().directory().copy();
          cluster.when(
              () -> successor.server().list().contains(copy),
              OUTAGE,
              () -> {
                cluster.down(roles.primary(), OUTAGE);
                cluster.once(
                    it -> it.orders(Effect.Promote.class), () -> cluster.isolate(other, OUTAGE));
                failAfterPromotion(cluster);
              });
        });
  }

  /**
   * The standby is cut off just before an upgrade stops the primary, so it lacks the last commit.
   * The worker of the new version confirms that commit before the upgrade is recorded.
   */
  static void upgraded(ScenarioCluster cluster, Roles roles) {
    cluster.once(
        it -> it.orders(Effect.DrainConsumers.class),
        () -> cluster.isolate(roles.standby(), 2 * OUTAGE));
    // The WAL sender times out, so the shutdown is clean.
    cluster.once(it -> it.orders(Effect.Stop.class), roles.primary().server()::replaceWalsenders);
    cluster.once(
        it -> it.orders(Effect.Promote.class), () -> cluster.isolate(roles.primary(), OUTAGE / 4));
    failAfterPromotion(cluster);
    cluster.upgrade();
  }

  /** The next primary fails once its worker has run, and all other members can reach each other. */
  private static void failAfterPromotion(ScenarioCluster cluster) {
    cluster.oncePromoted(
        promoted ->
            cluster.after(
                cluster.millis(310, 450),
                () -> {
                  cluster.down(promoted, OUTAGE / 2);
                  cluster.members().forEach(cluster::rejoin);
                }));
  }
}
