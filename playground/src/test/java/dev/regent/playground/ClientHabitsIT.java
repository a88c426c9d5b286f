package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.testing.Area;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What clients of the pooler and of the proxy's read port expect without asking for it. */
@OnPlayground(patient = true)
@Area("outside-edits")
final class ClientHabitsIT {
  @Test
  void thePoolerFollowsNewRolesPasswordsAndNologin(ProcessCluster cluster) throws Exception {
    Member primary = cluster.primary();
    String original = Files.readString(cluster.processes().passwordFile()).strip();
    try (ApplicationServer server = new ApplicationServer(cluster)) {
      int port = server.startPooler("").port();

      cluster.sql(primary, "create role shop login password 'first'");
      cluster.await("shop logs in", now -> isInRecovery(port, "shop", "first").isPresent());

      // Unlike shop, app has a password file.
      for (String role : new String[] {"shop", "app"}) {
        cluster.sql(primary, "alter role %s password 'second'".formatted(role));
        cluster.await("the password is new", now -> isInRecovery(port, role, "second").isPresent());
        assertThat(isInRecovery(port, role, role.equals("app") ? original : "first")).isEmpty();

        cluster.sql(primary, "alter role %s nologin".formatted(role));
        cluster.await("the role is rejected", now -> isInRecovery(port, role, "second").isEmpty());
      }
      assertThat(new Operator(cluster.processes(), "arbiter").exec("doctor").out())
          .contains("Clients can write")
          .doesNotContain("POOLER_LOGIN_FAILED");
    } finally {
      cluster.sql(primary, "alter role app login password '%s'".formatted(original));
    }
  }

  @Test
  void anEditOfThePoolersFileIsReportedAndEntersTheHistoryWhenItIsReplaced(ProcessCluster cluster)
      throws Exception {
    try (ApplicationServer server = new ApplicationServer(cluster)) {
      int port = server.startPooler("").port();
      Path folder = server.poolerFolder(port);
      String name = "regent-pooler.%d.ini".formatted(port);
      // The first list of roles replaces the files too.
      cluster.sql(cluster.primary(), "create role editor login password 'first'");
      cluster.await("editor logs in", now -> isInRecovery(port, "editor", "first").isPresent());

      Files.writeString(folder.resolve(name), "max_client_conn = 7\n", StandardOpenOption.APPEND);
      cluster.await("the doctor names the edit", now -> output(cluster, "doctor").contains(name));

      Files.writeString(folder.resolve("pgbouncer.ini"), "[pgbouncer]\nmax_client_conn = 8\n");
      cluster.await(
          "the history names the copy",
          now -> output(cluster, "history").contains(name + ".edited-1"));
      assertThat(folder.resolve(name + ".edited-1")).content().endsWith("max_client_conn = 7\n");
      assertThat(output(cluster, "doctor")).doesNotContain("POSTGRESQL_CONF_EDITED");
    }
  }

  private static String output(ProcessCluster cluster, String command) {
    try {
      return new Operator(cluster.processes(), "arbiter").exec(command).out();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void theReadPortAvoidsAStandbyWithOldData(ProcessCluster cluster) throws Exception {
    Member standby = cluster.standby();
    String password = Files.readString(cluster.processes().passwordFile()).strip();
    try (ApplicationServer server = new ApplicationServer(cluster)) {
      int port = server.startReadProxy();
      cluster.await("the standby reads", now -> isInRecovery(port, "app", password).orElse(false));

      cluster.sql(standby, "select pg_wal_replay_pause()");
      cluster.await("the primary reads", now -> !isInRecovery(port, "app", password).orElse(true));

      cluster.sql(standby, "select pg_wal_replay_resume()");
      cluster.await("the standby reads", now -> isInRecovery(port, "app", password).orElse(false));
    }
  }

  /** Returns empty if the login fails. */
  private static Optional<Boolean> isInRecovery(int port, String role, String password) {
    String url = "jdbc:postgresql://127.0.0.1:%d/app?socketTimeout=30".formatted(port);
    try (Connection connection = DriverManager.getConnection(url, role, password);
        ResultSet rows = connection.createStatement().executeQuery("select pg_is_in_recovery()")) {
      return Optional.of(rows.next() && rows.getBoolean(1));
    } catch (SQLException e) {
      return Optional.empty();
    }
  }
}
