package dev.regent.playground;

import static dev.regent.protocol.status.ProblemCode.DATABASE_REJECTS_CONNECTIONS;
import static dev.regent.protocol.status.ProblemCode.FAILOVER_SLOW;
import static dev.regent.protocol.status.ProblemCode.LOGIN_FAILED;
import static dev.regent.protocol.status.ProblemCode.PASSWORD_EXPIRING;
import static dev.regent.protocol.status.ProblemCode.SLOT_RETAINS_WAL;
import static dev.regent.protocol.status.ProblemCode.STANDBY_NOT_STREAMING;
import static dev.regent.protocol.status.ProblemCode.SYNCHRONOUS_COMMIT_OVERRIDDEN;
import static dev.regent.protocol.status.ProblemCode.TOO_MANY_CONFIRMATIONS;
import static dev.regent.protocol.status.ProblemCode.UNLOGGED_TABLES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.protocol.status.MemberRow;
import dev.regent.testing.Area;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Like {@link DiagnosisIT}, for an administrator's mistakes in SQL and in settings. */
@OnPlayground(patient = true, shared = true)
@Area("diagnosis")
final class DatabaseDiagnosisIT {
  private ProcessCluster cluster;
  private Cluster processes;
  private Drill drill;
  private Member primary;
  private Member standby;

  @BeforeEach
  void begin(ProcessCluster lent, TestInfo test) {
    cluster = lent;
    processes = cluster.processes();
    drill = new Drill(cluster, test);
    primary = cluster.primary();
    standby = cluster.standby();
  }

  @AfterEach
  void end() {
    drill.close();
  }

  @Test
  void aTransactionLocksTheCatalogsThatLoginsRead() throws Exception {
    try (SqlSession session = SqlSession.superuser(primary, "app", processes.passwordFile())) {
      long pid = Long.parseLong(session.text("select pg_backend_pid()"));
      session.run("begin; lock table pg_authid, pg_database, pg_proc in access exclusive mode");
      drill.expectInStatus(LOGIN_FAILED, "locked a system catalog", primary);
      // The standby replays the locks, and notices them when the doctor makes it log in.
      drill.expectFromDoctor(LOGIN_FAILED, "locked a system catalog", primary, standby);
      assertThat(Path.of("/proc/%d/cmdline".formatted(pid)))
          .content()
          .contains(drill.printed("idle in transaction"));
      processes
          .plan()
          .account()
          .check(List.of("sh", "-c", drill.printed("kill PID").replace("PID", "" + pid)));
      drill.expectHealthy();
    }
  }

  @Test
  void aReplicationSlotIsForgotten() throws Exception {
    cluster.sql(primary, "select pg_create_physical_replication_slot('forgotten', true)");
    cluster.sql(
        primary,
        "select pg_logical_emit_message(false, 'x', repeat('x', 16 << 20)) from generate_series(1, 7)");
    drill.expectFromDoctor(SLOT_RETAINS_WAL, "no consumer is connected", primary);
    drill.runPrintedSql(primary, "SELECT pg_catalog.pg_drop_replication_slot.*");
    drill.expectHealthy();
  }

  @Test
  void aTableIsUnlogged() throws Exception {
    Path psql = processes.plan().postgres().folder().resolve("psql");
    assumeTrue(Files.isExecutable(psql), "SKIPPED: this PostgreSQL has no psql");
    cluster.sql(primary, "create unlogged table \"Cart\" as select 1 as item; checkpoint");
    drill.expectFromDoctor(UNLOGGED_TABLES, "in psql on the primary", primary);
    String paste =
        "printf '%%s\\n' \"$1\" | PGPASSWORD=$(cat %s) %s -X -v ON_ERROR_STOP=1 postgresql://postgres@%s/postgres"
            .formatted(
                processes.passwordFile().resolveSibling("superuser"),
                psql,
                primary.postgresAddress());
    processes
        .plan()
        .account()
        .check(List.of("sh", "-c", paste, "sh", drill.printed("\\\\connect .*")));
    drill.expectHealthy();
    try (SqlSession client = SqlSession.superuser(standby, "app", processes.passwordFile())) {
      assertThat(client.text("select item from \"Cart\"")).isEqualTo("1");
    }
  }

