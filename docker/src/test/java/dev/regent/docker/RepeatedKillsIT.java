package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import org.junit.jupiter.api.Test;

/** Kills the primary repeatedly, and the cluster becomes redundant again each time. */
@OnContainers
@Area("failover")
final class RepeatedKillsIT {
  private static final int KILLS = 20;

  @Test
  void killingTheNewPrimaryWhileTheOldOneRejoinsLosesNoCommit(Cluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    Member old = cluster.primary();
    RunningWriter run = cluster.write().start();

    cluster.kill(old);
    run.goesOn();
    cluster.start(old);
    cluster.kill(old.partner());
    cluster.start(old.partner());
    run.goesOn();
    cluster.awaitRedundant();

    run.finish().assertNothingLost();
  }

  @Test
  @Area("random-faults")
  void repeatedKillsOfThePrimaryLoseNoCommit(Cluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    RunningWriter run = cluster.write().start();

    for (int kill = 0; kill < KILLS; kill++) {
      Member victim = cluster.primary();
      cluster.kill(victim);
      run.goesOn();
      cluster.start(victim);
      Status after = cluster.awaitRedundant();
      assertThat(after.primary()).as("kill %d", kill).contains(victim.partner());
    }

    Report report = run.finish().assertNothingLost();
    Output.measured(KILLS + " kills of the primary: longest outage", report.outage());
  }
}
