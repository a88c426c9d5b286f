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
  void aSnapshotFromBeforeAReelectionWaitsForTheStandby(TestCluster trial) throws Exception {
    trial.redundant();
    Member primary = trial.primary();
    Member standby = trial.standby();
    stopBoth(trial, primary, standby);
    new FormerServer(trial.cluster(), primary).takeSnapshot();
    primary.start();
    standby.start();

    restoreAndRestart(trial, primary, standby, "after_reelection");
  }

  @Test
  void aSnapshotFromBeforeASwitchoverWaitsForTheStandby(TestCluster trial) throws Exception {
    trial.redundant();
    Member primary = trial.primary();
    Member standby = trial.standby();
    primary.stop();
    new FormerServer(trial.cluster(), primary).takeSnapshot();
    trial.await("the standby takes over", now -> now.serves(standby.name()));
    primary.start();
    trial.redundant();
    standby.stop();
    trial.await("the first primary takes over", now -> now.serves(primary.name()));
    standby.start();

    restoreAndRestart(trial, primary, standby, "after_switchover");
  }

  private static void restoreAndRestart(
      TestCluster trial, Member primary, Member standby, String table) throws Exception {
    Status before = trial.redundant();
    assertThat(before.primary()).contains(primary.name());
    try (Client client = session(trial)) {
      client.run("create table %s as select generate_series(1, 1000)".formatted(table));
    }
    Member arbiter =
        trial.cluster().members().stream().filter(it -> !it.holdsData()).findFirst().orElseThrow();
    stopBoth(trial, primary, standby);
    arbiter.stop();
    new FormerServer(trial.cluster(), primary).restoreSnapshot();

    primary.start();
    trial.await(
        "the restored member runs",
        now -> now.row(primary.name()).flatMap(it -> it.lsn()).isPresent());
    arbiter.start();
    trial.awaitFirstProblem(ProblemCode.PRIMARY_DATA_OUTDATED, primary);
    assertThat(new Operator(trial.cluster(), "arbiter").types("doctor").out())
        .contains(
            "\n%s: its data has gone back in time".formatted(primary.name()),
            standby.name() + " may have more",
            "-> start that member")
        .doesNotContain("--accept-data-loss");
    Instant end = Instant.now().plus(LONG_ENOUGH);
    trial.await(
        "the restored member waits",
        now -> {
          assertThat(now.served()).as("a member serves clients: %s", now).isFalse();
          return Instant.now().isAfter(end);
        });

    standby.start();
    assertThat(trial.redundant().epoch()).isGreaterThan(before.epoch());
    try (Client client = session(trial)) {
      assertThat(client.text("select count(*) from " + table)).isEqualTo("1000");
    }
  }

  /** The standby leaves the in-sync set first, as it may when the whole cluster is stopped. */
  private static void stopBoth(TestCluster trial, Member primary, Member standby) {
    trial.stopStandby(standby);
    primary.stop();
  }

  private static Client session(TestCluster trial) throws SQLException {
    return Client.superuser(trial.primary(), "postgres", trial.cluster().passwordFile());
  }
}
