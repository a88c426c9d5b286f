package dev.regent.core.simulation.scenario;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.DataDirectory;
import dev.regent.protocol.messages.Request;

/** The primary dies, and then its successor has a fault. */
final class SuccessionScenarios {
  private SuccessionScenarios() {}

  /** The successor accepts writes and dies before any other member knows. */
  static void unrecordedPromotion(ScenarioCluster cluster, Roles roles) {
    dies(cluster, roles, 0);
  }

  /** The successor accepts writes and dies soon, but may have informed the other members. */
  static void shortTerm(ScenarioCluster cluster, Roles roles) {
    dies(cluster, roles, cluster.millis(1, 8));
  }

  private static void dies(ScenarioCluster cluster, Roles roles, long term) {
    cluster.down(roles.primary(), cluster.millis(7000, 9000));
    cluster.oncePromoted(
        promoted -> cluster.after(term, () -> cluster.down(promoted, cluster.millis(3000, 5000))));
  }

  /** The successor dies, returns immediately, and is isolated for a while. */
  static void candidateAgain(ScenarioCluster cluster, Roles roles) {
    cluster.down(roles.primary(), cluster.millis(7000, 9000));
    cluster.oncePromoted(
        promoted -> {
          cluster.down(promoted, cluster.millis(5, 50));
          cluster.isolate(promoted, cluster.millis(100, 700));
        });
  }

  /**
   * The old primary is paused for a lease, and asks to be re-elected while another member is being
   * elected.
   */
  static void wokenTooLate(ScenarioCluster cluster, Roles roles) {
    cluster.freeze(roles.primary(), roles.lease() + cluster.millis(0, 200));
  }

  /** The standby has replayed a lock on a system catalog, and never receives its release. */
  static void catalogsLocked(ScenarioCluster cluster, Roles roles) {
    roles.primary().server().lock(cluster.millis(1000, 5000));
    cluster.after(
        cluster.millis(1, 900), () -> cluster.down(roles.primary(), cluster.millis(2000, 9000)));
  }

  /** One standby lags slightly, and the successor dies immediately after its promotion. */
  static void laggard(ScenarioCluster cluster, Roles roles) {
    cluster.cut(roles.primary(), roles.standby(), cluster.millis(150, 400));
    cluster.after(
        cluster.millis(100, 250),
        () -> {
          cluster.down(roles.primary(), cluster.millis(8000, 9000));
          cluster.oncePromoted(
              promoted ->
                  cluster.after(
                      cluster.millis(0, 30),
                      () -> cluster.down(promoted, cluster.millis(4000, 6000))));
        });
  }

  /**
   * A standby detaches for another member's election, reports that, and restarts. It then reaches
   * only the old primary, and the elected member is isolated for a while.
   */
  static void detachedStartsAnew(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    Member detaching = roles.standby();
    cluster.isolate(primary, 12 * Scheduler.SECOND);
    cluster.isolate(detaching, 12 * Scheduler.SECOND);
    cluster.once(
        it -> it.by() != detaching && it.orders(Effect.Detach.class),
        () -> {
          Member elected = third(roles);
          cluster.healLink(detaching, elected);
          cluster.once(
              it -> it.by() == elected && it.next() instanceof Phase.Promoting,
              () -> {
                cluster.isolate(elected, cluster.millis(1000, 2000));
                cluster.cutLink(elected, detaching, 10 * Scheduler.SECOND);
                cluster.healLink(primary, detaching);
                cluster.downNode(detaching, cluster.millis(5, 30));
              });
        });
  }

  /** The third of three data members. */
  private static Member third(Roles roles) {
    return roles.rest().stream()
        .filter(each -> !each.rules().isArbiter())
        .findFirst()
        .orElseThrow();
  }

  /**
   * The primary's PostgreSQL dies with unconfirmed commits, and dies again after its re-election.
   */
  static void unconfirmedPast(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    Member standby = roles.standby();
    cluster.isolate(standby, 20 * Scheduler.SECOND);
    cluster.after(
        cluster.millis(20, 200),
        () -> {
          primary.server().end();
          cluster.oncePromoted(
              promoted ->
                  cluster.when(
                      () -> WitnessScenarios.isPrimary(primary),
                      Scheduler.SECOND,
                      () -> cluster.after(cluster.millis(60, 280), () -> leave(cluster, roles)),
                      () -> cluster.rejoin(standby)));
        });
    cluster.after(12 * Scheduler.SECOND, () -> cluster.rejoin(standby));
  }