  @Test
  void theStatusFollowsTheDoctorWhenARoleOverridesTheCommitLevel() throws Exception {
    cluster.sql(primary, "create role batch login; alter role batch set synchronous_commit = off");
    drill.expectStatusToFollowDoctor(SYNCHRONOUS_COMMIT_OVERRIDDEN, true);
    cluster.sql(primary, "drop role batch");
    drill.expectStatusToFollowDoctor(SYNCHRONOUS_COMMIT_OVERRIDDEN, false);
    drill.expectHealthy();
  }

  @Test
  void aPasswordExpiresSoon() throws Exception {
    cluster.sql(
        primary,
        "create role \"Report\" login valid until '%s'"
            .formatted(Instant.now().plus(Duration.ofDays(5))));
    drill.expectFromDoctor(PASSWORD_EXPIRING, "", primary);
    drill.runPrintedSql(primary, "ALTER ROLE .*'infinity'");
    drill.expectHealthy();
  }

  @Test
  void databasesRejectConnections() throws Exception {
    cluster.sql(primary, "create database \"Shop\" connection limit 0");
    cluster.sql(primary, "alter database postgres allow_connections false");
    drill.expectFromDoctor(DATABASE_REJECTS_CONNECTIONS, "", primary);
    drill.runPrintedSql(primary, "ALTER DATABASE .*");
    drill.expectHealthy();
  }

  @Test
  void theRolesOfRegentAreLockedOut() throws Exception {
    cluster.sql(
        primary,
        """
        alter role regent nologin; alter role replicator nologin password 'another';
        commit;
        select pg_terminate_backend(pid) from pg_stat_activity where usename in ('regent', 'replicator')""");
    drill.expectInStatus(STANDBY_NOT_STREAMING, "", standby);
    drill.expectHealthy();
  }

  @Test
  void commitsNeedMoreConfirmationsThanThereAreStandbys() throws Exception {
    String configuration = Files.readString(processes.configuration());
    cluster.configure("regent.replication.confirmations = 2");
    cluster.run("reload");
    drill.expectFromDoctor(
        TOO_MANY_CONFIRMATIONS, "lower replication.confirmations", primary, standby);
    Files.writeString(processes.configuration(), configuration);
    cluster.run("reload");
    drill.expectHealthy();
  }

  @Test
  void aShortPauseIdleConnectionsAndOrdinaryAdministrationAreNoProblem() throws Exception {
    long epoch = cluster.awaitRedundant().epoch();
    List<Socket> sockets = new ArrayList<>();
    try {
      for (String address : List.of(primary.postgresAddress(), primary.managementAddress())) {
        for (int i = 0; i < 10; i++) {
          sockets.add(
              new Socket(InetAddress.getLoopbackAddress(), URI.create("//" + address).getPort()));
        }
        sockets.getLast().getOutputStream().write(new byte[] {-1, -1, -1, -1, '\n'});
      }
      cluster.sql(primary, "create role passing; reindex table pg_class; drop role passing");
      primary.freeze();
      primary.thaw();
      drill.expectHealthy();
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
    assertThat(cluster.awaitRedundant().epoch()).isEqualTo(epoch);
  }

  @Test
  void aLongLeaseOutlastsItsSetting() throws Exception {
    cluster.run("config set timing.lease 40s");
    cluster.await(
        "the primary has the long lease",
        now -> now.row(primary.name()).flatMap(MemberRow::leaseLeftMillis).orElse(0L) > 30_000);
    cluster.run("config unset timing.lease");
    drill.expectInStatus(FAILOVER_SLOW, "");
    drill.expectHealthy();
  }
}
