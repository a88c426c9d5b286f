package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/**
 * The primary's data directory and witness record are restored from a snapshot while all members
 * are stopped. The standby, which has the newer data, is the last member to answer (S18).
 */
@OnPlayground
@Area("failover")
final class SnapshotIT {
  private static final Duration LONG_ENOUGH = Duration.ofSeconds(5);

  @Test
  void aSnapshotFromBeforeAReelectionWaitsForTheStandby(ProcessCluster cluster) throws Exception {
    cluster.awaitRedundant();
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    stopBoth(cluster, primary, standby);
    new UnmanagedServer(cluster.processes(), primary).takeSnapshot();
    primary.start();
    standby.start();

    restoreAndRestart(cluster, primary, standby, "after_reelection");
  }

  @Test
  void aSnapshotFromBeforeASwitchoverWaitsForTheStandby(ProcessCluster cluster) throws Exception {
    cluster.awaitRedundant();
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    primary.stop();
    new UnmanagedServer(cluster.processes(), primary).takeSnapshot();
    cluster.await("the standby takes over", now -> now.serves(standby.name()));
    primary.start();
    cluster.awaitRedundant();
    standby.stop();
    cluster.await("the first primary takes over", now -> now.serves(primary.name()));
    standby.start();

    restoreAndRestart(cluster, primary, standby, "after_switchover");
  }

  private static void restoreAndRestart(
      ProcessCluster cluster, Member primary, Member standby, String table) throws Exception {
    Status before = cluster.awaitRedundant();
    assertThat(before.primary()).contains(primary.name());
    try (SqlSession client = session(cluster)) {
      client.run("create table %s as select generate_series(1, 1000)".formatted(table));
    }
    Member arbiter =
        cluster.processes().members().stream()
            .filter(it -> !it.holdsData())
            .findFirst()
            .orElseThrow();
    stopBoth(cluster, primary, standby);
    arbiter.stop();
    new UnmanagedServer(cluster.processes(), primary).restoreSnapshot();

    primary.start();
    cluster.await(
        "the restored member runs",
        now -> now.row(primary.name()).flatMap(it -> it.lsn()).isPresent());
    arbiter.start();
    cluster.awaitFirstProblem(ProblemCode.PRIMARY_DATA_OUTDATED, primary);
    assertThat(new Operator(cluster.processes(), "arbiter").exec("doctor").out())
        .contains(
            "\n%s: its data has gone back in time".formatted(primary.name()),
            standby.name() + " may have more",
            "-> start that member")
        .doesNotContain("--accept-data-loss");
    Instant end = Instant.now().plus(LONG_ENOUGH);
    cluster.await(
        "the restored member waits",
        now -> {
          assertThat(now.served()).as("a member serves clients: %s", now).isFalse();
          return Instant.now().isAfter(end);
        });

    standby.start();
    assertThat(cluster.awaitRedundant().epoch()).isGreaterThan(before.epoch());
    try (SqlSession client = session(cluster)) {
      assertThat(client.text("select count(*) from " + table)).isEqualTo("1000");
    }
  }

  /** The standby leaves the in-sync set first, as it may when the whole cluster is stopped. */
  private static void stopBoth(ProcessCluster cluster, Member primary, Member standby) {
    cluster.stopStandby(standby);
    primary.stop();
  }

  private static SqlSession session(ProcessCluster cluster) throws SQLException {
    return SqlSession.superuser(cluster.primary(), "postgres", cluster.processes().passwordFile());
  }
}
