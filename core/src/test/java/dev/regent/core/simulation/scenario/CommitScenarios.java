package dev.regent.core.simulation.scenario;

import dev.regent.core.simulation.model.Level;
import java.util.List;

/** An operator changes the settings for synchronous commits. */
final class CommitScenarios {
  private static final List<Level> LEVELS = List.of(Level.values());

  private CommitScenarios() {}

  /**
   * The members reload the change one at a time and a standby restarts. The primary dies before,
   * during or after that.
   */
  static void changedAndDown(ScenarioCluster cluster, Roles roles) {
    var random = cluster.scheduler().random();
    Level level = LEVELS.get(random.nextInt(LEVELS.size()));
    int acks = random.nextInt(1, 3);
    boolean strict = random.nextInt(4) == 0;
    read(cluster, level, acks, strict);
    cluster.after(cluster.millis(0, 500), () -> cluster.restart(roles.standby()));
    cluster.after(
        cluster.millis(0, 600), () -> cluster.down(roles.primary(), cluster.millis(1500, 5000)));
  }

  /**
   * Commits begin to rely on the standby's memory, its node restarts in the meantime, and both
   * machines lose power.
   */
  static void fromMemoryAndBlackout(ScenarioCluster cluster, Roles roles) {
    read(cluster, Level.REMOTE_WRITE, 1, false);
    if (cluster.scheduler().chance(0.5)) {
      cluster.after(
          cluster.millis(0, 600), () -> cluster.downNode(roles.standby(), cluster.millis(10, 100)));
    }
    cluster.after(cluster.millis(300, 4000), () -> SuccessionScenarios.blackout(cluster, roles));
  }

  private static void read(ScenarioCluster cluster, Level level, int acks, boolean strict) {
    cluster
        .members()
        .forEach(
            member ->
                cluster.after(
                    cluster.millis(0, 300), () -> cluster.reload(member, level, acks, strict)));
  }
}
