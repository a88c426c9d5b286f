package dev.regent.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.values.Pressure;
import dev.regent.protocol.values.Epoch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The adaptive lease with the default timing. The invariants are checked after every event. */
class LoadTest {
  private static final int RUNS = Integer.getInteger("simulation.loads", 6);
  private static final Optional<Pressure> BUSY = Optional.of(Pressure.RUN_QUEUE);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStarvedPrimaryStaysOnlyIfItsLeaseAdapts(boolean adapts) {
    DefaultCluster cluster = DefaultCluster.start(0);
    Member primary = cluster.primary();
    Epoch before = cluster.state().epoch();
    primary.load(BUSY, adapts);
    for (int i = 0; i < 10; i++) {
      cluster.simulation().pass(cluster.millis(300, 600));
      long pause = cluster.millis(1500, 2500);
      cluster.world().faults().injection().freezeNode(primary, cluster.world().now() + pause);
      cluster.simulation().pass(pause);
    }
    cluster.simulation().awaitRedundant();
    assertThat(cluster.state().epoch().equals(before)).isEqualTo(adapts);
  }

  @Test
  void aFailoverWaitsForTheLongerLeaseOnlyUntilTheLoadHasEnded() {
    assertThat(failoverAfterCalm(0)).isBetween(Duration.ofMillis(2500), Duration.ofMillis(3500));
    assertThat(failoverAfterCalm(70)).isLessThan(Duration.ofMillis(1300));
  }

  private static Duration failoverAfterCalm(int seconds) {
    DefaultCluster cluster = DefaultCluster.start(0);
    cluster.primary().load(BUSY, true);
    cluster.simulation().pass(Scheduler.SECOND);
    cluster.primary().load(Optional.empty(), true);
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
      primary.load(BUSY, true);
      cluster.simulation().pass(cluster.millis(0, 600));
      primary.load(Optional.empty(), true);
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
