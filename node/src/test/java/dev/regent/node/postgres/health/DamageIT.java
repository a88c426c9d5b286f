package dev.regent.node.postgres.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Health;
import dev.regent.core.values.Health.Extent;
import dev.regent.core.values.ProcessFailure;
import dev.regent.core.values.Retention;
import dev.regent.node.certificates.Credentials;
import dev.regent.node.certificates.SpareCredentials;
import dev.regent.node.database.directory.ControlFile;
import dev.regent.node.database.directory.LossMark;
import dev.regent.node.database.programs.LogLine;
import dev.regent.node.database.sql.Session;
import dev.regent.node.database.values.DataDirectory;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.postgres.TestMember;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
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

  @Test
  void aBlankFileOfAFailedIndexOrANewSequenceIsNoFault() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table twice as values (1), (1)");
      one.app("create sequence unwritten");
      assertThatThrownBy(
              () -> one.app("create unique index concurrently failed on twice (column1)"))
          .hasMessageContaining("could not create unique index");
      String sequence = one.appText("select pg_relation_filepath('unwritten')");
      String table = one.appText("select pg_relation_filepath('twice')");
      Path hidden = Files.move(file(one, table), folder.resolve("hidden"));
      for (String forged :
          List.of(
              "index \"failed\" contains unexpected zero page",
              "could not open file \"%s\"".formatted(sequence),
              "could not open file \"%s\"".formatted(table))) {
        assertThatThrownBy(() -> one.app("do $$ begin raise '%s'; end $$".formatted(forged)))
            .hasMessageContaining(forged);
      }

      assertThat(awaitFault(one).reason()).endsWith("of twice is missing");
      Files.move(hidden, file(one, table));
      awaitWell(one);
    }
  }

  @Test
  void aLostTableRemainsAFaultAfterRecoveryHasRecreatedItsFile() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table t as select generate_series(1, 1000) id");
      String table = one.appText("select pg_relation_filepath('t')");
      try (Session session = one.superuser()) {
        session.run("checkpoint");
      }
      one.app("insert into t values (0)");
      Files.delete(file(one, table));
      assertThatThrownBy(() -> one.app("table t")).hasMessageContaining(table);
      assertThat(awaitFault(one).reason()).endsWith("of t is missing");

      one.ask("kill", one.postgres.server().kill());
      one.ask("start", one.postgres.server().start());

      assertThat(file(one, table)).exists();
      assertThat(awaitFault(one).reason())
          .endsWith("of t has lost pages that recovery cannot restore");
      DamagedRelations ofNextNode = new DamagedRelations(one.settings.dataDirectory());
      ofNextNode.beginRound();
      try (Session session = one.sessions().open("app", TIMEOUT)) {
        assertThat(ofNextNode.check(session)).isPresent();
      }
    }
  }

  @Test
  void aCommitLogSegmentThatRecoveryReplacesWithZerosIsAFault() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table t as select 1");
      one.ask("kill", one.postgres.server().kill());
      Files.delete(file(one, "pg_xact/0000"));

      one.ask("start", one.postgres.server().start());

      assertThat(awaitFault(one).reason()).contains("pg_xact/0000 is missing or damaged");
    }
  }

  @Test
  void theLostFilesOfADroppedDatabaseAreForgotten() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      LossMark lost = new LossMark(one.settings.dataDirectory());
      lost.add("base/99999/99998");
      lost.add("base/1/99998");
      DamagedRelations relations = new DamagedRelations(one.settings.dataDirectory());
      relations.beginRound();

      try (Session session = one.sessions().open("app", TIMEOUT)) {
        assertThat(relations.check(session)).isEmpty();
      }

      assertThat(lost.files()).containsExactly("base/1/99998");
    }
  }

  @Test
  void aZeroedOrTruncatedIndexIsAFault() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table t (id int primary key); insert into t select generate_series(1, 3000)");
      try (Session session = one.superuser()) {
        session.run("checkpoint");
      }
      Path index = file(one, one.appText("select pg_relation_filepath('t_pkey')"));
      byte[] intact = Files.readAllBytes(index);
      DamagedRelations relations = new DamagedRelations(one.settings.dataDirectory());
      relations.note(new LogLine("", "ERROR", "index \"t_pkey\" contains unexpected zero page"));
      relations.beginRound();
      try (Session session = one.sessions().open("app", TIMEOUT)) {
        assertThat(relations.check(session)).isEmpty();
        for (int length = 8192; length < intact.length; length += 4096) {
          Files.write(index, Arrays.copyOf(intact, length));
          assertThat(relations.check(session).orElseThrow().reason()).endsWith("is truncated");
        }
        for (int block = 1; block < intact.length / 8192; block++) {
          byte[] zeroed = intact.clone();
          Arrays.fill(zeroed, block * 8192, (block + 1) * 8192, (byte) 0);
          Files.write(index, zeroed);
          DamagedRelations next = new DamagedRelations(one.settings.dataDirectory());
          Files.delete(file(one, "regent.lost"));
          String error = "index \"t_pkey\" contains unexpected zero page at block " + block;
          next.note(new LogLine("", "ERROR", error));
          next.beginRound();
          assertThat(next.check(session).orElseThrow().reason())
              .endsWith("zeros in block " + block);
        }
        Files.write(index, new byte[intact.length]);
        assertThat(relations.check(session).orElseThrow().reason()).endsWith("begins with zeros");
        Files.write(index, intact);
        assertThat(relations.check(session).orElseThrow().reason()).contains("has lost pages");
        session.run("reindex index public.t_pkey");
        relations.beginRound();
        assertThat(relations.check(session)).isEmpty();
        assertThat(new LossMark(one.settings.dataDirectory()).files()).isEmpty();
      }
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
        two.ask("clone", two.postgres.directory().cloneFrom(one.upstream(), Retention.NONE));
        assertThat(kept).doesNotExist();

        if (noticed) {
          new LossMark(one.settings.dataDirectory()).add(table);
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
  void aStandbyThatStopsAtADamagedWalRecordBlamesItsData() throws Exception {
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
          .await(POLL_INTERVAL, () -> failures.stream().anyMatch(ProcessFailure::ofData));
      assertThat(failures).anyMatch(it -> it.ofData() && it.sentence().contains("primary's disk"));
    }
  }
}
