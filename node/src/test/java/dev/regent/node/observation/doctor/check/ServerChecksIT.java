package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.Binaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.node.observation.doctor.slots.UnreadSlots;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.settings.syntax.Quoted;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the doctor's checks against a real server. */
@NeedsPostgres
@Area("postgres")
class ServerChecksIT {
  @TempDir Path folder;

  @Test
  void exhaustedReplicationSlotsAreReported() throws Exception {
    Map<String, String> few = Map.of("max_replication_slots", "0");
    try (TestMember one = TestMember.member("one", folder, few).asFirstPrimary()) {
      ReplicationLimits check = new ReplicationLimits(one.postgres.diagnostics()::ask);
      assertThat(check.findings()).isEmpty();
      assertThat(new CloneDiskSpace(one.postgres.diagnostics()::ask, folder).findings())
          .as("a primary")
          .isEmpty();
      try (Session session = one.superuser()) {
        session.run(
            "select pg_create_physical_replication_slot('client_' || n) from generate_series(1, 10)"
                + " n");
      }
      List<Finding> findings = check.findings();
      assertThat(findings)
          .extracting(Finding::problem)
          .containsExactly(
              "max_replication_slots is 10, and 10 are in use: a standby may be unable to rejoin");
    }
  }

  @Test
  void databasesWithAChangedCollationVersionAreReported() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.superuser()) {
      CollationVersions check = new CollationVersions(one.postgres.diagnostics()::ask);
      session.run("create database words template template0 locale_provider icu icu_locale 'en'");
      assertThat(check.findings()).isEmpty();
      session.run("update pg_database set datcollversion = '1' where datname = 'words'");
      assertThat(check.findings())
          .extracting(Finding::problem)
          .containsExactly(
              "the collation version differs from the one that these databases were created with, so text indexes may miss rows: words");

      String[] steps = check.findings().getFirst().remedy().split(" Only if that succeeds", -1);
      one.pasteIntoPsql(steps[0]);
      one.pasteIntoPsql(steps[1]);
      assertThat(check.findings()).isEmpty();
    }
  }

  /** The check also runs on a standby, where the problem would go unnoticed until a failover. */
  @Test
  void archivingThatCannotWorkIsNoticedBeforeItFails() throws Exception {
    Map<String, String> own =
        Map.of("archive_mode", "on", "archive_command", "no-such-archiver push %p");
    try (TestMember one = TestMember.member("one", folder, own).asFirstPrimary();
        TestMember two = TestMember.member("two", folder, own).asStandbyOf(one)) {
      for (TestMember each : List.of(one, two)) {
        assertThat(each.ask("caveats", each.postgres.diagnostics().caveats()))
            .extracting(Finding::problem)
            .anyMatch(problem -> problem.contains("archive_command needs no-such-archiver"));
      }
    }
    Map<String, String> without = Map.of("archive_mode", "on");
    try (TestMember three = TestMember.member("three", folder, without).asFirstPrimary()) {
      assertThat(three.ask("caveats", three.postgres.diagnostics().caveats()))
          .extracting(Finding::problem)
          .containsExactly(
              "archive_mode is on without an archive_command: WAL stays on the disk until it fills up");
    }
  }

  @Test
  void databasesThatRejectAllConnectionsAreReported() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.superuser()) {
      assertThat(one.ask("caveats", one.postgres.diagnostics().caveats())).isEmpty();
      session.run("create database shop");
      session.run("create database half");
      session.run("update pg_database set datcollate = 'xx_YY.utf8' where datname = 'shop'");
      session.run("update pg_database set datconnlimit = -2 where datname = 'half'");

      assertThat(one.ask("caveats", one.postgres.diagnostics().caveats()))
          .satisfiesExactly(
              closed ->
                  assertThat(closed.problem()).isEqualTo("databases that refuse all clients: half"),
              foreign -> {
                assertThat(foreign.problem())
                    .contains("the database shop rejects", "lacks the locale xx_YY.utf8");
                assertThat(foreign.remedy()).endsWith("localedef -c -i xx_YY -f UTF-8 xx_YY.utf8");
              });
    }
  }

  @Test
  void aLogicalSlotWithoutAConsumerIsReportedLongBeforeItFillsTheDisk() throws Exception {
    Map<String, String> logical = Map.of("wal_level", "logical");
    try (TestMember one = TestMember.member("one", folder, logical).asFirstPrimary();
        Session session = one.superuser()) {
      session.run("select pg_create_logical_replication_slot('forgotten', 'test_decoding')");
      UnreadSlots check = new UnreadSlots(anHourLater(one));
      session.run("select pg_logical_emit_message(true, '', repeat('x', 17 << 20))");
      assertThat(check.findings())
          .extracting(Finding::problem)
          .singleElement()
          .asString()
          .endsWith("system catalogs: forgotten");

      one.pasteIntoPsql(check.findings().getFirst().remedy());
      assertThat(session.column("select slot_name from pg_replication_slots"))
          .doesNotContain("forgotten");
    }
  }

  @Test
  void theAdviceForUnloggedTablesAndClosedDatabasesWorksAsPasted() throws Exception {
    String odd = "host=it's \"odd\" \\ `x` :y";
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.superuser()) {
      one.app("create unlogged table cart (id int primary key)");
      one.app("create unlogged table item (cart int references cart)");
      session.run("create database " + Quoted.identifier(odd));
      try (Session other = one.sessions().open(odd, Duration.ofMinutes(1))) {
        other.run("create schema \"My Shop\"; create unlogged table \"My Shop\".\"a\"\"; b\" ()");
      }
      session.run("create database \"Closed\" allow_connections false");
      session.run("create database limited connection limit 0");
      session.run("create database half");
      session.run("update pg_database set datconnlimit = -2 where datname = 'half'");
      one.checkpoint();

      List<Finding> found = one.ask("caveats", one.postgres.diagnostics().caveats());
      assertThat(found)
          .extracting(Finding::code)
          .containsExactly(ProblemCode.UNLOGGED_TABLES, ProblemCode.DATABASE_REJECTS_CONNECTIONS);
      for (Finding each : found) {
        one.pasteIntoPsql(each.remedy());
      }

      assertThat(one.ask("caveats", one.postgres.diagnostics().caveats())).isEmpty();
      assertThat(session.column("select datname from pg_database"))
          .contains("Closed", "limited")
          .doesNotContain("half");
    }
  }

  /** PostgreSQL 17 and later record since when a slot has been inactive. */
  private static Queries anHourLater(TestMember member) {
    return query -> member.postgres.diagnostics().ask(query.replace("'1 hour'", "'0 s'"));
  }

  /** A package update may remove the library while PostgreSQL is running. */
  @Test
  void aPreloadedLibraryThatIsGoneIsNoticedBeforeTheNextStart() throws Exception {
    // The test deletes a copy, because other tests share the installation.
    Path library = Files.copy(installedLibrary("pg_prewarm.so"), folder.resolve("preloaded.so"));
    try (TestMember one =
        TestMember.ofVersion(17, "one", folder, "auto_explain, " + library).asFirstPrimary()) {
      PreloadedLibraries check = new PreloadedLibraries(one.postgres.diagnostics()::ask);
      assertThat(check.findings()).isEmpty();
      Files.delete(library);
      assertThat(check.findings())
          .extracting(Finding::problem)
          .singleElement()
          .asString()
          .endsWith("missing here: " + library);
    }
  }

  private static Path installedLibrary(String name) throws Exception {
    Path lib = Binaries.of(17).resolveSibling("lib");
    try (Stream<Path> found = Files.find(lib, 2, (file, attributes) -> file.endsWith(name))) {
      return found.findFirst().orElseThrow();
    }
  }

  @Test
  void membersCompareOnlyTheSoftwareThatTheirDatabasesUse() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.superuser()) {
      session.run("create database words template template0 locale_provider icu icu_locale 'en'");
      InstalledSoftware installed =
          new InstalledSoftware(
              one.postgres.diagnostics()::ask, () -> Map.of("plpgsql", List.of("app")));
      assertThat(installed.findings()).isEmpty();
      assertThat(installed.versions())
          .containsOnlyKeys("extension plpgsql", "shared_preload_libraries", "sorting rules of ICU")
          .containsEntry("extension plpgsql", "1.0");
    }
  }
}
