package dev.regent.core.simulation.scenario;

import dev.regent.core.decision.state.Phase;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.invariants.Violation;
import dev.regent.core.simulation.member.Member;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Witnesses are down for so long that they lose their votes. */
final class DepartureScenarios {
  private DepartureScenarios() {}

  /** The members fail one at a time. The last one keeps serving, even after a crash of its own. */
  static void oneAfterAnother(ScenarioCluster cluster, Roles roles) {
    Member last = roles.primary();
    cluster.down(roles.witness());
    expect(
        cluster,
        "it does not become the only voter",
        () -> countsAlone(cluster, last),
        () -> {
          cluster.down(roles.standby());
          expect(
              cluster,
              "its in-sync set does not become empty",
              () -> cluster.inForce().orElseThrow().inSync().isEmpty(),
              () -> {
                cluster.down(last, cluster.millis(100, 800));
                cluster.after(
                    cluster.millis(900, 1000),
                    () ->
                        expect(
                            cluster,
                            "the last one is not elected again",
                            () -> WitnessScenarios.serves(last),
                            () -> cluster.others(last).forEach(cluster::boot)));
              });
        });
  }

  private static void expect(
      ScenarioCluster cluster, String otherwise, BooleanSupplier so, Runnable then) {
    expect(cluster, 8 * Scheduler.SECOND, otherwise, so, then);
  }

  private static void expect(
      ScenarioCluster cluster, long within, String otherwise, BooleanSupplier so, Runnable then) {
    cluster.when(
        so,
        within,
        then,
        () -> {
          throw new Violation("NoRemainder", otherwise);
        });
  }

  /**
   * A primary that has just sent a shorter list of voters is cut off from all others, and restarts.
   */
  static void changedAndCut(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    cluster.down(roles.witness());
    cluster.once(
        it -> it.by() == primary && it.next() instanceof Phase.Primary phase && changes(phase),
        () -> {
          cluster.isolate(primary, 15 * Scheduler.SECOND);
          cluster.boot(roles.witness());
          cluster.after(
              cluster.millis(0, 300), () -> cluster.downNode(primary, cluster.millis(50, 500)));
        });
  }

  private static boolean changes(Phase.Primary phase) {
    return !phase.clusterState().voters().equals(phase.committed().voters());
  }

  /** The only voter is cut off, and a member that lost its vote comes back. */
  static void remainderIsolated(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    cluster.down(roles.witness());
    cluster.when(
        () -> countsAlone(cluster, primary),
        8 * Scheduler.SECOND,
        () -> {
          cluster.isolate(primary, roles.lease() + cluster.millis(3000, 6000));
          cluster.boot(roles.witness());
        },
        () -> cluster.boot(roles.witness()));
  }

  /** While the list of voters grows again, the primary and a returning member are gone. */
  static void cutWhileGrowing(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    Predicate<ScenarioCluster.Decided> grows =
        it -> it.by() == primary && it.next() instanceof Phase.Primary phase && changes(phase);
    cluster.down(roles.witness());
    cluster.when(
        () -> countsAlone(cluster, primary),
        8 * Scheduler.SECOND,
        () -> {
          cluster.boot(roles.witness());
          cluster.once(
              grows,
              () ->
                  cluster.after(
                      cluster.millis(0, 3),
                      () -> cluster.isolate(primary, cluster.millis(3000, 8000))));
        },
        () -> cluster.boot(roles.witness()));
  }

  /** All members but the standby are down, an operator promotes it, and then the others return. */
  static void majorityGone(ScenarioCluster cluster, Roles roles) {
    Member last = roles.standby();
    cluster.others(last).forEach(cluster::down);
    cluster.after(
        roles.lease() + cluster.millis(100, 1000),
        () -> {
          cluster.force(last);
          expect(
              cluster,
              "the member promoted by force does not serve",
              () -> WitnessScenarios.serves(last),
              () -> cluster.others(last).forEach(cluster::boot));
        });
  }

  /**
   * A member that lost its vote and its record returns while another member is down. A majority of
   * the voters is enough to rebuild the record.
   */
  static void backWithoutItsRecord(ScenarioCluster cluster, Roles roles) {
    Member back = roles.witness();
    Member gone = roles.rest().getLast();
    if (cluster.loseRecord(back)) {
      expect(
          cluster,
          "it keeps its vote",
          () -> !cluster.inForce().orElseThrow().voters().contains(back.me()),
          () -> {
            cluster.down(gone);
            cluster.boot(back);
            expect(
                cluster,
                Scheduler.SECOND, // The member that is down still has its vote.
                "it waits for the one that is gone",
                () -> back.record().isPresent(),
                () -> cluster.boot(gone));
          });
    }
  }

  private static boolean countsAlone(ScenarioCluster cluster, Member member) {
    return cluster
        .inForce()
        .filter(m -> m.voters().members().equals(List.of(member.me())))
        .isPresent();
  }
}
