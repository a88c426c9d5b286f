package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stops either data member under load, with synchronous and asynchronous commits. */
@OnContainers
@Area("failover")
final class PlannedStopIT {
  @ParameterizedTest
  @EnumSource(names = {"REMOTE_APPLY", "OFF"})
  void stoppingTheStandbyLosesNoCommit(CommitLevel commits, ContainerCluster cluster) {
    cluster.redundant(commits);
    Member primary = cluster.primary();
    RunningWriter run = cluster.write();
    Instant begin = Instant.now();

    cluster.stop(primary.partner());
    run.awaitWrites();
    cluster.awaitLogLine(primary, begin, primary.partner() + " is about to stop");
    cluster.start(primary.partner());
    Status after = cluster.awaitRedundant();

    WriterReport report = run.finish().assertNothingLost();
    Output.measured("standby stopped, " + commits + ": outage", report.outage());
    assertThat(after.primary()).contains(primary.service());
  }

  @Test
  @Area(Area.VERIFY)
  void stoppingThePrimaryHandsOverAndLosesNoCommit(ContainerCluster cluster) {
    stopPrimary(CommitLevel.REMOTE_APPLY, cluster);
  }

  @Test
  void stoppingThePrimaryLosesNoAsynchronousCommit(ContainerCluster cluster) {
    stopPrimary(CommitLevel.OFF, cluster);
  }

  private static void stopPrimary(CommitLevel commits, ContainerCluster cluster) {
    cluster.redundant(commits);
    Member old = cluster.primary();
    RunningWriter run = cluster.write();
    Instant begin = Instant.now();

    cluster.stop(old);
    run.awaitWrites();
    cluster.awaitLogLine(old, begin, "exits: handed over");
    cluster.start(old);
    Status after = cluster.awaitRedundant();

    WriterReport report = run.finish().assertNothingLost();
    report.assertOneAfterTheOther(old.writerAddress(), old.partner().writerAddress());
    Output.measured("primary stopped, " + commits + ": outage", report.outage());
    assertThat(after.primary()).contains(old.partner().service());
  }
}
