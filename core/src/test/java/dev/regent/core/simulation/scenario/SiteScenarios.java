package dev.regent.core.simulation.scenario;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.invariants.Violation;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.Timeline;

/** Faults of a member in another site, and of the network link between the sites. */
final class SiteScenarios {
  private static final int ATTEMPTS = 15;

  private SiteScenarios() {}

  /** The network link fails, and the other site loses power. */
  static void cutOff(ScenarioCluster cluster, Roles roles) {
    Member remote = remote(roles);
    cluster.isolate(remote, cluster.millis(500, 6000));
    cluster.after(cluster.millis(0, 8000), () -> cluster.down(remote, cluster.millis(100, 4000)));
  }

  /**
   * The first site is lost when the other site has all WAL, and the other site is promoted by
   * force. The first site returns and takes over again.
   */
  static void lost(ScenarioCluster cluster, Roles roles) {
    Member remote = remote(roles);
    Member primary = roles.primary();
    cluster.when(
        () ->
            remote.server().hasDirectory()
                && primary.server().hasAll(remote.server().directory().copy()),
        2 * Scheduler.SECOND,
        () -> {
          cluster.others(remote).forEach(cluster::down);
          cluster.after(
              roles.lease() + cluster.millis(100, 1000),
              () -> {
                cluster.force(remote);
                cluster.when(
                    () -> WitnessScenarios.serves(remote),
                    8 * Scheduler.SECOND,
                    () -> comeBack(cluster, remote, primary),
                    () -> {
                      throw new Violation("SiteNotPromoted", "%s".formatted(remote.me()));
                    });
              });
        });
  }

  /** A returning member is not promoted until an operator requests it. */
  private static void comeBack(ScenarioCluster cluster, Member remote, Member former) {
    cluster.others(remote).forEach(cluster::boot);
    cluster.after(
        cluster.millis(3000, 5000),
        () -> {
          if (!WitnessScenarios.serves(remote)) {
            throw new Violation("SiteNotLeftAlone", "%s".formatted(cluster.inForce()));
          }
          handOver(cluster, former, ATTEMPTS, () -> {});
        });
  }

  /** The other site takes over as planned, and hands back. Its server may fail on the way. */
  static void moved(ScenarioCluster cluster, Roles roles) {
    Member remote = remote(roles);
    Member primary = roles.primary();
    if (cluster.scheduler().chance(0.5)) {
      cluster.once(
          it -> it.by() == primary && it.orders(Effect.Checkpoint.class),
          () -> cluster.stallDisk(remote, cluster.millis(300, 900)));
      cluster.once(
          it -> it.by() == primary && it.orders(Effect.Demote.class),
          () -> cluster.after(cluster.millis(0, 3), () -> remote.server().end()));
    }
    handOver(cluster, remote, ATTEMPTS, () -> handOver(cluster, primary, ATTEMPTS, () -> {}));
  }

  /**
   * The first site is lost with commits that the other site has not received. It comes back before
   * the network link does.
   */
  static void lostWithCommits(ScenarioCluster cluster, Roles roles) {
    Member remote = remote(roles);
    Member primary = roles.primary();
    Timeline timeline = primary.server().directory().written().timeline();
    if (!remote.server().isReceiving()
        || !remote.server().directory().flushed().timeline().equals(timeline)) {
      return;
    }
    cluster.isolate(remote, 60 * Scheduler.SECOND);
    cluster.after(
        cluster.millis(200, 800),
        () -> {
          cluster.others(remote).forEach(cluster::down);
          timeline.forfeitAfter(remote.server().directory().flushed().index());
          cluster.after(roles.lease() + cluster.millis(100, 500), () -> cluster.force(remote));
          cluster.when(
              () -> WitnessScenarios.serves(remote),
              10 * Scheduler.SECOND,
              () -> comeBackBeforeTheLink(cluster, remote, primary),
              () -> {
                throw new Violation("SiteNotPromoted", "%s".formatted(remote.me()));
              });
        });
  }

  private static void comeBackBeforeTheLink(ScenarioCluster cluster, Member remote, Member former) {
    cluster.others(remote).forEach(cluster::boot);
    cluster.after(
        cluster.millis(3000, 6000),
        () -> {
          cluster.rejoin(remote);
          comeBack(cluster, remote, former);
        });
  }

  private static void handOver(ScenarioCluster cluster, Member to, int attempts, Runnable then) {
    if (WitnessScenarios.serves(to)) {
      then.run();
    } else if (attempts > 0) {
      cluster.switchOver(to);
      long generation = generation(cluster);
      cluster.after(
          cluster.millis(300, 900),
          () -> {
            // The next scenario may have forced a promotion, which this request would revert.
            if (generation(cluster) == generation) {
              handOver(cluster, to, attempts - 1, then);
            }
          });
    }
  }

  private static long generation(ScenarioCluster cluster) {
    return cluster.inForce().map(it -> it.epoch().generation()).orElse(0L);
  }

  private static Member remote(Roles roles) {
    return roles.rest().stream()
        .filter(member -> member.rules().isRemote(member.me()))
        .findFirst()
        .orElseThrow();
  }
}
