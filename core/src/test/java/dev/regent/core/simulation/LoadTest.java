package dev.regent.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The adaptive lease with the default timing. The invariants are checked after every event. */
class LoadTest {
  private static final int RUNS = Integer.getInteger("simulation.loads", 6);

  /** Stalls the primary's node twice, after which it asks for a lease of 3 s. */
  private static void lengthenLease(DefaultCluster cluster) {
    cluster.primary().adaptLease(true);
    for (int i = 0; i < 2; i++) {
      cluster.simulation().pass(Scheduler.SECOND);
      cluster.stall(cluster.primary(), 700 * Scheduler.MILLI);
    }
  }

  @Test
  void aFailoverWaitsForTheLongerLeaseOnlyUntilTheLoadHasEnded() {
    assertThat(failoverAfterCalm(1)).isBetween(Duration.ofMillis(2500), Duration.ofMillis(3500));
    assertThat(failoverAfterCalm(70)).isLessThan(Duration.ofMillis(1300));
  }

  private static Duration failoverAfterCalm(int seconds) {
    DefaultCluster cluster = DefaultCluster.start(0);
    lengthenLease(cluster);
    cluster.simulation().pass(seconds * Scheduler.SECOND);
    cluster.world().crash(cluster.primary());
    return cluster.simulation().awaitPrimary();
  }

  /** The standby's lease does not adapt, as in Regent 0.4.0, whose witness has the same rules. */
  @Test
  void s10APrimaryThatIsIsolatedWhileItsLeaseChangesIsReplacedSafely() {
    for (int run = 0; run < RUNS; run++) {
      DefaultCluster cluster = DefaultCluster.start(run);
      Member primary = cluster.primary();
      lengthenLease(cluster);
      cluster.simulation().pass(cluster.millis(0, 600));
      if (run % 3 == 0) {
        cluster.simulation().pass(cluster.millis(59_000, 68_000));
      }
      cluster.blackOut(List.of(primary), 10 * Scheduler.SECOND);
      if (run % 2 == 0) {
        cluster.world().faults().injection().downNode(cluster.arbiter());
        cluster.simulation().pass(cluster.millis(5, 300));
        cluster.world().faults().injection().boot(cluster.arbiter());
      }
      cluster.simulation().pass(9 * Scheduler.SECOND);
      assertThat(cluster.primary()).as("run %d", run).isNotSameAs(primary);
    }
  }
}
