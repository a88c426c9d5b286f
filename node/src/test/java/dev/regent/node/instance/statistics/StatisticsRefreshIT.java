package dev.regent.node.instance.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The analysis after a promotion behaves like autovacuum. */
@NeedsPostgres
@Area("tenants")
class StatisticsRefreshIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Autovacuum is on, but does not run during a test. */
  private static final Map<String, String> SETTINGS = Map.of("autovacuum_naptime", "1d");

  /** The function runs its statement only in the sessions of the analysis. */
  private static final String TRAP =
      """
      create function %1$s(i int) returns int immutable language plpgsql as $$ begin
        if current_setting('application_name') = 'regent_analyze' then %2$s; end if; return i; end $$;
      create table %1$s as select generate_series(1, 100) id; create index on %1$s (%1$s(id))""";

  private static final String ENDLESS =
      "loop begin perform pg_sleep(1); exception when query_canceled then null; end; end loop";

  private static final String SLEEPING =
      "select count(*) from pg_stat_activity where application_name = 'regent_analyze' and wait_event = 'PgSleep'";

  @TempDir Path folder;

  private static StatisticsRefresh refresh(TestMember member) {
    return new StatisticsRefresh(
        member.sessions(),
        member.postgres.context().versions().commands(),
        new OwnTransactions(),
        member.settings.dataDirectory());
  }

  private static Future<?> start(StatisticsRefresh refresh, BooleanSupplier isWanted) {
    FutureTask<Boolean> task =
        new FutureTask<>(
            () -> {
              refresh.run(isWanted);
              return true;
            });
    Thread.ofVirtual().start(task);
    return task;
  }

  private static List<String> analyzed(TestMember member) throws Exception {
    try (Session session = member.sessions().open("app", TIMEOUT)) {
      return session.column(
          "select relname || ' ' || analyze_count from pg_stat_user_tables where analyze_count > 0 order by 1");
    }
  }

  private static void awaitSleeping(TestMember member, int count) throws Exception {
    assertThat(
            Deadline.after(TIMEOUT)
                .await(POLL_INTERVAL, () -> member.superuserText(SLEEPING).equals("" + count)))
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {15, 18})
  void aNewPrimaryAnalyzesOnlyTheTablesThatHaveChanged(int version) throws Exception {
    try (TestMember one = TestMember.ofVersion(version, "one", folder, SETTINGS).asFirstPrimary();
        TestMember two = TestMember.ofVersion(version, "two", folder, SETTINGS).asStandbyOf(one)) {
      for (String table :
          "frozen unchanged touched updated deleted dead grown tolerant disabled".split(" ", -1)) {
        one.app("create table %s as select generate_series(1, 20000) id".formatted(table));
      }
      one.app("delete from dead where id % 2 = 0");
      one.app("vacuum freeze frozen, grown, updated");
      one.app("analyze");
      one.app(
          """
          alter table tolerant set (autovacuum_analyze_scale_factor = '2e0', autovacuum_vacuum_threshold = 100000);
          alter table disabled set (autovacuum_enabled = 'OF');
          update touched set id = id where id % 1000 = 0;
          update updated set id = id where id % 10 = 0;
          delete from deleted where id between 5000 and 6500;
          insert into grown select generate_series(1, 5000);
          delete from tolerant where id % 2 = 0;
          delete from disabled;
          create table empty (id int);
          create table "new ' \\ :x" as select generate_series(1, 1000) id""");
      one.app("vacuum freeze grown");
      String end = one.superuserText("select pg_current_wal_lsn()");
      String hasReplayed = "select pg_last_wal_replay_lsn() >= '%s'".formatted(end);
      Deadline.after(TIMEOUT)
          .await(POLL_INTERVAL, () -> two.superuserText(hasReplayed).equals("t"));
      one.ask("kill", one.postgres.server().kill());
      two.ask("detach", two.postgres.replication().detach());
      two.promote(new Epoch(2));
      two.checkpoint();

      refresh(two).run(() -> true);

      assertThat(analyzed(two))
          .containsExactly("dead 1", "deleted 1", "grown 1", "new ' \\ :x 1", "updated 1");
      assertThat(two.appText("select pg_stat_get_dead_tuples('dead'::regclass)"))
          .isEqualTo("10000");
    }
  }

  @Test
  void aFailureAffectsOnlyItsTableAndIsNotRepeated() throws Exception {
    try (TestMember one = TestMember.member("one", folder, SETTINGS).asFirstPrimary()) {
      one.app("create sequence calls");
      one.app(
          TRAP.formatted(
              "failing", "perform nextval('public.calls'); raise '%', repeat(E'x\\n', 50000)"));
      one.app(
          TRAP.formatted(
              "noisy",
              "perform set_config('client_min_messages', 'notice', true); raise notice '%', repeat('x', 3000000)"));
      try (Session session = one.superuser()) {
        session.run(
            "create database a_bad template template0 encoding mule_internal locale 'C' locale_provider libc");
      }
      one.checkpoint();

      refresh(one).run(() -> true);
      one.checkpoint();
      refresh(one).run(() -> true);

      assertThat(analyzed(one)).containsExactly("noisy 1");
      assertThat(one.appText("select last_value || ' ' || is_called from calls"))
          .isEqualTo("1 true");
    }
  }

  @Test
  void theAnalysisGivesWayToAMigrationAndReturnsToTheTable() throws Exception {
    try (TestMember one = TestMember.member("one", folder, SETTINGS).asFirstPrimary()) {
      one.app(TRAP.formatted("slow", ENDLESS));
      one.checkpoint();
      StatisticsRefresh refresh = refresh(one);
      Future<?> work = start(refresh, () -> true);
      awaitSleeping(one, 1);
      assertThat(refresh.progress()).isEqualTo("analyzing changed tables, 1 left");
      // The second round has no short time limit, so only the waiting client can end it.
      awaitSleeping(one, 0);
      awaitSleeping(one, 1);

      one.app("set lock_timeout = '1min'; drop index slow_slow_idx");

      work.get();
      assertThat(analyzed(one)).containsExactly("slow 1");
      assertThat(refresh.progress()).isEmpty();
    }
  }

  @Test
  void theAnalysisGivesWayToDropDatabaseAndEndsWhenItIsTurnedOff() throws Exception {
    try (TestMember one = TestMember.member("one", folder, SETTINGS).asFirstPrimary();
        Session admin = one.sessions().open(TIMEOUT)) {
      one.app(TRAP.formatted("slow", ENDLESS));
      admin.run("create database a_copy template app");
      one.checkpoint();
      AtomicBoolean isWanted = new AtomicBoolean(true);
      Future<?> work = start(refresh(one), isWanted::get);
      awaitSleeping(one, 1);

      admin.run("drop database a_copy"); // It fails if a session stays for five seconds.

      awaitSleeping(one, 1);
      isWanted.set(false);
      work.get();
      awaitSleeping(one, 0);
    }
  }
}
