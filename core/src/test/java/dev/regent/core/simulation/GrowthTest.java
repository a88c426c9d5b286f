package dev.regent.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A failover takes no longer among many members, each of which has a processor of its own. */
@Execution(ExecutionMode.CONCURRENT)
class GrowthTest {
  private static final Logger LOG = LoggerFactory.getLogger(GrowthTest.class);
  private static final int RUNS = 11;

  @Test
  void aFailoverAmongTwentyFiveTakesAsLongAsAmongThree() {
    long three = median(3);
    for (int members : new int[] {5, 9, 25}) {
      assertThat(median(members)).as("%d members", members).isCloseTo(three, withinPercentage(20));
    }
  }

  /** Returns the median failover time in milliseconds. */
  private static long median(int members) {
    long[] outages =
        LongStream.range(0, RUNS)
            .map(run -> 2 + 33 * run) // These seeds have neither strict mode nor differing leases.
            .mapToObj(seed -> SimulationSettings.calm(seed, 2, members - 2, 1))
            .map(Simulation::outage)
            .mapToLong(Duration::toMillis)
            .sorted()
            .toArray();
    LOG.info(
        "failover among {} members: {} ms, {} ms at most",
        members,
        outages[RUNS / 2],
        outages[RUNS - 1]);
    return outages[RUNS / 2];
  }
}
