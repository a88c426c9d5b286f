package dev.regent.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.simulation.engine.Pace;
import dev.regent.core.simulation.member.Member;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All members lose power, and restart on machines that write slowly and pause often. Both data
 * members then become candidates at about the same time, and must not keep invalidating each
 * other's elections.
 */
class PowerLossTest {
  private static final Logger LOG = LoggerFactory.getLogger(PowerLossTest.class);
  private static final int RUNS = 12;

  @ParameterizedTest(name = "lease {0} ms, a write takes {1} ms, pauses of up to {2} ms")
  @CsvSource({"900, 300, 0", "900, 1000, 0", "6000, 300, 1000", "6000, 1000, 0"})
  void aClusterElectsAPrimaryWithinAFewEpochsAfterAPowerLoss(int lease, int write, int pause) {
    List<Long> epochs =
        LongStream.range(0, RUNS)
            .mapToObj(run -> epochs(run, Duration.ofMillis(lease), write, pause))
            .sorted()
            .toList();
    LOG.info("lease {} ms, write {} ms, pauses {} ms: epochs {}", lease, write, pause, epochs);
    assertThat(epochs.get(RUNS / 2)).as("the median").isLessThanOrEqualTo(5);
    assertThat(epochs.getLast()).as("the maximum").isLessThanOrEqualTo(12);
  }

  /** Returns how many epochs are used until a primary admits clients. */
  private static long epochs(long run, Duration lease, int write, int pause) {
    DefaultCluster cluster = DefaultCluster.start(run, lease, Duration.ofMillis(1), 0);
    World world = cluster.world();
    long before = cluster.state().epoch().number();
    world.pace(new Pace(write, write, Pace.QUICK.checkpoint(), Pace.QUICK.copy()));
    for (Member member : world.members()) {
      world.faults().injection().powerOff(member);
      long boot = cluster.millis(0, member == cluster.arbiter() ? 10_000 : 5_000);
      world.scheduler().after(boot, () -> world.bootIfDown(member));
      if (pause > 0) {
        keepPausing(cluster, member, pause);
      }
    }
    var unused = cluster.simulation().awaitPrimary();
    return cluster.state().epoch().number() - before;
  }

  private static void keepPausing(DefaultCluster cluster, Member member, int longest) {
    long pause = cluster.millis(0, longest);
    cluster.pause(List.of(member), pause);
    cluster
        .world()
        .scheduler()
        .after(pause + cluster.millis(0, 300), () -> keepPausing(cluster, member, longest));
  }
}
