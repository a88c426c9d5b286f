package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.upgrade.after.AfterUpgrade;
import dev.regent.node.addon.upgrade.after.RemainingWork;
import dev.regent.node.instance.Binaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.roles.AppliedPasswords;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests S15 on real servers of two major versions. */
@NeedsPostgres
@Area("upgrade")
class MajorUpgradeIT {
  private static final int OLD = 17;
  private static final int NEXT = 18;
  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir Path folder;

  @BeforeEach
  void hasBothVersions() throws Exception {
    assertThat(Binaries.of(OLD)).isNotEqualTo(Binaries.of(NEXT));
  }

  @Test
  void aKillDuringAnUpgradeLeavesTheOldCopyUsable() throws Exception {
    try (TestMember one = TestMember.ofVersion(OLD, "one", folder).asFirstPrimary()) {
      one.app("create table t as select 1 as n");
      Copy before = one.copy();
      one.ask("prepare", one.postgres.directory().prepareUpgrade(NEXT));
      one.ask("stop", one.postgres.server().stop());
      one.ask("upgrade", one.postgres.directory().upgrade(NEXT));

      one.postgres = one.reborn();

      assertThat(one.copy()).isEqualTo(before);
      one.ask("start", one.postgres.server().start());
      one.promote(new Epoch(2));
      assertThat(one.appText("select n from t")).isEqualTo("1");
      assertThat(one.postgres.server().running().version()).startsWith(OLD + ".");
    }
  }

