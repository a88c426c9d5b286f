package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.machine.Signals;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.RunningWriter;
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
  void aPostgresThatTheGuardKilledIsRestartedDuringAPause(ProcessCluster cluster) throws Exception {
    Status before = cluster.awaitRedundant();
    Member primary = cluster.primary();
    Operator operator = new Operator(cluster.processes(), "arbiter");
    assertThat(operator.exec("pause").status()).isZero();
    try (RunningWriter writer = cluster.write()) {
      primary.freeze();
      cluster.await("the guard has ended PostgreSQL", now -> !Members.postgresRuns(primary));
      primary.thaw();
      cluster.await("it serves again", now -> now.servedAfter(before));
      Status after = cluster.awaitRedundant();
      writer.finish().assertNothingLost();
      assertThat(after.primary()).isEqualTo(before.primary());
    }
    assertThat(operator.exec("resume").status()).isZero();
  }

  /**
   * First all connections are in use, then the catalogs are locked, and then all processes are
   * paused.
   */
  @Test
  void exhaustedConnectionsLockedCatalogsAndAShortFreezeCauseNoFailover(ProcessCluster cluster)
      throws Exception {
    Status before = cluster.awaitRedundant();
    List<Long> servers = postmasters(cluster);
    Member primary = cluster.primary();
    List<SqlSession> crowd = new ArrayList<>();
    try (RunningWriter writer = cluster.write();
        SqlSession operator =
            SqlSession.superuser(primary, "postgres", cluster.processes().passwordFile())) {
      fill(cluster, primary, crowd);
      operator.run(LOCK);
      writer.awaitWrites();
      for (SqlSession each : crowd) {
        each.close();
      }
      assertThat(cluster.awaitRedundant().epoch()).isEqualTo(before.epoch());

      standStill(cluster, Duration.ofMillis(900));
      writer.awaitWrites();
      Status after = cluster.awaitRedundant();

      writer.finish().assertNothingLost();
      assertThat(after.epoch()).isEqualTo(before.epoch());
      assertThat(postmasters(cluster)).isEqualTo(servers);
    }
  }

  private static void standStill(ProcessCluster cluster, Duration moment) {
    // The guards last, since they would stop PostgreSQL before it is resumed.
    List<ProcessHandle> all =
        cluster.processes().members().stream()
            .flatMap(Members::processes)
            .sorted(Comparator.comparing(each -> each.info().command().orElse("").endsWith("java")))
            .toList();
    Signals.sendAll("STOP", all.stream());
    Await.elapse(moment);
    Signals.sendAll("CONT", all.stream());
  }

  private static List<Long> postmasters(ProcessCluster cluster) {
    return cluster.processes().dataMembers().stream().map(Members::postmasterPid).toList();
  }

  /** With a stopped postmaster alone, open sessions still work. */
  @Test
  void theStandbyTakesOverFromASuspendedPostgresOrPostmaster(ProcessCluster cluster) {
    try (RunningWriter writer = cluster.write()) {
      replaced(cluster, Members::suspendPostgres);
      replaced(cluster, Members::suspendPostmaster);
      writer.finish().assertNothingLost();
    }
  }

  private static void replaced(ProcessCluster cluster, Consumer<Member> fault) {
    Status before = cluster.awaitRedundant();
    fault.accept(cluster.primary());
    cluster.await("another serves", now -> now.servedAfter(before));
    assertThat(cluster.awaitRedundant().primary()).isNotEqualTo(before.primary());
  }

  private static void fill(ProcessCluster cluster, Member member, List<SqlSession> crowd)
      throws SQLException {
    while (true) {
      try {
        crowd.add(SqlSession.of(member, cluster.processes().passwordFile()));
      } catch (SQLException e) {
        assertThat(e.getSQLState()).isEqualTo(TOO_MANY_CONNECTIONS);
        return;
      }
    }
  }
}
