package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.MemberRow;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import dev.regent.testing.cluster.WriterReport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Routine administration while clients write. After each action the cluster becomes writable and
 * redundant without intervention, no acknowledged row is lost, and the log says what happened. See
 * also {@link FrozenNodeIT}, {@link UpgradeIT} and {@link RepeatedStopsIT}.
 */
@OnContainers
@Area("reconfiguration")
final class AdministratorIT {
  private static final Duration ARCHIVING = Duration.ofSeconds(30);

  /** Maintenance statements that the superuser runs in the writers' database. */
  private static final List<String> UPKEEP =
      List.of(
          "reindex database app",
          "vacuum (full, analyze)",
          "create database reports",
          "alter database reports owner to app",
          "drop database reports",
          "create extension hstore",
          "drop extension hstore",
          "select pg_switch_wal()",
          "select pg_reload_conf()",
          "select pg_terminate_backend(pid) from pg_stat_activity where pid <> pg_backend_pid()");

  private static final List<String> LOCKED_OUT =
      List.of(
          "alter role postgres password 'another'",
          "alter role postgres valid until 'yesterday'",
          "alter role postgres nologin",
          "alter role postgres rename to root",
          "alter role replicator password 'another'",
          "alter role replicator nologin",
          "select pg_terminate_backend(pid) from pg_stat_replication");

  /** PL/pgSQL exception blocks and a driver's automatic savepoints create such subtransactions. */
  private static final String MANY_SUBTRANSACTIONS =
      """
      do $$ begin
        for i in 1..70 loop
          begin insert into many values (i); exception when division_by_zero then null; end;
        end loop;
      end $$""";

  private static final String END_SLEEPERS =
      "select pg_terminate_backend(pid) from pg_stat_activity where query like 'select pg_sleep%'";

  /** A session on a standby needs this isolation level. */
  private static final String READ_COMMITTED =
      "set default_transaction_isolation = 'read committed'";

  /** With this slot, PostgreSQL would not start under a lower wal_level. */
  private static final String DROP_SLOT = "select pg_drop_replication_slot('old')";

  /** An action of an administrator. */
  private interface Act {
    void on(Member primary, Member standby);
  }

  /** Runs the action while clients write, and waits until the cluster is redundant again. */
  private static WriterReport underLoad(ContainerCluster cluster, Act act) {
    cluster.redundant(REMOTE_APPLY);
    Member primary = cluster.primary();
    RunningWriter run = cluster.write();
    act.on(primary, primary.partner());
    run.awaitWrites();
    cluster.awaitRedundant();
    return run.finish().assertNothingLost();
  }

  @Test
  void routineMaintenanceCausesNoFailover(ContainerCluster cluster) {
    underLoad(
        cluster,
        (primary, standby) -> {
          long epoch = cluster.status().epoch();
          UPKEEP.forEach(act -> cluster.sql(primary, act));
          assertThat(cluster.awaitRedundant().epoch()).isEqualTo(epoch);
        });
  }

  @Test
  void rolesThatAreLockedOutStopNeitherThePrimaryNorItsSuccessor(ContainerCluster cluster) {
    underLoad(
        cluster,
        (primary, standby) -> {
          long epoch = cluster.status().epoch();
          Instant begin = Instant.now();
          String sender = cluster.sql(primary, "select pid from pg_stat_replication");
          LOCKED_OUT.forEach(act -> cluster.sql(primary, act));
          cluster.awaitLogLine(primary, begin, "the role replicator had been changed");
          until(
              cluster,
              "the standby streams again",
              "select count(*) = 1 from pg_stat_replication where state = 'streaming' and pid <> "
                  + sender);
          assertThat(cluster.awaitRedundant().epoch()).isEqualTo(epoch);

          cluster.stop(primary);
          cluster.start(primary);
          cluster.awaitRedundant();
          cluster.sql(standby, "alter role root rename to postgres");
          cluster.sql(standby, "alter role postgres login valid until 'infinity'");
          cluster.exec(standby, "regent", "passwords");
        });
  }