  @Test
  @Area(Area.VERIFY)
  void anUpgradedPrimaryServesAndItsStandbyClonesItAndCanRollBack() throws Exception {
    try (TestMember one = TestMember.ofVersion(OLD, "one", folder).asFirstPrimary()) {
      one.app("create table t as select n, md5(n::text) as text from generate_series(1, 1000) n");
      try (TestMember two = TestMember.ofVersion(OLD, "two", folder).asStandbyOf(one)) {
        Copy former = two.copy();
        one.ask("prepare", one.postgres.directory().prepareUpgrade(NEXT));
        one.app("insert into t values (1001, 'written while it is prepared')");
        one.ask("stop", one.postgres.server().stop());
        one.ask("upgrade", one.postgres.directory().upgrade(NEXT));
        one.ask("use", one.postgres.directory().useUpgraded());
        one.ask("start", one.postgres.server().start());
        Secrets secrets = new Secrets(one.settings.secrets(), one.settings.dataDirectory());
        assertThat(new AppliedPasswords(secrets, one.sessions()).isFileUnchanged("app"))
            .as("the record of the applied passwords survives the upgrade")
            .isTrue();
        one.ask("list", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
        assertThat(one.promote(new Epoch(2)).timeline()).isEqualTo(3);

        assertThat(one.postgres.server().running().version()).startsWith(NEXT + ".");
        assertThat(one.appText("select count(*) from t")).isEqualTo("1001");
        one.app("insert into t values (1002, 'written since')");

        two.ask("kill", two.postgres.server().kill());
        two.asStandbyOf(one);
        assertThat(two.appText("select count(*) from t")).isEqualTo("1002");
        assertThat(two.copy()).isNotEqualTo(former);
        one.ask("keep", one.postgres.runMaintenance());
        new Await(Duration.ofMillis(50))
            .until(
                "extensions and statistics are up to date", SOON, () -> !Files.exists(mark(one)));

        two.ask("kill", two.postgres.server().kill());
        two.ask("go back", two.postgres.directory().useFormer());
        assertThat(two.copy()).isEqualTo(former);
        two.ask("start", two.postgres.server().start());
        two.promote(new Epoch(3));
        assertThat(two.appText("select count(*) from t")).isEqualTo("1001");
        assertThatThrownBy(() -> two.ask("go back", two.postgres.directory().useFormer()))
            .hasMessageContaining("still running");
      }
    }
  }

  @Test
  void anUpgradeKeepsLogicalSlotsAndUpdatesExtensionsAndStatistics() throws Exception {
    Map<String, String> logical = Map.of("wal_level", "logical", "autovacuum", "off");
    try (TestMember one = TestMember.ofVersion(OLD, "one", folder, logical).asFirstPrimary()) {
      try (Session session = one.superuser()) {
        session.run("set search_path = public");
        session.run("create extension citext");
        session.run("create table t with (autovacuum_enabled = off) as select 'a'::citext as name");
        session.run("select pg_create_logical_replication_slot('reader', 'test_decoding')");
      }
      one.app(
          "create table d (t text); create index words on d using gin (to_tsvector('simple', t))");

      one.ask("prepare", one.postgres.directory().prepareUpgrade(NEXT));
      one.ask("stop", one.postgres.server().stop());
      one.ask("upgrade", one.postgres.directory().upgrade(NEXT));
      one.ask("use", one.postgres.directory().useUpgraded());
      one.ask("start", one.postgres.server().start());
      one.ask("list", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
      one.promote(new Epoch(2));
      one.postgres.server().admitInside(true);
      one.ask("keep", one.postgres.runMaintenance());
      new Await(Duration.ofMillis(50)).until(SOON, () -> !Files.exists(mark(one)));

      try (Session session = one.superuser()) {
        assertThat(session.text("select extversion from pg_extension where extname = 'citext'"))
            .as("PostgreSQL 17 has 1.6")
            .isEqualTo("1.8");
        assertThat(session.text("select count(*) from pg_stats where tablename = 't'"))
            .isEqualTo("1");
        session.run("insert into public.t values ('written since')");
        assertThat(
                session.text(
                    "select string_agg(data, ' ') from pg_logical_slot_get_changes('reader', null, null)"))
            .contains("INSERT: name[public.citext]:'written since'");
      }
      RemainingWork remaining = new RemainingWork(one.postgres.context());
      assertThat(remaining.recheck()).singleElement().asString().contains("app.public.words");
      one.pasteIntoPsql(remaining.recheck().getFirst().remedy());
      assertThat(remaining.recheck()).isEmpty();
    }
  }

  @Test
  void anUpgradeKeepsTablespacesAndWalOnTheirDisks() throws Exception {
    Path space = Files.createDirectory(folder.resolve("space"));
    Path disk = Files.createDirectory(folder.resolve("disk"));
    try (TestMember one = TestMember.ofVersion(OLD, "one", folder).asFirstPrimary()) {
      Path data = one.settings.dataDirectory();
      one.ask("stop", one.postgres.server().stop());
      Files.delete(disk);
      Files.move(data.resolve("pg_wal"), disk);
      Files.createSymbolicLink(data.resolve("pg_wal"), disk);
      Files.createSymbolicLink(data, Files.move(data, folder.resolve("linked")));
      one.postgres = one.reborn();
      one.ask("start", one.postgres.server().start());
      one.promote(new Epoch(2));
      try (Session session = one.superuser()) {
        session.run("create tablespace far location '%s'".formatted(space));
        session.run("grant create on tablespace far to app");
      }
      one.app("create table t tablespace far as select 7 as n");

      one.ask("prepare", one.postgres.directory().prepareUpgrade(NEXT));
      one.ask("stop", one.postgres.server().stop());
      one.ask("upgrade", one.postgres.directory().upgrade(NEXT));
      one.ask("use", one.postgres.directory().useUpgraded());
      one.ask("start", one.postgres.server().start());
      one.promote(new Epoch(3));
      one.ask("keep, which deletes the old copy", one.postgres.runMaintenance());

      assertThat(one.appText("select n from t")).isEqualTo("7");
      new Await(Duration.ofMillis(50)).until(SOON, () -> files(disk).size() == 1);
      assertThat(Files.readSymbolicLink(data)).isEqualTo(folder.resolve("linked"));
      assertThat(files(disk)).as("the old WAL is gone").containsExactly(wal(data));
      assertThat(files(space)).singleElement().asString().contains("PG_" + NEXT);
    }
  }

  private static Path wal(Path data) throws IOException {
    return Files.readSymbolicLink(data.resolve("pg_wal"));
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }

  private static Path mark(TestMember member) {
    return member.settings.dataDirectory().resolve(AfterUpgrade.MARK);
  }
}
