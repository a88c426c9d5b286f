package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Retention;
import dev.regent.node.disk.Folders;
import dev.regent.node.instance.OddBinaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Small WAL limits and steps that are held up stand for a large database. During each step, the
 * source writes and removes several times as much WAL as a slot may keep.
 */
@NeedsPostgres
@Area("large-database")
class LargeDatabaseIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Await AWAIT = new Await(Duration.ofMillis(20));
  private static final Map<String, String> SMALL =
      Map.of(
          "wal_keep_size", "0",
          "min_wal_size", "8MB",
          "max_slot_wal_keep_size", "8MB",
          "max_connections", "30");

  @TempDir Path folder;

  private TestMember member(String name) throws Exception {
    return TestMember.member(name, folder, SMALL);
  }

  private TestMember primary(int megabytes) throws Exception {
    TestMember one = member("one").asFirstPrimary();
    one.app("create table log (n serial)");
    one.app(
        "create table t with (fillfactor = 10, autovacuum_enabled = off)"
            + " as select n, repeat('x', 700) x from generate_series(1, %d) n"
                .formatted(megabytes * 128));
    return one;
  }

  /** Writes five segments, no faster than a working receiver takes them, and removes old ones. */
  private static void outrunTheLimit(TestMember source) throws Exception {
    String first = source.superuserText("select pg_walfile_name(pg_current_wal_insert_lsn())");
    for (int segment = 0; segment < 5; segment++) {
      source.app("insert into log default values");
      String end = source.superuserText("select pg_switch_wal()");
      String arrived = "select bool_or(write_lsn >= '%s') from pg_stat_replication".formatted(end);
      AWAIT.until("the WAL has arrived", TIMEOUT, () -> source.superuserText(arrived).equals("t"));
      source.checkpoint();
    }
    assertThat(source.settings.dataDirectory().resolve("pg_wal/" + first)).doesNotExist();
  }

  private static CompletableFuture<?> beginClone(TestMember member, TestMember source) {
    return member
        .postgres
        .directory()
        .cloneFrom(source.upstream(), Retention.NONE)
        .toCompletableFuture();
  }

  private Path hold(TestMember member, String program, String arguments) throws Exception {
    Path hold = folder.resolve("hold-" + program);
    member.postgres = member.with(OddBinaries.holding(program, arguments, hold, member));
    return hold;
  }

  private static void awaitReached(Path hold) throws Exception {
    AWAIT.until("the step has begun", TIMEOUT, () -> Files.exists(Path.of(hold + ".reached")));
  }

  private static void assertFollows(TestMember standby, TestMember primary) throws Exception {
    standby.ask("start", standby.postgres.server().start());
    standby.ask("follow", standby.postgres.replication().follow(primary.upstream()));
    primary.awaitStreaming(standby);
    primary.app("insert into log default values");
    String sums =
        "select count(*) || ' ' || sum(hashtext(t::text)::bigint) || ' ' || (select count(*) from log) from t";
    String expected = primary.appText(sums);
    AWAIT.until("the same rows", TIMEOUT, () -> standby.appText(sums).equals(expected));
    assertThat(new SideFolder(standby.settings.dataDirectory()).incomingWal).doesNotExist();
    assertThat(primary.superuserText("select count(*) from pg_stat_replication")).isEqualTo("1");
  }

  /** Stops the member's work as a restart of its node does. */
  private static void restart(TestMember member, CompletableFuture<?> work) {
    member.ask("stop", member.postgres.server().stop());
    assertThatThrownBy(work::join).isInstanceOf(CompletionException.class);
    member.postgres = member.reborn();
  }

  @Test
  void aCloneOverExistingDataGetsItsWalWhileItIsFlushed() throws Exception {
    try (TestMember one = primary(8);
        TestMember two = member("two").asStandbyOf(one)) {
      two.ask("stop", two.postgres.server().stop());
      Path hold = hold(two, "initdb", "--sync-only*");
      CompletableFuture<?> clone = beginClone(two, one);
      awaitReached(hold);
      outrunTheLimit(one);
      Files.delete(hold);
      clone.join();
      assertFollows(two, one);

      Path kept = folder.resolve("two/data.kept/replaced-1");
      assertThat(kept.resolve("data/base")).as("the comparison has delayed nothing").exists();
      two.deleteReplacedData();
      assertThat(kept.getParent()).doesNotExist();
    }
  }

  @Test
  void aFileThatTheOperatorAddsDuringACloneIsKept() throws Exception {
    try (TestMember one = primary(1);
        TestMember two = member("two").asStandbyOf(one)) {
      two.ask("stop", two.postgres.server().stop());
      Path hold = hold(two, "initdb", "--sync-only*");
      CompletableFuture<?> clone = beginClone(two, one);
      awaitReached(hold);
      Files.writeString(two.settings.dataDirectory().resolve("dump.sql"), "late");
      Files.delete(hold);
      clone.join();
      assertFollows(two, one);
      assertThat(folder.resolve("two/data.kept/files/dump.sql.1")).hasContent("late");
    }
  }

  @Test
  void aComparisonThatFailsKeepsOnlyItsOwnDirectory() throws Exception {
    try (TestMember one = primary(1)) {
      Path draft = folder.resolve("draft"); // The background job must not see it half-built.
      Files.createDirectories(draft.resolve("replaced-1/awaits-comparison")); // Reading it fails.
      Files.createDirectories(draft.resolve("replaced-2/data"));
      Files.createFile(draft.resolve("replaced-2/awaits-comparison"));
      Path kept = Files.move(draft, folder.resolve("one/data.kept"));

      assertThatThrownBy(one::deleteReplacedData).hasMessageContaining("directory");

      assertThat(kept.toFile().list()).containsExactly("replaced-1");
    }
  }

  @Test
  void aCloneGetsItsWalWhileItStartsEvenAfterARestart() throws Exception {
    try (TestMember one = primary(1);
        TestMember two = member("two")) {
      two.cloneFrom(one);
      Path hold = hold(two, "postgres", "-D*");
      CompletableFuture<?> start = two.postgres.server().start().toCompletableFuture();
      awaitReached(hold);
      outrunTheLimit(one);
      Files.delete(hold);
      start.join();
      assertFollows(two, one);
    }
  }

  @Test
  void theSourcesLastCheckpointMayBeOlderThanTheLimit() throws Exception {
    try (TestMember one = primary(1);
        TestMember two = member("two")) {
      for (int segment = 0; segment < 5; segment++) {
        one.app("insert into log default values");
        one.superuserText("select pg_switch_wal()");
      }
      Path on = folder.resolve("on");
      two.postgres = two.with(OddBinaries.copyingInTwoSteps(two, on));
      CompletableFuture<?> clone = beginClone(two, one);
      AWAIT.until(TIMEOUT, () -> Files.exists(folder.resolve("two/data.regent/clone/base")));
      assertThat(
              one.superuserText(
                  "select count(*) from pg_replication_slots where wal_status = 'lost'"))
          .isEqualTo("0");
      Files.createFile(on);
      clone.join();
      assertFollows(two, one);
    }
  }

  @ParameterizedTest(name = "the node is killed before it has delivered {0} segments")
  @ValueSource(ints = {0, 4})
  void aRestartKeepsACompleteClone(int undelivered) throws Exception {
    try (TestMember one = primary(1);
        TestMember two = member("two").asStandbyOf(one)) {
      two.ask("stop", two.postgres.server().stop());
      Path hold = hold(two, "postgres", "*regent.replay.conf");
      Retention damaged = new Retention(Retention.Scope.DAMAGED, List.of(), Optional.empty());
      CompletableFuture<?> clone =
          two.postgres.directory().cloneFrom(one.upstream(), damaged).toCompletableFuture();
      awaitReached(hold);
      outrunTheLimit(one);
      String table = one.appText("select pg_relation_filepath('t')");
      Path file = folder.resolve("two/data.regent/clone").resolve(table);
      Path link = Files.createLink(folder.resolve("link"), file);
      restart(two, clone);
      undeliver(new SideFolder(two.settings.dataDirectory()), undelivered);
      two.ask("inspect", two.postgres.directory().inspect());
      two.ask("start with the old data", two.postgres.server().start());
      two.ask("stop", two.postgres.server().stop());
      assertThat(file).exists();

      two.cloneFrom(one);
      assertThat(Files.isSameFile(link, two.settings.dataDirectory().resolve(table))).isTrue();
      assertFollows(two, one);
    }
  }

  private static void undeliver(SideFolder side, int count) throws Exception {
    Path wal = side.clone.resolve("pg_wal");
    List<Path> segments = Folders.list(wal, "[0-9A-F]".repeat(24)).stream().sorted().toList();
    for (Path segment : segments.subList(segments.size() - count, segments.size())) {
      Files.move(segment, side.incomingWal.resolve(segment.getFileName()));
      Files.deleteIfExists(wal.resolve("archive_status/" + segment.getFileName() + ".done"));
    }
  }

  /** After a restart, the first clone of a member is requested from a standby. */
  @Test
  void anInterruptedCloneOfThePrimaryIsKeptIfACloneOfAStandbyIsRequested() throws Exception {
    try (TestMember one = primary(24);
        TestMember three = member("three").asStandbyOf(one);
        TestMember two = member("two")) {
      String table = one.appText("select pg_relation_filepath('t')");
      Path link = Files.createLink(folder.resolve("link"), interruptInTable(two, one));

      assertThatThrownBy(() -> two.cloneFrom(three)).hasMessageContaining("with the primary");

      two.cloneFrom(one);
      assertThat(Files.isSameFile(link, two.settings.dataDirectory().resolve(table))).isTrue();
    }
  }

  /** Interrupts a clone while it copies the table, and returns that file. */
  private static Path interruptInTable(TestMember member, TestMember source) throws Exception {
    String table = source.appText("select pg_relation_filepath('t')");
    Path file = new SideFolder(member.settings.dataDirectory()).clone.resolve(table);
    member.postgres = member.with(OddBinaries.copyingSlowly(member));
    CompletableFuture<?> clone = beginClone(member, source);
    AWAIT.until(TIMEOUT, () -> file.toFile().length() > 4 << 20);
    restart(member, clone);
    return file;
  }

  /** The changes after the interruption reach the copied pages only through the WAL. */
  @Test
  void anInterruptedCloneContinuesWithTheMissingFiles() throws Exception {
    try (TestMember one = primary(24);
        TestMember two = member("two")) {
      String table = one.appText("select pg_relation_filepath('t')");
      Path file = interruptInTable(two, one);
      Path link = Files.createLink(folder.resolve("link"), file);
      one.app("update t set x = 'changed' where n % 100 = 0");
      one.app("create table created as select * from t limit 100");
      one.checkpoint();
      byte[] firstPages = Arrays.copyOf(Files.readAllBytes(file), 1 << 20);

      two.cloneFrom(one);
      assertThat(Files.isSameFile(link, two.settings.dataDirectory().resolve(table))).isTrue();
      assertThat(Arrays.copyOf(Files.readAllBytes(link), 1 << 20))
          .as("pages that were not read again")
          .isEqualTo(firstPages);
      assertFollows(two, one);
      assertThat(two.appText("select count(*) from created")).isEqualTo("100");
    }
  }

  @Test
  void anInterruptedCloneBeginsAgainIfItsWalHasAGap() throws Exception {
    try (TestMember one = primary(24);
        TestMember two = member("two")) {
      interruptInTable(two, one);
      one.app("update t set x = 'changed' where n % 100 = 0");
      loseTheSlot(one);
      two.cloneFrom(one);
      assertFollows(two, one);
    }
  }

  private static void loseTheSlot(TestMember source) throws Exception {
    for (int segment = 0; segment < 5; segment++) {
      source.app("insert into log default values");
      source.superuserText("select pg_switch_wal()");
    }
    source.checkpoint();
  }

  @Test
  void aCloneOverSqlGetsItsWalWhileNoFileArrives() throws Exception {
    try (TestMember one = primary(1);
        TestMember two = member("two")) {
      Path hold = hold(two, "psql", "*");
      Files.delete(folder.resolve("two/odd/pg_basebackup"));
      CompletableFuture<?> clone = beginClone(two, one);
      awaitReached(hold);
      outrunTheLimit(one);
      Files.delete(hold);
      clone.join();
      assertFollows(two, one);
    }
  }

  @Test
  void aCloneThatFailsForLackOfWalNamesASufficientLimit() throws Exception {
    try (TestMember one = primary(1);
        TestMember two = member("two")) {
      Path hold = hold(two, "psql", "*");
      Files.delete(folder.resolve("two/odd/pg_basebackup"));
      Files.delete(folder.resolve("two/odd/pg_receivewal"));
      CompletableFuture<?> clone = beginClone(two, one);
      awaitReached(hold);
      loseTheSlot(one);
      Files.delete(hold);
      assertThatThrownBy(clone::join)
          .hasMessageFindingMatch("max_slot_wal_keep_size is 8MB, .* at least 2\\dMB");
    }
  }

  @Test
  void aRewindGetsItsWalWhilePgRewindRuns() throws Exception {
    try (TestMember one = primary(1);
        TestMember two = member("two").asStandbyOf(one)) {
      two.ask("slots", two.postgres.runMaintenance());
      two.ask("detach", two.postgres.replication().detach());
      one.app("update t set x = 'lost'");
      one.ask("kill", one.postgres.server().kill());
      two.promote(new Epoch(2));
      Path hold = hold(one, "pg_rewind", "*");
      CompletableFuture<?> rewind =
          one.postgres.directory().rewindTo(two.upstream(), Retention.NONE).toCompletableFuture();
      awaitReached(hold);
      outrunTheLimit(two);
      Files.delete(hold);
      rewind.join();
      assertFollows(one, two);
    }
  }

  /** A copy of the first file stands for a second segment, which only a table of 1 GB has. */
  @ParameterizedTest(name = "the source loses the file with the suffix \"{0}\"")
  @ValueSource(strings = {".1", ""})
  void s16TheOldDirectoryIsKeptIfTheSourceHasLostAnyFileOfATable(String suffix) throws Exception {
    try (TestMember one = primary(1);
        TestMember two = member("two").asStandbyOf(one)) {
      one.app("create table small as select 1");
      String table = one.appText("select pg_relation_filepath('small')");
      one.checkpoint();
      Path old = two.settings.dataDirectory();
      AWAIT.until(TIMEOUT, () -> old.resolve(table).toFile().length() > 0);
      two.ask("stop", two.postgres.server().stop());
      if (suffix.isEmpty()) {
        Files.delete(one.settings.dataDirectory().resolve(table));
      } else {
        Files.copy(old.resolve(table), old.resolve(table + suffix));
      }

      two.asStandbyOf(one);

      Path kept = folder.resolve("two/data.kept/diverged-1");
      assertThat(kept.resolve("data").resolve(table + suffix)).isNotEmptyFile();
      assertThat(kept.resolve("README")).content().contains(table + suffix + " is damaged on one");
    }
  }
}
