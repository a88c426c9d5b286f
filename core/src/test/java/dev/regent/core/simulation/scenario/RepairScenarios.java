package dev.regent.core.simulation.scenario;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.TableFiles;
import java.util.List;

/** Files are damaged while the servers run, on one member or on several (S20). */
final class RepairScenarios {
  private RepairScenarios() {}

  /** Damages the same file or different ones, of which queries meet only some. */
  static void filesDamaged(ScenarioCluster cluster, Roles roles) {
    for (Member victim : List.of(roles.primary(), roles.standby())) {
      int file = cluster.scheduler().random().nextInt(TableFiles.COUNT);
      if (cluster.scheduler().chance(0.5)) {
        cluster.damageFile(victim, file);
        if (victim == roles.primary() || cluster.scheduler().chance(0.5)) {
          victim.files().ifPresent(it -> it.read(file));
        }
      }
    }
    if (cluster.scheduler().chance(0.3)) {
      Member any =
          cluster.members().get(cluster.scheduler().random().nextInt(cluster.members().size()));
      cluster.after(cluster.millis(4000, 8000), () -> cluster.down(any, cluster.millis(100, 2000)));
    }
  }

  /** The source is damaged before or during a clone, and the disk has no space for another copy. */
  static void sourceDamaged(ScenarioCluster cluster, Roles roles) {
    int file = cluster.scheduler().random().nextInt(TableFiles.COUNT);
    roles.standby().spareCopies(0);
    cluster.once(
        it -> it.orders(Effect.Clone.class),
        () ->
            cluster.after(cluster.millis(0, 100), () -> cluster.damageFile(roles.primary(), file)));
    cluster.reinitialize(roles.standby());
  }

  /** A member loses its commit log while it runs, or in a power cut after which it boots first. */
  static void rowsLost(ScenarioCluster cluster, Roles roles) {
    if (cluster.members().stream()
        .anyMatch(it -> it.files().filter(TableFiles::hasLostRows).isPresent())) {
      return;
    }
    Member victim = cluster.scheduler().chance(0.7) ? roles.primary() : roles.standby();
    if (cluster.scheduler().chance(0.7)) {
      cluster.members().forEach(cluster::down);
      cluster.members().stream()
          .filter(it -> it == victim || it.rules().isArbiter())
          .forEach(cluster::boot);
      cluster
          .others(victim)
          .forEach(it -> cluster.after(cluster.millis(0, 6000), () -> cluster.boot(it)));
    }
    victim.files().orElseThrow().loseRows();
  }

  /**
   * One member rejects all logins, while the other one keeps running or is down for a long time.
   */
  static void loginsFail(ScenarioCluster cluster, Roles roles) {
    if (cluster.members().stream()
        .anyMatch(it -> it.files().filter(TableFiles::rejectsLogins).isPresent())) {
      return;
    }
    boolean hitsPrimary = cluster.scheduler().chance(0.7);
    Member victim = hitsPrimary ? roles.primary() : roles.standby();
    Member other = hitsPrimary ? roles.standby() : roles.primary();
    long absence = cluster.millis(0, 20_000);
    victim.files().orElseThrow().damageRoles();
    switch (cluster.scheduler().random().nextInt(3)) {
      case 0 -> {
        cluster.down(victim, cluster.millis(100, 2000));
        cluster.down(other, absence);
      }
      // A probe has found the fault by then.
      case 1 -> cluster.after(cluster.millis(1000, 3000), () -> cluster.down(other, absence));
      default -> {}
    }
  }
}
