package dev.regent.node.instance.adopt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.FormerServer;
import dev.regent.node.instance.JdbcPostgres;
import dev.regent.node.instance.OddBinaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.directory.AdoptionMark;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An existing database becomes a cluster's first primary, with all of its content. */
@NeedsPostgres
@Area("postgres")
class AdoptionIT {
  private static final String[] CONFIGURATION = {
    "shared_buffers = '32MB'",
    "work_mem = '7MB'",
    "max_connections = 77",
    "wal_level = logical",
    "fsync = off",
    "port = 1",
    "restore_command = 'exit 1'",
    "recovery_target_time = '2001-01-01'",
    "log_statement = all",
    "shared_preload_libraries = 'pg_prewarm'",
    "default_transaction_read_only = on",
  };

  private static final String ROLES =
      """
      select string_agg((rolname, rolsuper, rolreplication, rolcanlogin, rolconnlimit,
        nullif(rolvaliduntil, 'infinity'), rolpassword)::text, ' ' order by oid) from pg_authid""";

  @TempDir Path folder;

  /** Neither its superuser nor its databases have the names that Regent would give them. */
  private static FormerServer shop(TestMember member) throws Exception {
    FormerServer former = FormerServer.make(member, CONFIGURATION).start();
    String writable = "set default_transaction_read_only = off";
    former.run(
        "template1",
        writable,
        "drop database postgres",
        "create role app login password 'old' connection limit 9",
        "create role shopper login password 'shopping'",
        "create database shop owner shopper",
        "alter system set maintenance_work_mem = '77MB'",
        "alter system set max_locks_per_transaction = 99",
        "alter system set synchronous_commit = off",
        "update pg_database set datcollversion = '1' where datname = 'template1'");
    former.run(
        "shop",
        writable,
        "select pg_create_logical_replication_slot('capture', 'test_decoding')",
        "create table sale as select generate_series(1, 1000) as n",
        "alter table sale owner to shopper");
    former.stop();
    return former;
  }

  private static AdoptionRequest marking(TestMember member, boolean founder) {
    return new AdoptionRequest(member.me, member.settings, founder);
  }

  private static PromotionRecord found(TestMember member) {
    member.ask("adopt", member.postgres.directory().initialize());
    member.ask("start", member.postgres.server().start());
    return member.promote(new Epoch(1));
  }

  private static String sales(TestMember member) throws SQLException {
    return FormerServer.text(
        member.session("shop", "shopper", "shopping"), "select count(*) from sale");
  }

  @Test
  void adoptedPrimaryKeepsRowsRolesSettingsAndHbaLines() throws Exception {
    try (TestMember one = TestMember.member("one", folder, Map.of())) {
      shop(one);
      assertThat(one.ask("inspect", one.postgres.directory().inspect()))
          .as("not marked")
          .isInstanceOfSatisfying(
              DataDirectory.Present.class, found -> assertThat(found.copy()).isEmpty());
      AdoptionRequest.Assessment look = marking(one, true).assess();
      assertThat(look.obstacles()).isEmpty();
      assertThat(look.remarks())
          .contains("Regent overrides a setting: fsync = 'on', not 'off'")
          .anyMatch(each -> each.startsWith("the replication slot capture is kept"))
          .noneMatch(each -> each.contains("shared_buffers"));
      marking(one, true).mark();
      assertThat(one.ask("inspect", one.postgres.directory().inspect()))
          .isInstanceOfSatisfying(
              DataDirectory.Adoptable.class, found -> assertThat(found.standbys()).isFalse());

      assertThat(found(one).timeline()).isEqualTo(2);

      assertThat(sales(one)).isEqualTo("1000");
      assertThat(setting(one, "work_mem")).isEqualTo("7MB");
      assertThat(setting(one, "maintenance_work_mem")).isEqualTo("77MB");
      assertThat(setting(one, "shared_buffers")).isEqualTo("32MB");
      assertThat(setting(one, "max_connections")).isEqualTo("77");
      assertThat(setting(one, "max_locks_per_transaction")).isEqualTo("99");
      assertThat(setting(one, "wal_level")).isEqualTo("logical");
      assertThat(setting(one, "fsync")).isEqualTo("on");
      assertThat(setting(one, "restore_command")).isEmpty();
      try (Connection app = one.app()) { // The role has the password from the secrets directory.
        assertThat(
                FormerServer.text(app, "select rolconnlimit from pg_roles where rolname = 'app'"))
            .isEqualTo("9");
      }
      assertThat(FormerServer.text(one.session("shop", FormerServer.OWNER, ""), "select 1"))
          .as("a line of the former pg_hba.conf")
          .isEqualTo("1");
      assertThatThrownBy(() -> one.session("shop", "rewind", "").close())
          .as("Regent's own come before")
          .hasMessageContaining("rejects");
      assertThat(one.settings.dataDirectory().resolve(AdoptionMark.NAME)).doesNotExist();
      assertThat(marking(one, true).unmark()).isPresent();
    }
  }

