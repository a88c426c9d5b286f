package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.core.values.Retention;
import dev.regent.node.disk.Mark;
import dev.regent.node.instance.OddBinaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.instance.directory.DataMove;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.LossMark;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Position;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rewinds an old primary that kept writing after another member was promoted. */
@NeedsPostgres
@Area("postgres")
class RewindIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final String SUMS = "select count(*) || ' ' || coalesce(sum(n), 0) from t";

  @TempDir Path folder;

  /** Member two was promoted in epoch 2. Member one has diverged rows and is in recovery again. */
  private static void diverge(TestMember one, TestMember two) throws Exception {
    diverge(one, two, () -> {});
  }

  private static void diverge(TestMember one, TestMember two, Calls.Action alone) throws Exception {
    one.app("create table t (n bigint primary key, filler text)");
    one.app("insert into t select n, repeat('x', 100) from generate_series(1, 20000) n");
    String there = "select to_regclass('t') is not null"; // Asking for its rows would fail.
    new Await(POLL_INTERVAL).until(TIMEOUT, () -> two.appText(there).equals("t"));
    new Await(POLL_INTERVAL).until(TIMEOUT, () -> two.appText(SUMS).equals(one.appText(SUMS)));
    two.ask("detach", two.postgres.replication().detach());
    one.app("insert into t select -n, repeat('y', 100) from generate_series(1, 5000) n");
    one.app("delete from t where n between 1 and 100");
    alone.run();
    one.ask("kill", one.postgres.server().kill());
    two.promote(new Epoch(2));
    two.app("insert into t select n, repeat('z', 100) from generate_series(20001, 30000) n");
    one.ask("start", one.postgres.server().start());
    one.ask("kill", one.postgres.server().kill());
  }

  private static void nextSegments(TestMember member) throws Exception {
    try (Session session = member.superuser()) {
      for (int segment = 0; segment < 5; segment++) {
        session.run("create table public.segment as select 1 n");
        session.run("drop table public.segment");
        session.run("select pg_switch_wal()");
      }
    }
  }

  private static void assertSame(TestMember one, TestMember two) throws Exception {
    one.ask("start", one.postgres.server().start());
    one.ask("follow", one.postgres.replication().follow(two.upstream()));
    two.awaitStreaming(one);
    two.app("insert into t values (1000000, 'last')");
    String expected = two.appText(SUMS);
    assertThat(expected).startsWith("30001 ");
    new Await(POLL_INTERVAL)
        .until(
            "%s, as %s has".formatted(expected, two.me),
            TIMEOUT,
            () -> one.appText(SUMS).equals(expected));
  }

  @Test
  void aDivergedPrimaryEqualsTheNewPrimaryAfterARewind() throws Exception {
    try (TestMember one = rewindable("one");
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      diverge(one, two);
      Copy before = one.copy();
      one.rewindTo(two);
      assertThat(one.copy()).isNotEqualTo(before).isNotEqualTo(two.copy());
      Path data = one.settings.dataDirectory();
      assertThat(data.resolve("standby.signal")).exists();
      assertThat(data.resolve("regent.promoting")).doesNotExist();
      assertThat(Files.readString(data.resolve("regent.conf"))).contains("'one'");
      assertThat(data.resolveSibling("data.regent/rewind")).doesNotExist();
      assertSame(one, two);
      Position end = one.ask("stop", one.postgres.server().stop()).orElseThrow();
      assertThat(end.timeline()).isEqualTo(3);
    }
  }

  /** pg_rewind removes the files that its source lacks, so the copy has the same loss. */
  @Test
  void aRewoundCopyInheritsTheListOfLostFiles() throws Exception {
    try (TestMember one = rewindable("one");
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      diverge(one, two);
      // A copy that has the lost file would be set aside instead of rewound.
      String table = two.appText("select pg_relation_filepath('t')") + "0";
      LossMark.in(two.settings.dataDirectory()).add(table);

      one.rewindTo(two);

      assertThat(LossMark.in(one.settings.dataDirectory()).files()).containsExactly(table);
    }
  }

  /** The data directory is a link, and the WAL is at the root of another disk. */
  @Test
  void linkedDataAndWalStayOnTheirDisksThroughARewindAndAClone() throws Exception {
    try (TestMember one = rewindable("one");
        TestMember two = TestMember.member("two", folder)) {
      Path data = one.settings.dataDirectory();
      Path disk = Files.createDirectory(data.resolveSibling("disk")).toRealPath();
      Path walDisk = disk.resolveSibling("wal");
      one.ask("stop", one.postgres.server().stop());
      new DataMove(data).to(disk, line -> {});
      Files.move(data.resolve("pg_wal"), walDisk);
      Files.createSymbolicLink(data.resolve("pg_wal"), Path.of("../../wal"));
      Path unreadable = Files.createDirectory(walDisk.resolve("lost+found"));
      Files.setPosixFilePermissions(unreadable, Set.of());
      one.postgres = one.reborn();
      one.ask("start", one.postgres.server().start());
      one.promote(new Epoch(1));
      one.postgres.server().admitInside(true);

      diverge(one, two.asStandbyOf(one));
      one.rewindTo(two);
      assertSame(one, two);
      one.ask("stop", one.postgres.server().stop());

      Files.setPosixFilePermissions(disk, PosixFilePermissions.fromString("r-x------"));
      assertThatThrownBy(() -> one.cloneFrom(two))
          .hasMessageContaining("cannot write to %s, where Regent creates clones", disk);
      Files.setPosixFilePermissions(disk, PosixFilePermissions.fromString("rwx------"));
      one.asStandbyOf(two);

      assertThat(Files.readSymbolicLink(data)).isEqualTo(disk.resolve("pgdata"));
      assertThat(disk.toFile().list()).containsExactly("pgdata");
      assertThat(data.resolve("pg_wal").toRealPath()).hasParentRaw(walDisk);
      assertThat(walDisk.toFile().list()).hasSize(2);
    }
  }

  /** {@code pg_rewind} needs the WAL back to the last common checkpoint. */
  @Test
  void walThatTheOldPrimaryHasRemovedComesFromTheNewOne() throws Exception {
    Map<String, String> own = Map.of("wal_keep_size", "0");
    try (TestMember one = rewindable(TestMember.member("one", folder, own).asFirstPrimary());
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      one.checkpoint();
      nextSegments(one);
      diverge(
          one,
          two,
          () -> {
            nextSegments(one);
            one.checkpoint(); // This removes the WAL from before the previous checkpoint.
            one.checkpoint();
          });
      one.rewindTo(two);
      assertSame(one, two);
    }
  }

  /** A primary that was cloned after a timeline began also lacks that timeline's first segment. */
  @Test
  void segmentOfAnEarlierTimelineDoesNotReplaceAMissingOne() throws Exception {
    try (TestMember one = rewindable("one");
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      diverge(one, two);
      nextSegments(two);
      String first =
          two.superuserText("select min(name) from pg_ls_waldir() where name ~ '^000000030'");
      Files.delete(two.settings.dataDirectory().resolve("pg_wal").resolve(first));

      assertThatThrownBy(() -> one.rewindTo(two))
          .hasMessageContaining("does not have WAL that the rewound copy needs: " + first);

      one.cloneFrom(two);
      assertSame(one, two);
    }
  }

  /**
   * The slot was created too late to be synchronized. Its consumer continues when this member is
   * primary again.
   */
  @Test
  void aRewindKeepsAFailoverSlotThatTheNewPrimaryLacks() throws Exception {
    Map<String, String> own = Map.of("wal_level", "logical");
    try (TestMember one =
            rewindable(TestMember.ofVersion(17, "one", folder, own).asFirstPrimary());
        TestMember two = TestMember.ofVersion(17, "two", folder, own).asStandbyOf(one)) {
      long copying = processOf(two, "slotsync worker");
      Processes.signal("STOP", copying);
      try (Session session = one.sessions().open("app", TIMEOUT)) {
        for (String slot :
            List.of("'kept', 'test_decoding', false, false, true", "'lost', 'test_decoding'")) {
          session.run("select pg_create_logical_replication_slot(%s)".formatted(slot));
        }
      }
      diverge(
          one,
          two,
          () -> {
            one.ask("kill", one.postgres.server().kill());
            Processes.signal("CONT", copying);
          });
      one.rewindTo(two);
      assertSame(one, two);
      String slots =
          "select string_agg(slot_name, ',') from pg_replication_slots where plugin is not null";
      assertThat(one.appText(slots)).isEqualTo("kept");

      two.ask("kill", two.postgres.server().kill());
      one.ask("detach", one.postgres.replication().detach());
      one.promote(new Epoch(3));
      String rows =
          "select count(*) from pg_logical_slot_get_changes('kept', null, null) where data ~ 'INSERT'";
      try (Session session = one.sessions().open("app", TIMEOUT)) {
        assertThat(session.text(rows)).as("what was undone is not among them").isEqualTo("30001");
      }
    }
  }

  /**
   * Otherwise the server would wait for WAL before it opens, but it starts without an upstream
   * (S5).
   */
  @Test
  void aCopyRewoundUnderLoadStartsWithoutAnUpstream() throws Exception {
    try (TestMember one = rewindable("one");
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      diverge(one, two);
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < 40; i++) {
                  write(
                      two,
                      "insert into t select 50000 + n, repeat('w', 9000) from"
                          + " generate_series(1, 500) n; delete from t where n > 50000");
                }
              },
              Thread::startVirtualThread);
      one.rewindTo(two);
      one.ask("start", one.postgres.server().start());
      writer.join();
      one.ask("kill", one.postgres.server().kill());
      assertSame(one, two);
    }
  }

  /** Recovery must reach the primary's insert position, which may not have been flushed. */
  @Test
  void aCopyRewoundWhileThePrimaryHasUnflushedWalStartsWithoutAnUpstream() throws Exception {
    try (TestMember one = rewindable("one");
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      diverge(one, two);
      AtomicBoolean enough = new AtomicBoolean();
      String unconfirmed =
          "set synchronous_commit = off; update t set filler = 'later' where n = 200";
      long walWriter = processOf(two, "walwriter");
      Processes.signal("STOP", walWriter);
      try {
        CompletableFuture<Void> writer =
            CompletableFuture.runAsync(
                () -> {
                  while (!enough.get()) {
                    write(two, unconfirmed);
                  }
                },
                Thread::startVirtualThread);
        one.rewindTo(two);
        enough.set(true);
        writer.join();
        one.ask("start", one.postgres.server().start());
      } finally {
        enough.set(true);
        Processes.signal("CONT", walWriter);
      }
      one.ask("kill", one.postgres.server().kill());
      assertSame(one, two);
    }
  }

  @Test
  void missingPrivilegesAreReportedAndTheDirectoryIsNotTouched() throws Exception {
    try (TestMember one = rewindable("one");
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      diverge(one, two);
      Copy before = one.copy();
      try (Session session = two.sessions().open(HostAuthentication.MEMBERS_DATABASE, TIMEOUT)) {
        session.run("revoke execute on function pg_stat_file(text, boolean) from rewind");
        session.run("revoke pg_checkpoint from rewind");
      }
      assertThatThrownBy(() -> one.rewindTo(two))
          .hasMessageContaining("grant execute on function pg_stat_file(text, boolean) to rewind")
          .hasMessageContaining("grant pg_checkpoint to rewind");
      assertThat(one.copy()).isEqualTo(before);
    }
  }

  /** PostgreSQL has many messages for missing WAL, and all of them count as a failure. */
  @Test
  void aCopyWhoseRewindFailedMidwayIsSetAsideAndReplacedByAClone() throws Exception {
    try (TestMember one = rewindable("one");
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      diverge(one, two);
      Path data = one.settings.dataDirectory();
      try (var segments = Files.newDirectoryStream(data.resolve("pg_wal"), "00000002*")) {
        for (Path segment : segments) {
          Files.delete(segment);
        }
      }
      assertThatThrownBy(() -> one.rewindTo(two))
          .hasMessageContaining("pg_rewind exited with status 1");
      one.postgres = one.reborn();
      assertThat(one.ask("inspect", one.postgres.directory().inspect()))
          .isInstanceOf(DataDirectory.Absent.class);
      assertThat(data.resolveSibling("data.regent/rewind")).as("S13: kept aside").exists();
      one.cloneFrom(two);
      assertThat(data.resolveSibling("data.regent/rewind")).doesNotExist();
      assertSame(one, two);
      assertThat(data.resolveSibling("data.kept/replaced-1/data/base")).exists();
      one.deleteReplacedData();
      assertThat(data.resolveSibling("data.kept/replaced-1")).doesNotExist();
      assertThat(data.resolveSibling("data.kept/diverged-1")).doesNotExist();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRewindContinuesIfItWasInterruptedBeforeOrAfterFilesWereChanged(boolean isAfter)
      throws Exception {
    try (TestMember one = rewindable("one");
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      diverge(one, two);
      Path data = one.settings.dataDirectory();
      Object directory = Files.getAttribute(data, "unix:ino");
      interruptRewind(one, two, isAfter);
      if (!isAfter) { // The lock file of a killed crash recovery names another process.
        Files.writeString(new SideFolder(data).rewind.resolve("postmaster.pid"), postmaster(two));
      }

      one.cloneFrom(two);

      assertThat(Files.getAttribute(data, "unix:ino")).as("not a clone").isEqualTo(directory);
      assertSame(one, two);
      assertThat(one.appText("select count(*) from t where n < 0")).isEqualTo("0");
    }
  }

  private static String postmaster(TestMember member) throws Exception {
    return Files.readAllLines(member.settings.dataDirectory().resolve("postmaster.pid")).getFirst();
  }

  /** The first clone of a member is requested from a standby, if one is in sync. */
  @Test
  void aRewindContinuesWithItsPrimaryIfACloneOfAStandbyIsRequested() throws Exception {
    try (TestMember one = rewindable("one");
        TestMember two = TestMember.member("two", folder).asStandbyOf(one);
        TestMember three = TestMember.member("three", folder)) {
      diverge(one, two);
      three.asStandbyOf(two);
      Object directory = Files.getAttribute(one.settings.dataDirectory(), "unix:ino");
      interruptRewind(one, two, true);

      one.cloneFrom(three);

      assertThat(Files.getAttribute(one.settings.dataDirectory(), "unix:ino")).isEqualTo(directory);
      assertSame(one, two);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"reboot", "lost slot", "lost file"})
  void anInterruptedRewindIsFollowedByACloneAfter(String event) throws Exception {
    try (TestMember one = rewindable("one");
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      one.app("create table small as select 1");
      one.app("vacuum small"); // The free space map remains of a lost file.
      String table = one.appText("select pg_relation_filepath('small')");
      one.checkpoint();
      diverge(one, two);
      interruptRewind(one, two, !event.equals("lost file"));
      Mark state = new SideFolder(one.settings.dataDirectory()).rewindState;
      two.checkpoint();
      switch (event) {
        case "reboot" -> state.set(state.text().orElseThrow().replace(CopyFile.boot(), "earlier"));
        case "lost slot" -> two.superuserText("select pg_drop_replication_slot('regent_one')");
        default -> Files.delete(two.settings.dataDirectory().resolve(table));
      }

      one.cloneFrom(two);

      assertThat(one.settings.dataDirectory().resolveSibling("data.kept"))
          .isDirectoryRecursivelyContaining("glob:**/README.rewind");
      assertSame(one, two);
    }
  }

  @Test
  void aRewindDoesNotContinueAfterAFailedFlushEvenIfTheSourceIsDown() throws Exception {
    try (TestMember one = rewindable("one");
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      diverge(one, two);
      interruptRewind(one, two, true);
      Mark state = new SideFolder(one.settings.dataDirectory()).rewindState;
      assertThat(state.text()).isPresent();
      one.postgres = one.with(OddBinaries.failingToFlush(one, two));

      assertThatThrownBy(() -> one.cloneFrom(two)).hasMessageContaining("refused");

      assertThat(state.text()).isEmpty();
    }
  }

  private void interruptRewind(TestMember one, TestMember two, boolean isAfter) throws Exception {
    Path reached = folder.resolve("hold.reached");
    one.postgres =
        one.with(
            isAfter
                ? OddBinaries.rewindingUntilCancelled(one, reached)
                : OddBinaries.holding(Rewinding.PROGRAM, "*", folder.resolve("hold"), one));
    CompletableFuture<DataDirectory.Present> rewind =
        one.postgres.directory().rewindTo(two.upstream(), Retention.NONE).toCompletableFuture();
    new Await(POLL_INTERVAL).until(TIMEOUT, () -> Files.exists(reached));
    one.ask("stop", one.postgres.server().stop());
    assertThatThrownBy(rewind::join).hasMessageContaining("rewinding to two");
    one.postgres = one.reborn();
    assertThat(one.ask("inspect", one.postgres.directory().inspect()))
        .isInstanceOf(DataDirectory.Absent.class);
  }

  @Test
  void s16TheRemainsOfARewindAreKeptIfTheSourceHasLostAFile() throws Exception {
    try (TestMember one = rewindable("one");
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      one.app("create table small as select 1");
      String table = one.appText("select pg_relation_filepath('small')");
      one.checkpoint();
      diverge(one, two);
      two.checkpoint();
      Files.delete(two.settings.dataDirectory().resolve(table));
      new SideFolder(one.settings.dataDirectory()).moveAsideForRewind();

      one.asStandbyOf(two);

      Path kept = one.settings.dataDirectory().resolveSibling("data.kept/diverged-1");
      assertThat(kept.resolve("data").resolve(table)).isNotEmptyFile();
      assertThat(kept.resolve("README.rewind")).exists();
    }
  }

  @Test
  void withoutPgRewindNothingIsTouched() throws Exception {
    try (TestMember one = TestMember.bareMember("one", folder).asFirstPrimary();
        TestMember two = TestMember.bareMember("two", folder)) {
      one.ask("kill", one.postgres.server().kill());
      Copy before = one.copy();
      assertThatThrownBy(() -> one.rewindTo(two)).hasMessageContaining("do not include pg_rewind");
      assertThat(one.copy()).isEqualTo(before);
    }
  }

  private TestMember rewindable(String name) throws Exception {
    return rewindable(TestMember.primary(name, folder));
  }

  private static TestMember rewindable(TestMember trial) {
    assumeTrue(
        Files.isExecutable(trial.settings.binaries().resolve(Rewinding.PROGRAM)),
        "SKIPPED: no pg_rewind among the binaries");
    return trial;
  }

  private static void write(TestMember trial, String sql) {
    try {
      trial.app(sql);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static long processOf(TestMember member, String type) throws Exception {
    try (Session session = member.superuser()) {
      return Long.parseLong(
          session.text("select pid from pg_stat_activity where backend_type = '" + type + "'"));
    }
  }
}
