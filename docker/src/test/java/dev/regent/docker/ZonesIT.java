package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.Timed;
import dev.regent.testing.cluster.RunningWriter;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/**
 * Members in different availability zones, with default settings, jitter and 1 % packet loss.
 * {@code -Dregent.seconds=…} sets how long each healthy cluster is watched.
 */
@OnContainers
@Area("networks")
final class ZonesIT {
  private static final Duration HEALTHY = Duration.ofSeconds(Long.getLong("regent.seconds", 60));
  private static final double LOSS = 0.01;

  /** The lease, the promotion, and two retransmissions. */
  private static final Duration WITHOUT_ROUND_TRIPS = Duration.ofMillis(2500);

  @Test
  @Timed
  void aHealthyClusterDoesNotChangeAndAnIsolatedPrimaryIsReplaced(ContainerCluster cluster) {
    cluster.fresh(Profile.ZONES, CommitLevel.REMOTE_APPLY);
    RunningWriter run = cluster.write();
    for (int millis : new int[] {2, 20, 80}) {
      Duration roundTrip = Duration.ofMillis(millis);
      cluster.network().separate(roundTrip, LOSS);
      staysHealthy(cluster);
      run.awaitWrites();
      failsOver(cluster, roundTrip);
      run.awaitWrites();
    }
    run.finish().assertNothingLost();
  }

  private static void staysHealthy(ContainerCluster cluster) {
    Status before = cluster.awaitRedundant();
    Instant begin = Instant.now();
    new Await(Duration.ofSeconds(2))
        .never("an election", HEALTHY, () -> cluster.status().epoch() > before.epoch());
    Member primary = before.primary().map(Member::named).orElseThrow();
    assertThat(cluster.logs().first(primary, begin, "from the in-sync set|lease expired"))
        .as("when the primary lost its synchronous standby or its lease")
        .isEmpty();
  }

  private static void failsOver(ContainerCluster cluster, Duration roundTrip) {
    Member old = cluster.primary();
    ConfiguredLease lease = cluster.awaitConfiguredLease(old);
    Instant cut = cluster.network().isolate(old);
    Instant served = cluster.awaitLogLine(old.partner(), cut, "accepting client connections");
    Output.measured(
        "failover with a round trip of %d ms and 1 %% loss".formatted(roundTrip.toMillis()),
        Duration.between(cut, served),
        lease.limit(WITHOUT_ROUND_TRIPS.plus(roundTrip.multipliedBy(4)), cut));
    cluster.network().heal(old);
    cluster.awaitRedundant();
  }
}
