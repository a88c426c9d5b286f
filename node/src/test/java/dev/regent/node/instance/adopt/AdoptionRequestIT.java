package dev.regent.node.instance.adopt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.FormerServer;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.directory.AdoptionMark;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@code regent adopt} reports, and what a node leaves unchanged. */
@NeedsPostgres
@Area("postgres")
class AdoptionRequestIT {
  @TempDir Path folder;

  private static AdoptionRequest.Assessment look(TestMember member, boolean founder)
      throws Exception {
    return new AdoptionRequest(member.me, member.settings, founder).assess();
  }

  /** S13: a running server is stopped only at the operator's request. */
  @Test
  void aRunningServerIsLeftRunningUntilTheAdoptionStopsIt() throws Exception {
    try (TestMember one = TestMember.member("one", folder)) {
      FormerServer former = FormerServer.make(one).start();
      assertThatThrownBy(() -> one.ask("look", one.postgres.directory().refuseForeignServer()))
          .hasMessageContaining("a PostgreSQL that Regent did not start is running in");
      one.ask("inspect", one.postgres.directory().inspect());
      assertThat(former.text("postgres", "select 1")).isEqualTo("1");

      AdoptionRequest marking = new AdoptionRequest(one.me, one.settings, true);
      assertThat(marking.assess().obstacles()).isEmpty();
      assertThat(marking.assess().server()).isPresent();
      marking.stop();
      assertThat(marking.assess().server()).isEmpty();
      assertThat(marking.assess().obstacles()).isEmpty();
      marking.mark();
      assertThat(one.ask("inspect", one.postgres.directory().inspect()))
          .isInstanceOf(DataDirectory.Adoptable.class);

      former.start(); // The server still starts without Regent.
      assertThatThrownBy(() -> one.ask("look", one.postgres.directory().refuseForeignServer()))
          .hasMessageContaining("did not start");
      former.stop();
      assertThat(marking.unmark()).isEmpty();
      assertThat(one.settings.dataDirectory().resolve(AdoptionMark.NAME)).doesNotExist();
    }
  }

  /** The check reads only files. It starts nothing and writes nothing. */
  @Test
  void unloggedTablesAndAsynchronousCommitsAreReportedBeforeTheAdoption() throws Exception {
    try (TestMember one = TestMember.member("one", folder)) {
      FormerServer former = FormerServer.make(one).start();
      Path space = Files.createDirectory(folder.resolve("space"));
      former.run(
          "template1",
          "create database shop",
          "create role clerk",
          "create tablespace far location '%s'".formatted(space),
          "create database store tablespace far");
      former.run("store", "create unlogged table shelf (n int)");
      former.run(
          "shop",
          "create unlogged table cart (n int)",
          "alter table cart rename to basket",
          "create unlogged table dropped (n int)",
          "drop table dropped",
          "create table sale (n int)",
          "alter role clerk in database shop set synchronous_commit = local",
          "alter database postgres set synchronous_commit = remote_apply",
          "alter role all set synchronous_commit = 'off'");
      former.stop();
      AdoptionRequest.Assessment found = look(one, true);
      assertThat(found.unlogged()).hasToString("shop.basket, store.shelf");
      assertThat(found.remarks())
          .filteredOn(each -> each.startsWith("synchronous_commit"))
          .singleElement()
          .asString()
          .contains("local for role clerk in database shop", "off for every role", "instead of on")
          .doesNotContain("remote_apply");
    }
  }

  @Test
  void aServerThatWasNotShutDownCleanlyCannotBeAdopted() throws Exception {
    try (TestMember one = TestMember.member("one", folder)) {
      FormerServer former = FormerServer.make(one).start();
      new AdoptionRequest(one.me, one.settings, true).mark();
      former.kill();
      assertThat(look(one, true).obstacles())
          .singleElement()
          .asString()
          .contains("not shut down cleanly (pg_control: in production)");
      assertThat(one.ask("inspect", one.postgres.directory().inspect()))
          .isInstanceOfSatisfying(
              DataDirectory.Alien.class,
              alien ->
                  assertThat(alien.reason())
                      .contains("marked for adoption, but cannot be adopted"));
      former.start().stop();
      assertThat(look(one, true).obstacles()).isEmpty();
      Files.createFile(one.settings.dataDirectory().resolve("postmaster.pid"));
      assertThat(look(one, true).obstacles())
          .singleElement()
          .asString()
          .contains("possibly in another container");
    }
  }