  private static void leave(ScenarioCluster cluster, Roles roles) {
    cluster.down(roles.primary(), cluster.millis(6000, 8000));
    cluster.rejoin(roles.standby());
  }

  /** All machines lose power, and the primary's is the last to return. */
  static void blackout(ScenarioCluster cluster, Roles roles) {
    cluster.powerOff(roles.primary());
    cluster.powerOff(roles.standby());
    cluster.after(cluster.millis(100, 500), () -> cluster.boot(roles.standby()));
    cluster.after(cluster.millis(6000, 8000), () -> cluster.boot(roles.primary()));
  }

  /** A lone successor's machine loses its power, and soon loses it again. */
  static void primaryPowerCut(ScenarioCluster cluster, Roles roles) {
    Member successor = roles.standby();
    cluster.down(roles.primary(), cluster.millis(5000, 7000));
    cluster.when(
        () -> WitnessScenarios.serves(successor),
        3 * Scheduler.SECOND,
        () -> {
          cluster.powerOff(successor);
          cluster.after(
              cluster.millis(50, 300),
              () -> {
                cluster.boot(successor);
                cluster.after(cluster.millis(50, 1500), () -> cluster.powerOff(successor));
                cluster.after(cluster.millis(1600, 2000), () -> cluster.boot(successor));
              });
        });
  }

  /**
   * An operator restores an older version of the primary's data, and starts it before the others.
   */
  static void restored(ScenarioCluster cluster, Roles roles) {
    Member primary = roles.primary();
    DataDirectory backup = cluster.backUp(primary);
    cluster.after(
        cluster.millis(200, 2000),
        () -> {
          if (cluster.restore(primary, backup)) {
            cluster.down(roles.standby(), cluster.millis(3000, 6000));
            cluster.after(cluster.millis(50, 500), () -> cluster.boot(primary));
          }
        });
  }

  /**
   * A member with an unrecorded promotion returns and is cloned, and the clone is interrupted when
   * its source dies.
   */
  static void brokenClone(ScenarioCluster cluster, Roles roles) {
    cluster.down(roles.primary(), cluster.millis(14_000, 16_000));
    cluster.oncePromoted(
        promoted -> {
          cluster.down(promoted, cluster.millis(3000, 4000));
          cluster.once(
              it -> it.by() == promoted && it.orders(Effect.Clone.class),
              () ->
                  cluster.when(
                      () -> Roles.isInSet(cluster, promoted),
                      2 * Scheduler.SECOND,
                      () ->
                          cluster.after(
                              cluster.millis(20, 300), () -> breakOff(cluster, promoted))));
        });
  }

  private static void breakOff(ScenarioCluster cluster, Member cloning) {
    if (cloning.node() != null && cloning.node().state().phase() instanceof Phase.Rejoining) {
      cluster.others(cloning).stream()
          .filter(WitnessScenarios::isPrimary)
          .forEach(source -> cluster.down(source, cluster.millis(6000, 8000)));
      cluster.down(cloning, cluster.millis(20, 200));
    }
  }

  /** Two candidates ask for votes in one epoch, and do not hear each other. */
  static void duel(ScenarioCluster cluster, Roles roles) {
    Member other = third(roles);
    cluster.down(roles.primary(), cluster.millis(5000, 7000));
    cluster.cutLink(roles.standby(), other, cluster.millis(3000, 5000));
  }

  /** A candidate is promised an epoch and dies; the old primary returns and needs a higher one. */
  static void promisedInVain(ScenarioCluster cluster, Roles roles) {
    cluster.isolate(roles.primary(), 15 * Scheduler.SECOND);
    cluster.once(
        it -> it.by() != roles.primary() && it.asksOthers(Request.RequestVote.class),
        () ->
            cluster.after(
                cluster.millis(3, 10),
                () -> {
                  cluster.down(roles.standby(), cluster.millis(5000, 7000));
                  cluster.rejoin(roles.primary());
                }));
    cluster.after(6 * Scheduler.SECOND, () -> cluster.rejoin(roles.primary()));
  }
}
