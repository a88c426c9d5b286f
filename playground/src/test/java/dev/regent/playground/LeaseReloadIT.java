package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/** The lease is raised and lowered with {@code regent reload} while clients write. */
@OnPlayground(patient = true)
@Area("reconfiguration")
final class LeaseReloadIT {
  @Test
  void theLeaseAndItsTimeoutsChangeWithoutARestart(ProcessCluster cluster) throws Exception {
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    Path password = cluster.processes().passwordFile();
    try (RunningWriter writer = cluster.write();
        SqlSession session = SqlSession.of(primary, password);
        SqlSession reader = SqlSession.of(standby, password)) {
      reload(cluster, 30);
      cluster.await("the lease is longer", now -> leaseLeft(cluster, primary) > 20_000);
      cluster.await("keepalives follow", now -> shows(session, "tcp_keepalives_count", "41"));
      cluster.await("replication follows", now -> shows(reader, "wal_receiver_timeout", "72s"));

      reload(cluster, 6);
      cluster.await("the lease is shorter", now -> leaseLeft(cluster, primary) <= 6000);
      cluster.await("keepalives follow", now -> shows(session, "tcp_keepalives_count", "17"));
      assertThat(cluster.primary()).isEqualTo(primary);
      writer.finish().assertNothingLost();
    }
  }

  private static void reload(ProcessCluster cluster, int seconds) throws Exception {
    cluster.configure("regent.timing.lease = %ds".formatted(seconds));
    assertThat(new Operator(cluster.processes(), "arbiter").exec("reload").out())
        .contains("timing.lease = %ds is in force".formatted(seconds));
  }

  private static long leaseLeft(ProcessCluster cluster, Member primary) {
    return cluster
        .awaitRedundant()
        .row(primary.name())
        .orElseThrow()
        .leaseLeftMillis()
        .orElseThrow();
  }

  private static boolean shows(SqlSession client, String setting, String value) {
    try {
      return client.text("show " + setting).equals(value);
    } catch (SQLException e) {
      throw new AssertionError("the session has ended", e);
    }
  }
}