  /** Such a standby accepts no sessions, but it streams and can be promoted. */
  @Test
  void seventySubtransactionsDoNotPreventAStandbyFromStarting(ContainerCluster cluster) {
    underLoad(
        cluster,
        (primary, standby) -> {
          cluster.sql(primary, "create table many (n int)");
          cluster.open(primary, "begin", MANY_SUBTRANSACTIONS, "select pg_sleep(600)");
          until(
              cluster,
              "all are open",
              "select count(*) = 1 from pg_stat_activity where query like 'select pg_sleep%'");
          // All servers restart from a checkpoint after that transaction began.
          cluster.sql(primary, "checkpoint");
          String end = cluster.sql(primary, "select pg_current_wal_insert_lsn()");
          until(
              cluster,
              "the standby has replayed it",
              "select bool_and(replay_lsn >= '%s') from pg_stat_replication".formatted(end));
          cluster.stop(standby);
          cluster.start(standby);
          cluster.awaitRedundant();

          cluster.kill(primary, standby); // The power fails.
          cluster.start(primary, standby);
          cluster.awaitRedundant();
          assertThat(cluster.sql(cluster.primary(), "select count(*) from many")).isEqualTo("0");
          cluster.sql(cluster.primary(), "drop table many");
        });
  }

  @Test
  void differentLeaseSettingsCauseNoSplitBrain(ContainerCluster cluster) {
    underLoad(
        cluster,
        (primary, standby) -> {
          Instant begin = Instant.now();
          cluster.renew(standby, Map.of("timing.lease", "2s"));
          cluster.network().isolate(primary);
          cluster.awaitLogLine(standby, begin, "now primary");
          cluster.network().heal(primary);
          cluster.awaitRedundant();
          cluster.network().isolate(standby); // The primary now has the longer lease.
          cluster.awaitLogLine(primary, begin, "now primary");
          cluster.network().heal(standby);
          cluster.renew(standby);
        });
  }

  /** Regent must not touch a copy that an administrator made beside the data directory either. */
  @Test
  void aMisspelledSettingIsReportedAndTheStandbyKeepsItsCopy(ContainerCluster cluster) {
    underLoad(
        cluster,
        (primary, standby) -> {
          String copy =
              cluster.status().row(standby.service()).flatMap(MemberRow::copy).orElseThrow();
          cluster.exec(standby, "mkdir", "-p", "data.old/base");
          Instant begin = Instant.now();
          cluster.replace(standby, Map.of(own("shared_preload_libraries"), "pg_stat_statments"));
          cluster.awaitLogLine(standby, begin, "could not access file \"pg_stat_statments\"");
          cluster.awaitRedundant();
          assertThat(cluster.exec(primary, "regent", "status").output())
              .contains(standby + ": PostgreSQL runs with the settings of its last start")
              .contains("could not access file \"pg_stat_statments\"");
          assertThat(cluster.tryExec(primary, "regent", "doctor").output())
              .contains("correct regent.postgres in application.conf, then run regent reload");

          cluster.renew(standby);
          assertThat(cluster.status().row(standby.service()).flatMap(MemberRow::copy))
              .contains(copy);
          cluster.exec(standby, "rmdir", "data.old/base", "data.old");
        });
  }

  /**
   * Leftovers of an administrator: a prepared transaction, a logical slot, and a reader on the
   * standby.
   */
  @Test
  void changedSettingsAndLeftoverSlotsOrSessionsDoNotPreventAHandover(ContainerCluster cluster) {
    underLoad(
        cluster,
        (primary, standby) -> {
          for (Member each : List.of(standby, primary)) {
            cluster.renew(
                each,
                Map.of(
                    // The server no longer listens on the loopback address.
                    own("listen_addresses"), each.address(),
                    own("default_transaction_isolation"), "serializable",
                    own("wal_level"), "logical",
                    own("max_prepared_transactions"), "5"));
          }
          cluster.sql(standby, "select pg_create_logical_replication_slot('old', 'pgoutput')");
          cluster.sql(standby, "create table kept as select 1 as n");
          cluster.open(standby, "begin", "delete from kept", "prepare transaction 'old'");
          until(cluster, "it is prepared", "select count(*) = 1 from pg_prepared_xacts");
          cluster.open(
              primary,
              "begin isolation level repeatable read",
              "select count(*) from kept",
              "select pg_sleep(600)");

          cluster.stop(standby);
          cluster.start(standby);
          cluster.awaitRedundant();
          assertThat(cluster.primary()).isEqualTo(primary);
          cluster.sql(primary, "rollback prepared 'old'");
          assertThat(cluster.sql(primary, "select n from kept")).isEqualTo("1");
          cluster.sql(primary, END_SLEEPERS); // The reader's session has survived the promotion.
          cluster.sql(primary, "drop table kept");
          cluster.exec(standby, ContainerCluster.psql(READ_COMMITTED, DROP_SLOT));
          cluster.renew(standby);
          cluster.renew(primary);
        });
  }

