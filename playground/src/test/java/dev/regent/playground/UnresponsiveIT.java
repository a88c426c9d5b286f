package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.playground.machine.Pause;
import dev.regent.playground.machine.Signals;
import dev.regent.testing.Area;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * A primary with a full connection table or a locked catalog stays primary; one that is stopped is
 * replaced.
 */
@OnPlayground(shared = true)
@Order(1)
@Area("failover")
final class UnresponsiveIT {
  private static final String TOO_MANY_CONNECTIONS = "53300";

  /** Lasts longer than any probe waits, and blocks every login. */
  private static final String LOCK =
      "begin; lock table pg_authid, pg_database, pg_proc in access exclusive mode;"
          + " select pg_sleep(6); commit";

  @Test
  void aPostgresThatTheGuardKilledIsRestartedDuringAPause(TestCluster trial) throws Exception {
    Status before = trial.redundant();
    Member primary = trial.primary();
    Operator operator = new Operator(trial.cluster(), "arbiter");
    assertThat(operator.types("pause").status()).isZero();
    try (Load load = trial.write()) {
      primary.freeze();
      trial.await("the guard has ended PostgreSQL", now -> !Members.postgresRuns(primary));
      primary.thaw();
      trial.await("it serves again", now -> now.servedAfter(before));
      Status after = trial.redundant();
      trial.nothingLost(load);
      assertThat(after.primary()).isEqualTo(before.primary());
    }
    assertThat(operator.types("resume").status()).isZero();
  }

  /**
   * First all connections are in use, then the catalogs are locked, and then all processes are
   * paused.
   */
  @Test
  void exhaustedConnectionsLockedCatalogsAndAShortFreezeCauseNoFailover(TestCluster trial)
      throws Exception {
    Status before = trial.redundant();
    List<Long> servers = postmasters(trial);
    Member primary = trial.primary();
    List<Client> crowd = new ArrayList<>();
    try (Load load = trial.write();
        Client operator = Client.superuser(primary, "postgres", trial.cluster().passwordFile())) {
      fill(trial, primary, crowd);
      operator.run(LOCK);
      trial.goesOn(load);
      for (Client each : crowd) {
        each.close();
      }
      assertThat(trial.redundant().epoch()).isEqualTo(before.epoch());

      standStill(trial, Duration.ofMillis(900));
      trial.goesOn(load);
      Status after = trial.redundant();

      trial.nothingLost(load);
      assertThat(after.epoch()).isEqualTo(before.epoch());
      assertThat(postmasters(trial)).isEqualTo(servers);
    }
  }

  private static void standStill(TestCluster trial, Duration moment) {
    // The guards last, since they would stop PostgreSQL before it is resumed.
    List<ProcessHandle> all =
        trial.cluster().members().stream()
            .flatMap(Members::processes)
            .sorted(Comparator.comparing(each -> each.info().command().orElse("").endsWith("java")))
            .toList();
    Signals.sendAll("STOP", all.stream());
    Pause.of(moment);
    Signals.sendAll("CONT", all.stream());
  }

  private static List<Long> postmasters(TestCluster trial) {
    return trial.cluster().dataMembers().stream().map(Members::postmasterPid).toList();
  }

  /** With a stopped postmaster alone, open sessions still work. */
  @Test
  void theStandbyTakesOverFromASuspendedPostgresOrPostmaster(TestCluster trial) {
    try (Load load = trial.write()) {
      replaced(trial, Members::suspendPostgres);
      replaced(trial, Members::suspendPostmaster);
      trial.nothingLost(load);
    }
  }

  private static void replaced(TestCluster trial, Consumer<Member> fault) {
    Status before = trial.redundant();
    fault.accept(trial.primary());
    trial.await("another serves", now -> now.servedAfter(before));
    assertThat(trial.redundant().primary()).isNotEqualTo(before.primary());
  }

  private static void fill(TestCluster trial, Member member, List<Client> crowd)
      throws SQLException {
    while (true) {
      try {
        crowd.add(Client.of(member, trial.cluster().passwordFile()));
      } catch (SQLException e) {
        assertThat(e.getSQLState()).isEqualTo(TOO_MANY_CONNECTIONS);
        return;
      }
    }
  }
}
