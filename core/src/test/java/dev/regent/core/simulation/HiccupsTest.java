package dev.regent.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.protocol.values.Epoch;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pause or a network outage of 0.5 to 5 s does not replace a healthy primary, because an election
 * ends all sessions.
 */
class HiccupsTest {
  private static final Logger LOG = LoggerFactory.getLogger(HiccupsTest.class);

  /** TCP needs up to this long to resume after an outage of five seconds. */
  private static final long RECOVERY = 6 * Scheduler.SECOND;

  @Test
  void thePrimaryStaysWhenTheStandbyAndTheArbiterArePaused() {
    assertThat(elections(5, (it, time) -> it.pause(List.of(it.standby(), it.arbiter()), time)))
        .isZero();
  }

  @Test
  void thePrimaryStaysWhenItIsPaused() {
    assertThat(elections(10, (it, time) -> it.pause(List.of(it.primary()), time))).isZero();
  }

  @Test
  void thePrimaryStaysWhenItStallsJustAfterTheStandbysRestart() {
    BiConsumer<DefaultCluster, Long> hiccup =
        (it, time) -> {
          it.world().faults().injection().downNode(it.standby());
          it.world().faults().injection().boot(it.standby());
          it.stall(it.primary(), time);
        };
    assertThat(elections(10, hiccup)).isZero();
  }

  @Test
  void aFrozenPrimaryIsReplacedAfterItsLeaseAndHalfOfTheHold() {
    DefaultCluster cluster = DefaultCluster.start(0);
    Epoch before = cluster.state().epoch();
    cluster.pause(List.of(cluster.primary()), 60 * Scheduler.SECOND);
    cluster.simulation().pass(5500 * Scheduler.MILLI);
    assertThat(cluster.state().epoch()).isEqualTo(before);
    cluster.simulation().pass(Scheduler.SECOND);
    assertThat(cluster.state().epoch()).isNotEqualTo(before);
  }

  @Test
  void thePrimaryStaysWhenTheStandbyOrTheArbiterIsCutOff() {
    assertThat(elections(5, (it, time) -> it.blackOut(List.of(it.standby()), time))).isZero();
    assertThat(elections(5, (it, time) -> it.blackOut(List.of(it.arbiter()), time))).isZero();
  }

  /**
   * An outage that ends just as the lease expires looks like a failed primary, so a few elections
   * remain. Without the probe of the primary, more than a third of the outages end in one.
   */
  @Test
  void thePrimaryNormallyStaysWhenTheWholeNetworkIsDown() {
    int runs = Integer.getInteger("simulation.outages", 30);
    long elections = elections(runs, (it, time) -> it.blackOut(it.world().members(), time));
    LOG.info("{} of {} network outages ended in an election", elections, runs);
    assertThat(elections).isLessThanOrEqualTo(runs / 5);
  }

  @Test
  void aPrimaryThatDiesDuringAnOutageIsReplacedAsSoonAsTcpResumes() {
    DefaultCluster cluster = DefaultCluster.start(0);
    Member standby = cluster.standby();
    cluster.blackOut(cluster.world().members(), 2 * Scheduler.SECOND);
    cluster.world().crash(cluster.primary());
    assertThat(cluster.simulation().awaitPrimary()).isLessThan(Duration.ofMillis(4500));
    assertThat(cluster.primary()).isSameAs(standby);
  }

  /** Injects the hiccup into that many new clusters, and counts those that had an election. */
  private static long elections(int runs, BiConsumer<DefaultCluster, Long> hiccup) {
    return LongStream.range(0, runs).filter(run -> causesElection(run, hiccup)).count();
  }

  private static boolean causesElection(long run, BiConsumer<DefaultCluster, Long> hiccup) {
    DefaultCluster cluster = DefaultCluster.start(run);
    cluster.simulation().pass(cluster.millis(0, 500));
    Epoch before = cluster.state().epoch();
    long duration = cluster.millis(500, 5000);
    hiccup.accept(cluster, duration);
    cluster.simulation().pass(duration + RECOVERY);
    cluster.simulation().awaitRedundant();
    return !cluster.state().epoch().equals(before);
  }
}