  private static String setting(TestMember member, String name) throws Exception {
    try (Session session = member.superuser()) {
      return session.text("show " + name);
    }
  }

  @Test
  @Area(Area.VERIFY)
  void adoptedPrimaryIsClonedAndFollowed() throws Exception {
    try (TestMember one = TestMember.member("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      shop(one);
      marking(one, true).mark();
      found(one);
      two.asStandbyOf(one);
      two.ask("detach", two.postgres.replication().detach());
      two.promote(new Epoch(2));
      assertThat(sales(two)).isEqualTo("1000");
      assertThat(setting(two, "work_mem")).isEqualTo("7MB");
    }
  }

  @Test
  void databaseOnAHighTimelineIsAdopted() throws Exception {
    try (TestMember one = TestMember.member("one", folder)) {
      FormerServer former = FormerServer.make(one);
      former.moveToTimeline(1809);
      former.start().run("postgres", "create table sale as select generate_series(1, 1000)");
      former.stop();

      assertThat(marking(one, true).assess().obstacles()).isEmpty();
      marking(one, true).mark();

      assertThat(found(one).timeline()).isEqualTo(1810);
      Connection owner = one.session("postgres", FormerServer.OWNER, "");
      assertThat(FormerServer.text(owner, "select count(*) from sale")).isEqualTo("1000");
    }
  }

  /** The adoption is killed after an increasing number of SQL lines, and a new node repeats it. */
  @Test
  void interruptedAdoptionIsRepeated() throws Exception {
    try (TestMember one = TestMember.member("one", folder)) {
      shop(one);
      marking(one, true).mark();
      for (int lines = 0; !adopts(one, lines); lines = lines * 2 + 1) {
        assertThat(lines).isLessThan(100);
      }
      marking(one, true).mark(); // Simulate a crash before the mark was removed.
      assertThat(one.ask("inspect", one.postgres.directory().inspect()))
          .isInstanceOf(DataDirectory.Present.class);
      one.ask("start", one.postgres.server().start());
      one.promote(new Epoch(1));
      assertThat(sales(one)).isEqualTo("1000");
      one.app("begin read write; create table t (n int); commit");
    }
  }

  /** This also holds after PostgreSQL has run with Regent's files, if it accepted no writes. */
  @Test
  void anAdoptionCanBeUndoneUntilAClientCouldHaveWritten() throws Exception {
    try (TestMember one = TestMember.member("one", folder)) {
      FormerServer former = shop(one).start();
      former.run(
          "template1",
          "set default_transaction_read_only = off",
          "create role postgres nologin connection limit 2 valid until '2001-02-03'",
          "create role replicator superuser password 'md5" + "a".repeat(32) + "'");
      String roles = former.text("template1", ROLES);
      former.stop();
      Map<String, String> before = files(one);
      for (int lines = 0; !adopted(one, lines); lines = lines * 2 + 1) {
        assertThat(lines).isLessThan(100);
        assertThat(marking(one, true).unmark()).isEmpty();
        assertThat(files(one))
            .as("after %d lines", lines)
            .containsExactlyInAnyOrderEntriesOf(before);
      }
      one.ask("start", one.postgres.server().start());
      assertThat(marking(one, true).unmark())
          .hasValueSatisfying(it -> assertThat(it).contains("stop it"));
      one.ask("kill", one.postgres.server().kill());
      assertThat(marking(one, true).unmark()).isEmpty();
      assertThat(files(one)).containsExactlyInAnyOrderEntriesOf(before);

      former.start();
      assertThat(former.text("template1", ROLES)).isEqualTo(roles);
      assertThat(
              former.text(
                  "template1", "select string_agg(datname, ' ' order by oid) from pg_database"))
          .isEqualTo("template1 template0 shop");
      former.stop();

      marking(one, true).mark();
      found(one);
      one.ask("kill", one.postgres.server().kill());
      assertThat(marking(one, true).unmark())
          .hasValueSatisfying(it -> assertThat(it).contains("clients may have written"));
    }
  }

  private static boolean adopted(TestMember member, int lines) throws IOException {
    marking(member, true).mark();
    return adopts(member, lines);
  }

  /** Returns the top-level file names, with the content of configuration files. */
  private static Map<String, String> files(TestMember member) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(member.settings.dataDirectory())) {
      for (Path each : all) {
        String name = each.toFile().getName();
        files.put(
            name,
            name.endsWith(".conf")
                ? Files.readString(each, StandardCharsets.ISO_8859_1).replaceAll("(?m)^#.*\n", "")
                : "");
      }
    }
    return files;
  }

  private static boolean adopts(TestMember member, int lines) throws IOException {
    JdbcPostgres node = member.with(OddBinaries.dyingAfter(lines, member));
    try {
      member.ask("adopt", node.directory().initialize());
      return true;
    } catch (PostgresException e) {
      assertThat(e).hasMessageContaining("exited with status 137");
      assertThat(member.ask("inspect", node.directory().inspect()))
          .isInstanceOf(DataDirectory.Adoptable.class);
      return false;
    }
  }
}