  @Test
  void neitherASlowArchiveNorASilentClientHoldsUpAHandover(ContainerCluster cluster) {
    WriterReport report =
        underLoad(
            cluster,
            (primary, standby) -> {
              cluster.renew(
                  standby,
                  Map.of(
                      own("archive_mode"),
                      "on",
                      own("archive_command"),
                      "sleep${IFS}" + ARCHIVING.toSeconds()));
              cluster.stop(primary);
              cluster.start(primary);
              cluster.awaitRedundant();
              cluster.sql(standby, "select pg_switch_wal()");
              try (Socket silent =
                  new Socket(InetAddress.getLoopbackAddress(), standby.postgresPort())) {
                assertThat(silent.isConnected()).isTrue();
                cluster.exec(primary, "regent", "switchover");
              } catch (IOException e) {
                throw new AssertionError(e);
              }
              cluster.awaitRedundant();
              cluster.renew(standby);
            });
    Output.measured("handover beside a slow archive: outage", report.outage());
    assertThat(report.outage())
        .as("the handover did not wait for the archive")
        .isLessThan(ARCHIVING);
  }

  @Test
  void aCopyIsClonedThoughItsOldTablespaceIsStillThere(ContainerCluster cluster) {
    underLoad(
        cluster,
        (primary, standby) -> {
          String space = "/var/lib/regent/space";
          cluster.exec(primary, "mkdir", space);
          cluster.exec(standby, "mkdir", space);
          cluster.sql(primary, "create tablespace far location '%s'".formatted(space));
          cluster.sql(primary, "create table far tablespace far as select generate_series(1, 9)");
          cluster.awaitRedundant();

          cluster.stop(standby);
          cluster.oneOff().onVolumeOf(standby, "rm -r data");
          cluster.start(standby);
          cluster.awaitRedundant();
          assertThat(cluster.sql(standby, "select count(*) from far")).isEqualTo("9");
          cluster.sql(primary, "drop table far");
          cluster.sql(primary, "drop tablespace far");
        });
  }

  @Test
  void asynchronousCommitsAndUnloggedTablesAreReported(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    Member primary = cluster.primary();
    Member standby = primary.partner();
    Instant begin = Instant.now();
    cluster.sql(primary, "alter role app set synchronous_commit = off");
    cluster.sql(primary, "create unlogged table cart as select 1 as n");
    String[] everybody = ContainerCluster.psql("alter system set synchronous_standby_names = ''");
    assertThat(cluster.tryExec(primary, everybody).errors()).contains("ERROR");

    // Table names are read from the files, which the next checkpoint updates.
    List.of(primary, standby).forEach(each -> cluster.sql(each, "checkpoint"));
    cluster.stop(primary);
    cluster.start(primary);
    cluster.awaitRedundant();
    cluster.awaitLogLine(standby, begin, "UNLOGGED tables are empty");

    assertThat(cluster.exec(primary, "regent", "status").output())
        .contains("synchronous_commit is off for role app instead of remote_apply")
        .contains("app.cart");
    assertThat(cluster.sql(standby, "select count(*) from cart")).isEqualTo("0");
    cluster.sql(standby, "drop table cart");
    cluster.sql(standby, "alter role app reset synchronous_commit");
  }

  private static String own(String setting) {
    return "postgres.settings." + setting;
  }

  /** Waits until the query returns true on the primary. */
  private static void until(ContainerCluster cluster, String what, String question) {
    new Await()
        .until(
            what, TestCluster.TIMEOUT, () -> cluster.sql(cluster.primary(), question).equals("t"));
  }
}
