package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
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
  void stoppingTheStandbyLosesNoCommit(CommitLevel commits, Cluster cluster) {
    cluster.redundant(commits);
    Member primary = cluster.primary();
    RunningWriter run = cluster.write().start();
    Instant begin = Instant.now();

    cluster.stop(primary.partner());
    run.goesOn();
    cluster.said(primary, begin, primary.partner() + " is about to stop");
    cluster.start(primary.partner());
    Status after = cluster.awaitRedundant();

    Report report = run.finish().assertNothingLost();
    Output.measured("standby stopped, " + commits + ": outage", report.outage());
    assertThat(after.primary()).contains(primary);
  }

  @Test
  @Area(Area.CORE)
  void stoppingThePrimaryHandsOverAndLosesNoCommit(Cluster cluster) {
    stopPrimary(CommitLevel.REMOTE_APPLY, cluster);
  }

  @Test
  void stoppingThePrimaryLosesNoAsynchronousCommit(Cluster cluster) {
    stopPrimary(CommitLevel.OFF, cluster);
  }

  private static void stopPrimary(CommitLevel commits, Cluster cluster) {
    cluster.redundant(commits);
    Member old = cluster.primary();
    RunningWriter run = cluster.write().start();
    Instant begin = Instant.now();

    cluster.stop(old);
    run.goesOn();
    cluster.said(old, begin, "exits: handed over");
    cluster.start(old);
    Status after = cluster.awaitRedundant();

    Report report = run.finish().assertNothingLost();
    report.assertOneAfterTheOther(old, old.partner());
    Output.measured("primary stopped, " + commits + ": outage", report.outage());
    assertThat(after.primary()).contains(old.partner());
  }
}
