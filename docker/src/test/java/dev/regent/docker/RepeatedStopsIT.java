package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.SpeedLimit;
import dev.regent.testing.Timed;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import org.junit.jupiter.api.Test;

/** Stops the current primary repeatedly with {@code docker stop}. */
@OnContainers
@Area("random-faults")
final class RepeatedStopsIT {
  private static final int STOPS = 20;

  @Test
  @Timed
  void everyStopOfThePrimaryIsAHandoverThatLosesNoCommit(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    RunningWriter run = cluster.write();

    for (int stop = 0; stop < STOPS; stop++) {
      Member old = cluster.primary();
      Instant begin = Instant.now();
      cluster.stop(old);
      run.awaitWrites();
      cluster.awaitLogLine(old, begin, "exits: handed over");
      cluster.start(old);
      assertThat(cluster.awaitRedundant().primary())
          .as("stop %d", stop)
          .contains(old.partner().service());
    }

    WriterReport report = run.finish().assertNothingLost();
    Output.measured(STOPS + " planned stops of the primary: longest outage", report.outage());
    // A single handover is slower if the successor's node is still starting its gossip.
    SpeedLimit.check("the longest outage", report.outage(), Duration.ofSeconds(2));
    report.longestOutages(STOPS / 2).stream()
        .sorted(Comparator.reverseOrder())
        .skip(STOPS / 4 - 1)
        .forEach(outage -> SpeedLimit.check("most outages", outage, Duration.ofSeconds(1)));
  }
}
