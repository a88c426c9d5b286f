package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.SpeedLimit;
import dev.regent.testing.Timed;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
    List<Duration> rejoins = new ArrayList<>();

    for (int stop = 0; stop < STOPS; stop++) {
      Member old = cluster.primary();
      Instant begin = Instant.now();
      cluster.stop(old);
      run.awaitWrites();
      cluster.awaitLogLine(old, begin, "exits: handed over");
      Instant started = Instant.now();
      cluster.start(old);
      assertThat(cluster.awaitRedundant().primary())
          .as("stop %d", stop)
          .contains(old.partner().service());
      rejoins.add(Duration.between(started, Instant.now()));
    }

    WriterReport report = run.finish().assertNothingLost();
    Output.measured(STOPS + " planned stops of the primary: longest outage", report.outage());
    // A handover waits for no timeout, so it depends on the CPU as a member's start does.
    Duration rejoin = rejoins.stream().sorted().toList().get(STOPS / 2);
    Output.measured("median time from a start until redundant", rejoin);
    // A single handover is slower if the successor's node is still starting its gossip.
    SpeedLimit.check("the longest outage", report.outage(), rejoin.dividedBy(3));
    report.longestOutages(STOPS / 2).stream()
        .sorted(Comparator.reverseOrder())
        .skip(STOPS / 4 - 1)
        .forEach(outage -> SpeedLimit.check("most outages", outage, rejoin.dividedBy(6)));
  }
}
