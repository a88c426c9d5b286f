package dev.regent.node.instance.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Health;
import dev.regent.core.values.Health.Extent;
import dev.regent.core.values.ProcessFailure;
import dev.regent.core.values.Retention;
import dev.regent.node.certificates.Credentials;
import dev.regent.node.certificates.SpareCredentials;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.LossMark;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.KnownVersions;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Suspect;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The probe finds damage that only new sessions meet, and the node repairs modes and its own files.
 */
@NeedsPostgres
@Area("postgres")
class DamageIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  @TempDir Path folder;

  private static Health probe(TestMember member) {
    return member.postgres.diagnostics().probe().toCompletableFuture().join();
  }

  private static Health.Faulty awaitFault(TestMember member) throws Exception {
    return Deadline.after(TIMEOUT)
        .poll(
            POLL_INTERVAL,
            () ->
                Optional.of(probe(member))
                    .filter(Health.Faulty.class::isInstance)
                    .map(Health.Faulty.class::cast))
        .orElseThrow();
  }

  private static void awaitWell(TestMember member) throws Exception {
    assertThat(
            Deadline.after(TIMEOUT)
                .await(POLL_INTERVAL, () -> probe(member) instanceof Health.Well))
        .isTrue();
  }

  private static Path file(TestMember member, String name) {
    return member.settings.dataDirectory().resolve(name);
  }

  private static void restart(TestMember member) {
    member.ask("stop", member.postgres.server().stop());
    member.ask("start", member.postgres.server().start());
  }

  @Test
  void anEmptyRelationMapIsAFaultOfItsDatabaseOrOfTheServer() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      awaitWell(one);
      String app = one.superuserText("select oid from pg_database where datname = 'app'");
      for (String place : List.of("base/" + app, "global")) {
        Path map = file(one, place + "/pg_filenode.map");
        byte[] intact = Files.readAllBytes(map);
        Files.write(map, new byte[0]);
        assertThatThrownBy(one::app).isInstanceOf(SQLException.class);

        Health.Faulty fault = awaitFault(one);
        assertThat(fault.reason()).contains(place + "/pg_filenode.map");
        assertThat(fault.extent())
            .isEqualTo(place.equals("global") ? Extent.SERVER : Extent.DATABASE);
        Files.write(map, intact);
        awaitWell(one);
      }
    }
  }

  @Test
  void aDamagedTableIsAFaultButAForgedErrorIsNot() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table intact as select 1");
      one.createDamagedTable(100, 8192 + 4000);
      String intact = one.appText("select pg_relation_filepath('intact')");
      restart(one);
      one.promote(new Epoch(2));
      for (String forged :
          List.of(
              "could not open file \"%s\"",
              "invalid page in block 0 of relation %s", "could not read block 9 in file \"%s\"")) {
        assertThatThrownBy(
                () -> one.app("do $$ begin raise '%s'; end $$".formatted(forged.formatted(intact))))
            .hasMessageContaining(intact);
      }
      assertThatThrownBy(() -> one.app("select count(*) from damaged"))
          .hasMessageContaining("invalid page");

      assertThat(awaitFault(one).reason()).endsWith("of damaged has an invalid page in block 1");
    }
  }

  private static void raise(TestMember member, String message) {
    assertThatThrownBy(() -> member.app("do $$ begin raise '%s'; end $$".formatted(message)))
        .hasMessageContaining(message);
  }

  /** Asks like another member, until the answer is known. */
  private static boolean isIntact(TestMember member, Suspect suspect) throws Exception {
    return Deadline.after(TIMEOUT)
        .poll(POLL_INTERVAL, () -> member.postgres.diagnostics().examine(suspect))
        .orElseThrow()
        .intact();
  }

  private static Suspect relation(TestMember member, String name) throws SQLException {
    return Suspect.ofFile(member.appText("select pg_relation_filepath('%s')".formatted(name)), 0);
  }

  /** Examines a relation as often as a verdict needs, with a checkpoint in between. */
  private static DamagedRelations.Verdict verdict(TestMember member, Suspect suspect)
      throws Exception {
    DamagedRelations relations =
        new DamagedRelations(member.settings.dataDirectory(), member.sessions(), Optional::empty);
    try (Session session = member.sessions().open("app", TIMEOUT)) {
      DamagedRelations.Verdict first = relations.examine(suspect, false, session);
      assertThat(first).isNotInstanceOf(DamagedRelations.Damaged.class);
      return first instanceof DamagedRelations.Undecided
          ? relations.examine(suspect, false, session)
          : first;
    }
  }

  private static String reason(DamagedRelations.Verdict verdict) {
    return ((DamagedRelations.Damaged) verdict).fault().reason();
  }

  @Test
  void s20TheZerosOfANewDatabaseOrSequenceAreNoDamage() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      one.checkpoint();
      try (Session session = one.superuser()) {
        session.run("create database other");
      }
      one.app("create sequence unwritten");
      String other = one.superuserText("select oid from pg_database where datname = 'other'");
      Suspect index = Suspect.ofFile("base/%s/2662".formatted(other), 0);
      Suspect sequence = relation(one, "unwritten");
      assertThat(Files.readAllBytes(file(one, index.file()))).startsWith(new byte[8192]);

      assertThat(isIntact(two, index)).isTrue();
      assertThat(isIntact(two, sequence)).isTrue();
      assertThat(isIntact(one, index)).isTrue();
      one.app("create sequence later");
      assertThat(verdict(one, relation(one, "later"))).isInstanceOf(DamagedRelations.Intact.class);
    }
  }

  @Test
  void s20ALogLineCannotBlameTheDataOfARunningStandby() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two =
            TestMember.member("two", folder, Map.of("log_line_prefix", "%m ")).asStandbyOf(one)) {
      List<ProcessFailure> failures = new CopyOnWriteArrayList<>();
      two.postgres.replication().onComplaint(failures::add);
      for (String text :
          List.of("requested WAL segment 7 has already been removed", "the last line")) {
        assertThatThrownBy(
                () ->
                    two.app(
                        "set exit_on_error = on; do $$ begin raise '%s'; end $$".formatted(text)))
            .hasMessageContaining(text);
      }
      Deadline.after(TIMEOUT)
          .await(
              POLL_INTERVAL,
              () -> failures.stream().anyMatch(it -> it.sentence().contains("last line")));
      assertThat(failures).isNotEmpty().noneMatch(ProcessFailure::ofData);
    }
  }

  @Test
  void aDamagedControlFileIsAFaultOfARunningStandby() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      Files.write(file(two, ControlFile.PATH), new byte[8192]);
      assertThat(awaitFault(two).reason()).contains("pg_control");
    }
  }

  @Test
  void aMissingTableOfARunningPrimaryIsAFaultUntilItsFileIsBack() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table twice as values (1), (1)");
      assertThatThrownBy(
              () -> one.app("create unique index concurrently failed on twice (column1)"))
          .hasMessageContaining("could not create unique index");
      String table = relation(one, "twice").file();
      Path hidden = Files.move(file(one, table), folder.resolve("hidden"));
      raise(one, "index \"failed\" contains unexpected zero page");
      raise(one, "could not open file \"%s\"".formatted(table));
      Health.Faulty fault = awaitFault(one);
      assertThat(fault.reason()).endsWith("of twice is missing");
      assertThat(fault.extent()).isEqualTo(Extent.FILE);
      Files.move(hidden, file(one, table));
      awaitWell(one);
      assertThat(file(one, LossMark.NAME)).doesNotExist();
    }
  }

  @Test
  void aFileThatCannotBeReadIsAFault() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table t with (autovacuum_enabled = off) as select 1");
      one.checkpoint();
      Path table = file(one, relation(one, "t").file());
      Files.delete(table);
      Files.createDirectory(table);
      assertThatThrownBy(() -> one.app("table t")).hasMessageContaining("Is a directory");
      assertThat(awaitFault(one).reason()).contains("of t cannot be read", "Is a directory");
    }
  }

  @Test
  void theErrorOfVersion18ForSeveralPagesLeadsToTheFault() throws Exception {
    try (TestMember one = TestMember.ofVersion(18, "one", folder).asFirstPrimary()) {
      one.app(
          "create table t with (autovacuum_enabled = off) as select generate_series(1, 100000)");
      Path table = file(one, relation(one, "t").file());
      one.ask("stop", one.postgres.server().stop());
      byte[] pages = Files.readAllBytes(table);
      Arrays.fill(pages, 200 * 8192, 232 * 8192, (byte) 7);
      Files.write(table, pages);
      one.ask("start", one.postgres.server().start());
      assertThatThrownBy(() -> one.app("select count(*) from t"))
          .hasMessageContaining("invalid pages among");
      one.promote(new Epoch(2));
      assertThat(awaitFault(one).reason()).endsWith("of t has an invalid page in block 200");
    }
  }

  @Test
  void s20AMemberExaminesTheWholeFileThatAnotherMemberNames() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      one.createDamagedTable(10_000, 200 * 8192 + 4000);
      Suspect table = relation(one, "damaged");
      assertThat(isIntact(two, table)).isTrue();
      assertThat(isIntact(two, Suspect.SERVER)).isTrue();
      assertThat(isIntact(one, table)).isFalse();
      assertThat(awaitFault(one).suspect()).isEqualTo(Suspect.ofFile(table.file(), 200));
    }
  }

  @Test
  void s16ACloneOfDamagedPagesKeepsTheOldDirectoryAndNamesTheSource() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      one.createDamagedTable(100, 8192 + 4000);
      Suspect table = relation(one, "damaged");
      assertThat(isIntact(two, table)).isTrue();
      two.ask("stop", two.postgres.server().stop());
      byte[] intact = Files.readAllBytes(file(two, table.file()));

      two.asStandbyOf(one);

      Path kept = folder.resolve("two/data.kept/diverged-1");
      assertThat(kept.resolve("data").resolve(table.file())).hasBinaryContent(intact);
      assertThat(kept.resolve("README")).content().contains("is damaged on one, whose disk");
      assertThat(isIntact(two, Suspect.ofFile(table.file(), 1))).isFalse();
    }
  }

  /** The first damage hits only the page's LSN, and the second its whole content. */
  @ParameterizedTest
  @ValueSource(ints = {4, 8192})
  void s16ACloneKeepsTheOldDirectoryIfTheBackupOverlooksADamagedPage(int length) throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table t with (autovacuum_enabled = off) as select generate_series(1, 1000)");
      String table = relation(one, "t").file();
      try (TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
        two.ask("stop", two.postgres.server().stop());
        byte[] intact = Files.readAllBytes(file(two, table));
        byte[] damaged = intact.clone();
        Arrays.fill(damaged, 8192, 8192 + length, (byte) 0x77);
        Files.write(file(one, table), damaged);

        two.asStandbyOf(one).ask("stop", two.postgres.server().stop());
        Path kept = folder.resolve("two/data.kept/diverged-1");
        assertThat(kept.resolve("data").resolve(table)).hasBinaryContent(intact);
        assertThat(kept.resolve("README")).content().contains(table + " is damaged on one");

        two.asStandbyOf(one);
        assertThat(kept.resolveSibling("diverged-2"))
            .as("a copy of the same damage")
            .doesNotExist();
      }
    }
  }

  @Test
  void s16ACloneKeepsTheOldDirectoryIfATableWasShortenedExceptByAVacuum() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      for (String name : List.of("queue", "fresh", "frozen")) {
        one.app(
            "create table %s with (autovacuum_enabled = off) as select generate_series(1, 3000) id"
                .formatted(name));
      }
      one.app("vacuum freeze frozen, queue");
      one.app("delete from queue where id > 1500");
      try (TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
        Path kept = folder.resolve("two/data.kept");
        Path queue = file(one, relation(one, "queue").file());
        long size = Files.size(queue);
        two.ask("stop", two.postgres.server().stop());
        one.app("vacuum queue");
        assertThat(Files.size(queue)).isLessThan(size);
        two.asStandbyOf(one).ask("stop", two.postgres.server().stop());
        assertThat(kept.resolve("diverged-1")).doesNotExist();

        for (String name : List.of("fresh", "frozen")) {
          Durable.deleteTree(kept);
          String table = relation(one, name).file();
          byte[] intact = Files.readAllBytes(file(two, table));
          Files.write(file(one, table), Arrays.copyOf(intact, 5 * 8192));
          two.asStandbyOf(one).ask("stop", two.postgres.server().stop());
          assertThat(kept.resolve("diverged-1/data").resolve(table)).hasBinaryContent(intact);
        }
      }
    }
  }

  @Test
  void s20ATruncatedOrZeroedTableIsNoIntactCopy() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.sessions().open("app", TIMEOUT)) {
      one.app("create table t with (autovacuum_enabled = off) as select generate_series(1, 1000)");
      one.checkpoint();
      Suspect page = Suspect.ofFile(relation(one, "t").file(), 2);
      DamagedRelations relations =
          new DamagedRelations(one.settings.dataDirectory(), one.sessions(), Optional::empty);
      assertThat(relations.examine(page, true, session)).isEqualTo(new DamagedRelations.Intact());

      for (int pages : List.of(0, 5)) {
        Files.write(file(one, page.file()), new byte[pages * 8192]);
        assertThat(relations.examine(page, true, session))
            .isEqualTo(new DamagedRelations.Undecided());
      }
    }
  }

  @Test
  void s20ALostTableIsKnownAsSoonAsRecoveryHasRecreatedItsFile() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table t as select generate_series(1, 1000) id");
      String table = relation(one, "t").file();
      one.checkpoint();
      one.app("insert into t values (0)");
      Files.delete(file(one, table));
      assertThatThrownBy(() -> one.app("table t")).hasMessageContaining(table);
      assertThat(awaitFault(one).reason()).endsWith("of t is missing");

      one.ask("kill", one.postgres.server().kill());
      one.postgres = one.reborn();
      one.ask("start", one.postgres.server().start());

      assertThat(file(one, table)).exists();
      assertThat(one.postgres.diagnostics().loss().orElseThrow().extent()).isEqualTo(Extent.ROWS);
      assertThat(isIntact(one, Suspect.ofFile(table, 0))).isFalse();
      one.promote(new Epoch(2));
      one.app("drop table t");
      awaitWell(one);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {15, 18, KnownVersions.NEWEST})
  void s20ALostCommitLogIsKnownAtTheStartUntilTheLossIsAccepted(int version) throws Exception {
    try (TestMember one = TestMember.ofVersion(version, "one", folder).asFirstPrimary()) {
      try (Session session = one.superuser()) {
        session.run("begin; select pg_current_xact_id()");
        one.checkpoint();
        var checkpoint = ControlFile.Transactions.of(one.settings.dataDirectory());
        assertThat(
                "%d 0:%d %d"
                    .formatted(checkpoint.oldestActive(), checkpoint.next(), checkpoint.pageSize()))
            .isEqualTo(
                session.text(
                    "select concat_ws(' ', oldest_active_xid, next_xid, 8192) from pg_control_checkpoint()"));
      }
      one.app("create table t as select 1");
      one.ask("kill", one.postgres.server().kill());
      Files.delete(file(one, "pg_xact/0000"));

      one.ask("start", one.postgres.server().start());

      assertThat(one.postgres.diagnostics().loss().orElseThrow().reason())
          .contains("pg_xact/0000 was lost");
      one.promote(new Epoch(2));
      assertThat(awaitFault(one).extent()).isEqualTo(Extent.ROWS);
      one.ask("accept", one.postgres.server().acceptLoss());
      assertThat(one.postgres.diagnostics().loss()).isEmpty();
    }
  }

  @Test
  void s20ARunningPrimaryNoticesTheLossOfItsCommitLog() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.checkpoint();
      awaitWell(one);
      Files.delete(file(one, "pg_xact/0000"));
      assertThat(awaitFault(one).extent()).isEqualTo(Extent.ROWS);
    }
  }

  @Test
  void theMarksOfVersion050CountOnlyIfTheFilesConfirmThem() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table t (id int primary key); insert into t select generate_series(1, 3000)");
      Suspect table = relation(one, "t");
      LossMark old = LossMark.unverifiedIn(one.settings.dataDirectory());
      for (String each :
          List.of(
              "pg_xact/0000",
              "pg_xact/0007",
              "base/99999/99998",
              table.file(),
              relation(one, "t_pkey").file())) {
        old.add(each);
      }
      restart(one);
      assertThat(
              Deadline.after(TIMEOUT)
                  .await(
                      POLL_INTERVAL,
                      () -> {
                        assertThat(probe(one)).isNotInstanceOf(Health.Faulty.class);
                        return old.files().isEmpty();
                      }))
          .isTrue();

      one.promote(new Epoch(2));
      one.checkpoint();
      byte[] pages = Files.readAllBytes(file(one, table.file()));
      Arrays.fill(pages, 8192, 2 * 8192, (byte) 0);
      Files.write(file(one, table.file()), pages);
      old.add(table.file());
      assertThat(reason(verdict(one, table))).endsWith("has zeros in block 1");

      one.ask("stop", one.postgres.server().stop());
      Files.write(file(one, "pg_xact/0000"), new byte[8192]);
      old.add("pg_xact/0000");
      new CommitLog(one.settings.dataDirectory()).checkBeforeStart();
      assertThat(LossMark.in(one.settings.dataDirectory()).files())
          .containsExactly(table.file(), "pg_xact/0000");
    }
  }

  @Test
  void aZeroedOrTruncatedIndexIsAFault() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table t (id int primary key); insert into t select generate_series(1, 3000)");
      one.checkpoint();
      Suspect suspect = relation(one, "t_pkey");
      Path index = file(one, suspect.file());
      byte[] intact = Files.readAllBytes(index);
      assertThat(verdict(one, suspect)).isInstanceOf(DamagedRelations.Intact.class);
      for (int length = 8192; length < intact.length; length += 4096) {
        Files.write(index, Arrays.copyOf(intact, length));
        assertThat(reason(verdict(one, suspect))).contains("ends before block");
      }
      for (int block = 0; block < intact.length / 8192; block++) {
        byte[] zeroed = intact.clone();
        Arrays.fill(zeroed, block * 8192, (block + 1) * 8192, (byte) 0);
        Files.write(index, zeroed);
        assertThat(reason(verdict(one, Suspect.ofFile(suspect.file(), block))))
            .endsWith("zeros in block " + block);
      }
      one.app("reindex index t_pkey");
      assertThat(verdict(one, suspect)).isInstanceOf(DamagedRelations.Absent.class);
    }
  }

  @Test
  void modesAreRestoredBeforeAStartAndWhenPostgresCannotOpenAFile() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table t as select 1");
      Path table = file(one, one.appText("select pg_relation_filepath('t')"));
      one.ask("stop", one.postgres.server().stop());
      Files.setPosixFilePermissions(file(one, ""), PosixFilePermissions.fromString("rwxrwx---"));
      Files.setPosixFilePermissions(file(one, ControlFile.PATH), Set.of());
      Files.setPosixFilePermissions(table, Set.of());
      Path sockets = file(one, "").resolveSibling("data.socket");
      Files.createFile(sockets.resolve("left by a crash"));
      Files.setPosixFilePermissions(sockets, PosixFilePermissions.fromString("r-x------"));
      Files.write(file(one, "postmaster.pid"), new byte[90]);
      Files.write(file(one, "postgresql.auto.conf"), new byte[90]);
      one.ask("start", one.postgres.server().start());

      assertThatThrownBy(() -> one.appText("table t")).hasMessageContaining("Permission denied");
      assertThat(Deadline.after(TIMEOUT).await(POLL_INTERVAL, () -> Files.isWritable(table)))
          .isTrue();
      assertThat(one.appText("table t")).isEqualTo("1");
    }
  }

  @Test
  void s7ALostRuntimeFileDoesNotClearTheSynchronousStandbys() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      InSyncSet set = new InSyncSet(List.of(new Copy(new MemberId("two"), "0123456789abcdef")), 1);
      one.ask("set", one.postgres.replication().setSyncStandbys(set));
      Files.write(file(one, "regent.runtime.conf"), new byte[0]);
      Files.delete(file(one, "regent.conf"));

      one.ask("block", one.postgres.server().admit(false));

      assertThat(one.superuserText("show synchronous_standby_names")).contains("0123456789abcdef");
    }
  }

  @Test
  void aDirectoryWithADamagedIdentityIsNeitherForeignNorRestartable() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      assertThat(one.ask("test", one.postgres.settings().startObstacle())).isEmpty();
      for (String name :
          List.of(ControlFile.PATH, "PG_VERSION", "regent.copy", "regent.promoting")) {
        byte[] intact = Files.readAllBytes(file(one, name));
        Files.write(file(one, name), new byte[intact.length]);

        assertThat(one.ask("test", one.postgres.settings().startObstacle()).orElseThrow())
            .contains(name);
        assertThat(one.ask("inspect", one.postgres.directory().inspect()))
            .isInstanceOf(DataDirectory.Damaged.class);
        Files.write(file(one, name), intact);
      }
    }
  }

  @Test
  void aReloadThatKeptTheOldTlsSettingsIsAProblemAndNoFallback() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      String fallback = Files.readString(file(one, "regent.started"));
      Files.writeString(one.settings.tls().folder().resolve(Credentials.KEY), "");
      PostgresSettings.Clients clients =
          new PostgresSettings.Clients(List.of("10.0.0.0/8"), List.of());

      one.ask(
          "configure",
          one.postgres
              .settings()
              .configure(PostgresSettingsBuilder.from(one.settings).clients(clients).build()));

      assertThat(one.postgres.diagnostics().settingsProblem().orElseThrow().problem())
          .contains(Credentials.KEY);
      assertThat(file(one, "regent.started")).hasContent(fallback);
      assertThat(one.ask("test", one.postgres.settings().startObstacle()).orElseThrow())
          .contains(Credentials.KEY);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void s16TheOnlyCopyOfAFileIsSetAsideOnceThereIsDiskSpace(boolean noticed) throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table t as select generate_series(1, 5000)");
      one.app("create table dropped as table t");
      one.app("vacuum t, dropped");
      String table = one.appText("select pg_relation_filepath('t')");
      try (TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
        Path kept = folder.resolve("two/data.kept");
        two.ask("kill", two.postgres.server().kill());
        one.app("drop table dropped");
        one.superuserText("select pg_backup_start('a checkpoint', true)");
        two.asStandbyOf(one).ask("stop", two.postgres.server().stop());

        assertThat(kept).doesNotExist();

        if (noticed) {
          LossMark.in(one.settings.dataDirectory()).add(table);
        } else {
          Files.delete(file(one, table));
        }
        assertThatThrownBy(
                () ->
                    two.ask(
                        "rewind",
                        two.postgres.directory().rewindTo(one.upstream(), Retention.NONE)))
            .hasMessageContaining("one has lost the file " + table);
        Path huge = file(one, table).resolveSibling("999999");
        try (RandomAccessFile sparse = new RandomAccessFile(huge.toFile(), "rw")) {
          sparse.setLength(2 * Files.getFileStore(folder).getTotalSpace());
        }
        assertThatThrownBy(
                () ->
                    two.ask(
                        "clone",
                        two.postgres.directory().cloneFrom(one.upstream(), Retention.NONE)))
            .hasMessageContaining("Free some space");
        assertThat(file(two, table)).isNotEmptyFile();

        Files.delete(huge);
        two.ask("clone", two.postgres.directory().cloneFrom(one.upstream(), Retention.NONE));
        assertThat(kept.resolve("diverged-1/data").resolve(table)).isNotEmptyFile();
      }
    }
  }

  @Test
  void aServerStartsAndStreamsWithTheSpareCertificates() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      SpareCredentials.refresh(two.settings.tls());
      Durable.deleteTree(two.settings.tls().folder());
      restart(two);

      two.ask("follow", two.postgres.replication().follow(one.upstream()));
      String streams = "select count(*) from pg_stat_wal_receiver where status = 'streaming'";
      assertThat(
              Deadline.after(TIMEOUT)
                  .await(POLL_INTERVAL, () -> two.superuserText(streams).equals("1")))
          .isTrue();
    }
  }

  @Test
  void s16ACloneOfAnUnexpectedDatabaseSystemReplacesNothing() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      two.ask("stop", two.postgres.server().stop());
      DataDirectory before = two.ask("inspect", two.postgres.directory().inspect());
      Retention ofRestored =
          new Retention(Retention.Scope.WAL, List.of(), Optional.empty(), Optional.of("1"));

      assertThatThrownBy(
              () ->
                  two.ask("clone", two.postgres.directory().cloneFrom(one.upstream(), ofRestored)))
          .hasMessageContaining("one has switched to another database");
      assertThat(two.ask("inspect", two.postgres.directory().inspect())).isEqualTo(before);
    }
  }

  @Test
  void s20ACloneThatCannotRecoverReplacesNothing() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      two.ask("stop", two.postgres.server().stop());
      DataDirectory before = two.ask("inspect", two.postgres.directory().inspect());
      // The running server does not need this directory, but a server that starts does.
      Path hidden = Files.move(file(one, "pg_notify"), folder.resolve("hidden"));
      Retention damaged = new Retention(Retention.Scope.DAMAGED, List.of(), Optional.empty());

      assertThatThrownBy(
              () -> two.ask("clone", two.postgres.directory().cloneFrom(one.upstream(), damaged)))
          .hasMessageContainingAll("the clone of one cannot start", "pg_notify");
      assertThat(two.ask("inspect", two.postgres.directory().inspect())).isEqualTo(before);

      Files.move(hidden, file(one, "pg_notify"));
      two.ask("clone", two.postgres.directory().cloneFrom(one.upstream(), damaged));
      two.ask("start", two.postgres.server().start());
      assertThat(folder.resolve("two/data.kept/damaged-1/data/base")).isNotEmptyDirectory();
    }
  }

  @Test
  void aDirectoryWithoutItsTopLevelFilesIsDamagedAndIsSetAside() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      two.ask("stop", two.postgres.server().stop());
      for (Path each : Folders.list(two.settings.dataDirectory())) {
        if (Files.isRegularFile(each)) {
          Files.delete(each);
        }
      }
      assertThat(two.ask("inspect", two.postgres.directory().inspect()))
          .isInstanceOfSatisfying(
              DataDirectory.Damaged.class, it -> assertThat(it.systemId()).isPresent());

      Retention damaged = new Retention(Retention.Scope.DAMAGED, List.of(), Optional.empty());
      two.ask("clone", two.postgres.directory().cloneFrom(one.upstream(), damaged));
      Path remnant = folder.resolve("two/data.kept/damaged-1/data");
      assertThat(remnant.resolve("base")).isNotEmptyDirectory();

      Files.write(remnant.resolve(ControlFile.PATH), new byte[0]);
      Durable.deleteTree(two.settings.dataDirectory());
      Files.move(remnant, two.settings.dataDirectory());
      assertThat(two.ask("inspect", two.postgres.directory().inspect()))
          .as("S13: its owner is unknown")
          .isInstanceOf(DataDirectory.Alien.class);
    }
  }

  @Test
  void aStandbyThatStopsAtADamagedWalRecordReportsIt() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      two.ask("stop", two.postgres.server().stop());
      one.superuserText("select pg_switch_wal()");
      one.app("create table t as select repeat('x', 200) from generate_series(1, 2000)");
      String segment = one.superuserText("select pg_walfile_name(pg_current_wal_lsn())");
      try (RandomAccessFile wal =
          new RandomAccessFile(file(one, "pg_wal/" + segment).toFile(), "rw")) {
        wal.seek(300_000);
        wal.write(new byte[64]);
      }
      List<ProcessFailure> failures = new CopyOnWriteArrayList<>();
      two.postgres.replication().onComplaint(failures::add);

      two.ask("start", two.postgres.server().start());
      two.ask("follow", two.postgres.replication().follow(one.upstream()));

      Deadline.after(TIMEOUT)
          .await(
              POLL_INTERVAL,
              () -> failures.stream().anyMatch(it -> it.sentence().contains("primary's disk")));
      assertThat(failures)
          .anyMatch(it -> it.sentence().contains("primary's disk"))
          .noneMatch(ProcessFailure::ofData);
    }
  }
}
