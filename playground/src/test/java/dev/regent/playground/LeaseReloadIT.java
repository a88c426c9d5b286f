package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.load.Load;
import dev.regent.testing.Area;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/** The lease is raised and lowered with {@code regent reload} while clients write. */
@OnPlayground(patient = true)
@Area("administration")
final class LeaseReloadIT {
  @Test
  void theLeaseAndItsTimeoutsChangeWithoutARestart(TestCluster trial) throws Exception {
    Member primary = trial.primary();
    Member standby = trial.standby();
    Path password = trial.cluster().passwordFile();
    try (Load load = trial.write();
        Client session = Client.of(primary, password);
        Client reader = Client.of(standby, password)) {
      reload(trial, 30);
      trial.await("the lease is longer", now -> leaseLeft(trial, primary) > 20_000);
      trial.await("keepalives follow", now -> shows(session, "tcp_keepalives_count", "41"));
      trial.await("replication follows", now -> shows(reader, "wal_receiver_timeout", "72s"));

      reload(trial, 6);
      trial.await("the lease is shorter", now -> leaseLeft(trial, primary) <= 6000);
      trial.await("keepalives follow", now -> shows(session, "tcp_keepalives_count", "17"));
      assertThat(trial.primary()).isEqualTo(primary);
      trial.nothingLost(load);
    }
  }

  private static void reload(TestCluster trial, int seconds) throws Exception {
    trial.configure("regent.timing.lease = %ds".formatted(seconds));
    assertThat(new Operator(trial.cluster(), "arbiter").types("reload").out())
        .contains("timing.lease = %ds is in force".formatted(seconds));
  }

  private static long leaseLeft(TestCluster trial, Member primary) {
    return trial.redundant().row(primary.name()).orElseThrow().leaseLeftMillis().orElseThrow();
  }

  private static boolean shows(Client client, String setting, String value) {
    try {
      return client.text("show " + setting).equals(value);
    } catch (SQLException e) {
      throw new AssertionError("the session has ended", e);
    }
  }
}
