package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.upgrade.after.AfterUpgrade;
import dev.regent.node.addon.upgrade.after.FirstWrite;
import dev.regent.node.addon.upgrade.after.RemainingWork;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.status.Finding;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The statistics that a primary collects after a major upgrade. */
@NeedsPostgres
@Area("upgrade")
class AfterUpgradeIT {
  @TempDir Path folder;

  @Test
  void neitherTheApplicationsTimeoutNorABrokenTableKeepsOtherTablesFromBeingAnalyzed()
      throws Exception {
    try (TestMember one =
        TestMember.member("one", folder, Map.of("autovacuum", "off")).asFirstPrimary()) {
      one.app(
          """
          create function f(n int) returns int immutable language plpgsql as 'begin return n; end';
          create table broken as select 0 as n;
          create table slow as select generate_series(1, 200) as n;
          create index on broken (f(n));
          create index on slow (f(n));
          create or replace function f(n int) returns int immutable language plpgsql
            as 'begin perform pg_catalog.pg_sleep(0.001); return n + 0 / n; end';
          alter database app set statement_timeout = '100ms'""");
      Path mark = Files.createFile(one.settings.dataDirectory().resolve(AfterUpgrade.MARK));

      one.ask("maintenance", one.postgres.runMaintenance());

      Upgrades.await("the work is complete", () -> !Files.exists(mark));
      try (Session session = one.sessions().open("app", Upgrades.TIMEOUT)) {
        assertThat(
                session.text(
                    "select array_length(histogram_bounds, 1) from pg_stats"
                        + " where tablename = 'slow'"))
            .as("the default statistics target")
            .isEqualTo("101");
      }
    }
  }

  /** A restore from the first backup brings the list back, possibly months after the upgrade. */
  @Test
  void reportsOnlyTheTablesThatCouldNotBeAnalyzed() throws Exception {
    try (TestMember one =
        TestMember.member("one", folder, Map.of("autovacuum", "off")).asFirstPrimary()) {
      one.app(
          """
          create function f(n int) returns int immutable language plpgsql as 'begin return n; end';
          create table broken as select 0 as n;
          create table filled_later (n int);
          create index on broken (f(n));
          create or replace function f(n int) returns int immutable language plpgsql
            as 'begin return 1 / n; end'""");
      try (Session session = one.superuser()) {
        session.run("checkpoint");
      }
      Path data = one.settings.dataDirectory();
      RemainingWork.begin(data, one.postgres.context().versions().commands(), 16, 17);
      Path mark = Files.createFile(data.resolve(AfterUpgrade.MARK));
      one.ask("maintenance", one.postgres.runMaintenance());
      Upgrades.await("the work is complete", () -> !Files.exists(mark));

      one.app("insert into filled_later values (1)");
      one.app("vacuum filled_later");

      RemainingWork remaining = new RemainingWork(one.postgres.context());
      assertThat(remaining.recheck())
          .extracting(Finding::problem)
          .containsExactly(
              "these tables have had no planner statistics since the upgrade: app.public.broken");
      one.app("drop index broken_f_idx");
      one.pasteIntoPsql(remaining.recheck().getFirst().remedy());
      assertThat(remaining.recheck()).isEmpty();
    }
  }

  /** The function has the name and the body that PostGIS gives it. */
  @Test
  void reportsPostgisUntilItsFunctionsAreThoseForThisVersion() throws Exception {
    String function =
        "create or replace function public._postgis_scripts_pgsql_version() returns text language sql"
            + " as $$SELECT '%d0'::text AS version$$";
    try (TestMember one = TestMember.ofVersion(17, "one", folder).asFirstPrimary()) {
      one.app(function.formatted(16));
      try (Session session = one.superuser()) {
        session.run(function.formatted(16));
      }
      Path data = one.settings.dataDirectory();
      RemainingWork.begin(data, one.postgres.context().versions().commands(), 16, 17);
      RemainingWork remaining = new RemainingWork(one.postgres.context());

      assertThat(remaining.recheck())
          .singleElement()
          .satisfies(
              finding -> {
                assertThat(finding.problem()).contains("PostGIS").endsWith(": postgres");
                assertThat(finding.remedy())
                    .endsWith(
                        "\\connect postgres \\\\ SELECT public.postgis_extensions_upgrade();");
              });
      try (Session session = one.superuser()) {
        session.run(function.formatted(17));
      }
      assertThat(remaining.recheck()).isEmpty();
    }
  }

  /** Regent's sessions disable event triggers from version 17 on, so this test uses 16. */
  @Test
  void anExtensionUpdateMayTakeLongerThanTheSessionsTimeout() throws Exception {
    try (TestMember one = TestMember.ofVersion(16, "one", folder).asFirstPrimary();
        Session session = one.superuser()) {
      session.run(
          """
          create extension citext schema public version '1.4';
          create function public.delay() returns event_trigger language plpgsql
            as 'begin perform pg_sleep(11); end';
          create event trigger delay on ddl_command_start when tag in ('ALTER EXTENSION')
            execute function public.delay()""");
      Path mark = Files.createFile(one.settings.dataDirectory().resolve(AfterUpgrade.MARK));

      one.ask("maintenance", one.postgres.runMaintenance());

      Upgrades.await("the work is complete", () -> !Files.exists(mark));
      assertThat(session.text("select extversion from pg_extension where extname = 'citext'"))
          .isEqualTo("1.6");
    }
  }

  @Test
  void aLockedDatabaseDelaysOnlyItsOwnStatistics() throws Exception {
    try (TestMember one =
            TestMember.member("one", folder, Map.of("autovacuum", "off")).asFirstPrimary();
        Session client = one.superuser()) {
      one.app("create table sale as select 1 as n");
      client.run("create database a_busy");
      client.run("begin; alter database a_busy rename to renamed");
      Path mark = Files.createFile(one.settings.dataDirectory().resolve(AfterUpgrade.MARK));
      var work =
          new AfterUpgrade(
                  one.postgres.context(),
                  new FirstWrite(one.settings.dataDirectory(), one.postgres.context().questions()))
              .job()
              .plan()
              .job()
              .action();
      String analyses = "select analyze_count from pg_stat_user_tables where relname = 'sale'";

      work.run();
      assertThat(one.appText(analyses)).as("the rough and the full pass").isEqualTo("2");
      assertThat(one.superuserText("select count(*) from pg_locks where not granted"))
          .isEqualTo("0");
      assertThat(mark).exists();

      client.run("rollback");
      work.run();
      assertThat(one.appText(analyses)).isEqualTo("2");
      assertThat(mark).doesNotExist();
    }
  }
}
