package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Stops the current primary repeatedly with {@code docker stop}. It needs an idle machine. */
@OnContainers
@Area("failover")
final class RepeatedStopsIT {
  private static final int STOPS = 20;

  @Test
  void everyStopOfThePrimaryIsAHandoverThatLosesNoCommit(Cluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    RunningWriter run = cluster.write().start();

    for (int stop = 0; stop < STOPS; stop++) {
      Member old = cluster.primary();
      Instant begin = Instant.now();
      cluster.stop(old);
      run.goesOn();
      cluster.said(old, begin, "exits: handed over");
      cluster.start(old);
      assertThat(cluster.awaitRedundant().primary()).as("stop %d", stop).contains(old.partner());
    }

    Report report = run.finish().assertNothingLost();
    Output.measured(STOPS + " planned stops of the primary: longest outage", report.outage());
    // A single handover is slower if the successor's node is still starting its gossip.
    assertThat(report.outage()).isLessThan(Duration.ofSeconds(2));
    assertThat(report.longestOutages(STOPS / 2))
        .filteredOn(outage -> outage.compareTo(Duration.ofSeconds(1)) >= 0)
        .as("outages of a second or more")
        .hasSizeLessThan(STOPS / 4);
  }
}