  @Test
  void allObstaclesAreReportedAtOnce() throws Exception {
    try (TestMember one = TestMember.member("one", folder)) {
      assertThat(look(one, true).obstacles()).singleElement().asString().contains("is empty");
      Path space = folder.resolve("space");
      FormerServer.make(one, "include_if_exists '/etc/none.d'", "data_directory = '/x'");
      Path data = one.settings.dataDirectory();
      Files.createSymbolicLink(data.resolve("pg_tblspc/4711"), space);
      Files.createFile(data.resolve("recovery.signal"));
      Files.delete(one.settings.secrets().resolve("rewind"));
      assertThat(look(one, false).obstacles())
          .anyMatch(each -> each.contains("the tablespace at " + space + " is missing"))
          .anyMatch(each -> each.contains("point-in-time recovery"))
          .anyMatch(each -> each.contains("includes /etc/none.d"))
          .anyMatch(each -> each.contains("cannot read the password file"))
          .anyMatch(each -> each.contains("list one first"))
          .noneMatch(each -> each.contains("data_directory"));

      AdoptionRequest founder = new AdoptionRequest(one.me, one.settings, true);
      assertThat(founder.needsRecovery()).as("its recovery was interrupted").isTrue();
      assertThatThrownBy(founder::recover)
          .as("it may take hours, and would be in vain")
          .hasMessageContaining("the tablespace at " + space);
    }
  }

  /** The check uses the binaries and locales that would run the database. */
  @Test
  void missingSoftwareAndIneffectiveSettingsAreReportedAtOnce() throws Exception {
    try (TestMember one = TestMember.member("one", folder)) {
      FormerServer former =
          FormerServer.make(
                  one,
                  "include_if_exists = 'conf.d/no.conf'",
                  "external_pid_file = '/var/run/none/x.pid'")
              .start();
      former.run(
          "template1",
          "create database shop",
          "create tablespace far location '%s'"
              .formatted(Files.createDirectory(folder.resolve("space"))),
          "create database old template template0 tablespace far",
          "alter system set work_mem = '7MB'",
          "alter system set fsync = off",
          "alter system set primary_conninfo = 'password=secret'",
          "update pg_database set datcollate = 'xx_YY.utf8', datctype = 'xx_YY.utf8',"
              + " datlocprovider = 'c' where datname = 'shop'",
          "update pg_database set datcollversion = '1' where datname = 'old'");
      former.run("old", "update pg_extension set extname = 'postgis'");
      former.run("postgres", "update pg_extension set extname = 'repmgr'");
      former.stop();
      former.append(
          "postgresql.conf",
          "lc_messages = 'xx_YY.utf8'",
          "lc_time = 'xx_YY.utf8'",
          "shared_preload_libraries = 'repmgr, pg_prewarm, timescaledb'",
          "wal_level = everything",
          "nonsense = 1",
          "max_connections 5 = 1");
      AdoptionRequest.Assessment found = look(one, true);
      assertThat(found.obstacles())
          .satisfiesExactlyInAnyOrder(
              each ->
                  assertThat(each)
                      .contains(
                          "the locale xx_YY.utf8 (database shop, lc_time)",
                          "localedef -c -i xx_YY -f UTF-8 xx_YY.utf8"),
              each -> assertThat(each).contains("the extension postgis, used in old", "install"),
              each -> assertThat(each).contains("shared_preload_libraries names timescaledb"),
              each -> assertThat(each).contains("parameter \"wal_level\""),
              each -> assertThat(each).contains("parameter \"nonsense\""),
              each -> assertThat(each).contains("syntax error"));
      assertThat(found.remarks())
          .contains(
              "these ALTER SYSTEM settings are kept: work_mem = '7MB'",
              "Regent overrides a setting: fsync = 'on', not 'off'")
          .anyMatch(each -> each.contains("but was 1 in the databases old"))
          .anyMatch(each -> each.contains("the extension repmgr, used in postgres"))
          .anyMatch(each -> each.contains("shared_preload_libraries = 'pg_prewarm,timescaledb'"))
          .anyMatch(each -> each.contains("no effect") && each.contains("local all all trust"));
    }
  }

  @Test
  void aBaseBackupIsAdoptedOnlyAsAStandbyAndWithoutALockFile() throws Exception {
    try (TestMember one = TestMember.member("one", folder)) {
      FormerServer former = FormerServer.make(one).start();
      Path data = one.settings.dataDirectory();
      Path label = data.resolve("backup_label");
      former.kill();
      Files.delete(data.resolve("postmaster.pid"));
      Files.writeString(
          label,
          """
          START WAL LOCATION: 0/2000028 (file 000000010000000000000002)
          CHECKPOINT LOCATION: 0/2000060
          BACKUP FROM: primary
          """);
      assertThat(look(one, true).title()).contains("a base backup");
      assertThat(look(one, true).obstacles())
          .singleElement()
          .asString()
          .contains("needs the primary's data directory");
      assertThat(look(one, false).obstacles()).isEmpty();
      Files.createFile(data.resolve("postmaster.pid"));
      assertThat(look(one, false).obstacles())
          .singleElement()
          .asString()
          .contains("delete the file if it came from the backup");
      Files.writeString(label, Files.readString(label).replace("primary", "standby"));
      assertThat(look(one, false).obstacles())
          .singleElement()
          .asString()
          .contains("does not match pg_control (in production)");
    }
  }

  @Test
  void aDirectoryThatAlreadyBelongsToTheClusterIsNotAdopted() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      assertThat(look(one, true).obstacles())
          .singleElement()
          .asString()
          .contains("already belongs to this cluster");
      one.ask("look", one.postgres.directory().refuseForeignServer());
    }
  }
}
