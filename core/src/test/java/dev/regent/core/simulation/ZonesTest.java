package dev.regent.core.simulation;

import static dev.regent.core.simulation.DefaultCluster.LEASE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.engine.Trace;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.Server;
import dev.regent.protocol.values.ClusterState;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Members in different availability zones, with default settings, jitter and 1 % packet loss.
 * {@code -Dsimulation.minutes=…} lengthens the run of the healthy cluster.
 */
class ZonesTest {
  private static final Logger LOG = LoggerFactory.getLogger(ZonesTest.class);
  private static final long MINUTES = Long.getLong("simulation.minutes", 2);
  private static final double LOSS = 0.01;
  private static final int FAILOVERS = 11;

  /** The pre-vote, the vote, and the records of the election and of the promotion. */
  private static final int ROUND_TRIPS = 4;

  /** The time for detaching and promoting PostgreSQL, and for jitter. */
  private static final Duration LOCAL_WORK = Duration.ofMillis(200);

  @ParameterizedTest(name = "{0} ms")
  @ValueSource(ints = {2, 20, 80})
  void aHealthyClusterKeepsItsPrimaryItsLeaseAndItsSynchronousStandby(int roundTrip) {
    DefaultCluster cluster = DefaultCluster.start(1, LEASE, Duration.ofMillis(roundTrip), LOSS);
    ClusterState before = cluster.state();
    Server primary = cluster.primary().server();
    long end = cluster.world().now() + MINUTES * 60 * Scheduler.SECOND;
    while (cluster.world().now() < end && primary.serves()) {
      cluster.world().step();
    }
    assertThat(primary.serves()).as("clients are admitted at %d", cluster.world().now()).isTrue();
    assertThat(cluster.state()).isEqualTo(before);
  }

  @ParameterizedTest(name = "{0} ms")
  @ValueSource(ints = {2, 20, 80})
  void aFailoverTakesTheLeaseAndAFewRoundTrips(int millis) {
    Duration roundTrip = Duration.ofMillis(millis);
    List<Duration> outages =
        LongStream.range(0, FAILOVERS).mapToObj(run -> failover(run, roundTrip)).sorted().toList();
    Duration median = outages.get(FAILOVERS / 2);
    LOG.info(
        "failover with a round trip of {} ms: median {} ms, at most {} ms",
        millis,
        median.toMillis(),
        outages.getLast().toMillis());
    assertThat(median).isLessThan(LEASE.plus(roundTrip.multipliedBy(ROUND_TRIPS)).plus(LOCAL_WORK));
  }

  /** The arbiter is in a third zone, and the primary shares its zone with one of three standbys. */
  @ParameterizedTest(name = "confirmations = {0} => failover: {1}")
  @CsvSource({"1, false", "2, true"})
  void s4TheLossOfAZoneWithTwoDataMembersNeedsTwoConfirmations(int acks, boolean failsOver) {
    World world = new World(SimulationSettings.calm(2, 4, 1, acks), Mutation.NONE, Trace.silent());
    Simulation simulation = Simulation.founded(world);
    ClusterState before = world.history().inForce().orElseThrow();
    assertThat(before.inSync().copies()).hasSize(3);
    List<Member> zone =
        List.of(world.member(before.primary()), world.member(before.inSync().members().getFirst()));

    zone.forEach(world::crash);
    simulation.pass(30 * Scheduler.SECOND);
    assertThat(world.members().stream().anyMatch(it -> it.server().serves())).isEqualTo(failsOver);

    world.bootIfDown(zone.getLast());
    assertThat(simulation.awaitPrimary())
        .as("the third standby is enough")
        .isLessThan(Duration.ofSeconds(30));
  }

  private static Duration failover(long run, Duration roundTrip) {
    DefaultCluster cluster = DefaultCluster.start(run, LEASE, roundTrip, LOSS);
    cluster.simulation().pass(cluster.millis(0, 500));
    cluster.world().crash(cluster.primary());
    return cluster.simulation().awaitPrimary();
  }
}
