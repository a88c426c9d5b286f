package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.upgrade.after.AfterUpgrade;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** S15: what counts as a client's write, on real servers. */
@NeedsPostgres
@Area("upgrade")
class FirstWriteIT {
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** The last table has empty pages at its end, which vacuum cuts off in a transaction. */
  private static final String DATA =
      """
      create table t (n int primary key, text text);
      insert into t select n, repeat(md5(n::text), 3) from generate_series(1, 1000) n;
      create statistics both_columns on n, text from t;
      create sequence numbers;
      create table queue (n int, text text) with (autovacuum_enabled = off);
      insert into queue select n, repeat('x', 500) from generate_series(1, 20000) n;
      delete from queue where n > 100""";

  private static final List<String> WRITES =
      List.of(
          "insert into t values (0, '')",
          "update t set text = '' where n = 1",
          "delete from t where n = 2",
          "truncate queue",
          "create table u (n int)",
          "create temporary table u (n int)",
          "create index on t (text)",
          "comment on table t is 'a table'",
          "alter table t set (fillfactor = 90)",
          "alter role app set work_mem = '5MB'",
          "select nextval('numbers')",
          "select lo_create(0)",
          "select * from t where n = 3 for update",
          "select pg_logical_emit_message(false, 'app', 'something')",
          "begin; insert into t values (-1, ''); rollback",
          "begin; insert into t values (-1, ''); prepare transaction 'pending'");

  private static final List<String> OTHERS =
      List.of(
          "select count(*) from t",
          "analyze",
          "vacuum",
          "begin; lock table t; commit",
          "begin; set transaction read only; select * from t; commit");

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"17, 18", "16, 17"})
  void everyClientWriteCountsButVacuumAnalyzeAndRegentDoNot(int old, int next) throws Exception {
    Map<String, String> own =
        Map.of(
            "autovacuum_naptime", "1s", "max_prepared_transactions", "5", "wal_level", "logical");
    try (TestMember one = TestMember.ofVersion(old, "one", folder, own).asFirstPrimary()) {
      one.app(DATA);
      one.ask("prepare", one.postgres.directory().prepareUpgrade(next));
      one.ask("stop", one.postgres.server().stop());
      one.ask("upgrade", one.postgres.directory().upgrade(next));
      one.ask("use", one.postgres.directory().useUpgraded());
      serve(one, 2);
      Path mark = one.settings.dataDirectory().resolve(AfterUpgrade.MARK);
      one.ask("keep", one.postgres.runMaintenance());
      until("statistics are there", () -> !Files.exists(mark));
      until("autovacuum has run", () -> yes(one, "count(autovacuum_count > 0 or null) > 0"));
      for (String other : OTHERS) {
        run(one, other);
        assertThat(isUnwritten(one)).as(other).isTrue();
      }
      one.ask("stop", one.postgres.server().stop());
      assertThat(isUnwritten(one)).as("shut down").isTrue();
      serve(one, 3);
      assertThat(isUnwritten(one)).as("on another timeline").isTrue();

      for (String write : WRITES) {
        beginAnew(one);
        run(one, write);
        assertThat(isUnwritten(one)).as(write).isFalse();
        assertThat(isUnwritten(one)).as("and ever after").isFalse();
      }
      beginAnew(one);
      try (Connection open = one.app();
          Statement statement = open.createStatement()) {
        open.setAutoCommit(false);
        statement.execute("insert into t values (-2, '')");
        assertThat(isUnwritten(one)).as("a transaction that is still open").isFalse();
      }
      receivesFromAPublisher(one, next);
    }
  }

  private void receivesFromAPublisher(TestMember one, int version) throws Exception {
    Map<String, String> own = Map.of("wal_level", "logical");
    try (TestMember two = TestMember.ofVersion(version, "two", folder, own).asFirstPrimary()) {
      run(two, "create table received (n int)");
      run(two, "create publication everything for all tables");
      run(one, "create table received (n int); grant select on received to app");
      run(two, "create role publisher superuser login password 'secret'");
      run(
          one,
          "create subscription everything connection 'host=127.0.0.1 port=%d dbname=app user=publisher password=secret' publication everything"
              .formatted(two.settings.port()));
      beginAnew(one);
      run(two, "insert into received values (1)");
      until("it arrives", () -> yes(one, "(select count(*) from received) > 0"));
      assertThat(isUnwritten(one)).as("a subscription").isFalse();
    }
  }

  private static void serve(TestMember one, int epoch) {
    one.ask("start", one.postgres.server().start());
    one.ask("list", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
    one.promote(new Epoch(epoch));
    one.postgres.server().admitInside(true);
  }

  private static boolean isUnwritten(TestMember one) {
    return one.ask("look for writes", one.postgres.directory().isUnwritten());
  }

  /** Resets the check as if the upgrade had just finished. */
  private static void beginAnew(TestMember one) throws Exception {
    try (Session session = one.superuser()) {
      Files.writeString(
          one.settings.dataDirectory().resolve("regent.unwritten"),
          session.text("select pg_logical_emit_message(false, 'regent', '')"));
    }
  }

  /** Runs each statement separately as the superuser. */
  private static void run(TestMember one, String sql) throws Exception {
    try (Connection connection = one.session("app", "postgres", "superuser:it's \\secret");
        Statement statement = connection.createStatement()) {
      for (String each : sql.split("; ", -1)) {
        statement.execute(each);
      }
    }
  }

  private static boolean yes(TestMember one, String what) throws Exception {
    try (Connection connection = one.app();
        Statement statement = connection.createStatement();
        var rows = statement.executeQuery("select %s from pg_stat_all_tables".formatted(what))) {
      return rows.next() && rows.getBoolean(1);
    }
  }

  private static void until(String what, Callable<Boolean> condition) throws Exception {
    new Await(POLL_INTERVAL).until(what, SOON, condition);
  }
}
