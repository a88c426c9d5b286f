package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import org.junit.jupiter.api.Test;

/** Kills the primary repeatedly, and the cluster becomes redundant again each time. */
@OnContainers
@Area("failover")
final class RepeatedKillsIT {
  private static final int KILLS = 20;

  @Test
  void killingTheNewPrimaryWhileTheOldOneRejoinsLosesNoCommit(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    Member old = cluster.primary();
    RunningWriter run = cluster.write();

    cluster.kill(old);
    run.awaitWrites();
    cluster.start(old);
    cluster.kill(old.partner());
    cluster.start(old.partner());
    run.awaitWrites();
    cluster.awaitRedundant();

    run.finish().assertNothingLost();
  }

  @Test
  @Area("random-faults")
  void repeatedKillsOfThePrimaryLoseNoCommit(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    RunningWriter run = cluster.write();

    for (int kill = 0; kill < KILLS; kill++) {
      Member victim = cluster.primary();
      cluster.kill(victim);
      run.awaitWrites();
      cluster.start(victim);
      Status after = cluster.awaitRedundant();
      assertThat(after.primary()).as("kill %d", kill).contains(victim.partner().service());
    }

    WriterReport report = run.finish().assertNothingLost();
    Output.measured(KILLS + " kills of the primary: longest outage", report.outage());
  }
}
