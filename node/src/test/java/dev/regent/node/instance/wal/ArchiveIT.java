package dev.regent.node.instance.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.FetchedWal;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.WalUsage.Archive;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive has all WAL, even if the primary died before it had archived it. */
@NeedsPostgres
@Area("backup")
class ArchiveIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  @TempDir Path folder;

  /** The archive_command refuses existing files. It renames its copy, so a kill leaves no part. */
  private TestMember member(String name) throws Exception {
    return TestMember.member(
        name,
        folder,
        Map.of(
            "max_connections",
            "30",
            "wal_keep_size",
            "0",
            "archive_mode",
            "on",
            "archive_command",
            "d=%s; f=%%f; test -e $d/open && test ! -e $d/$f && cp %%p $d/.$f && mv $d/.$f $d/$f"
                .formatted(folder),
            "restore_command",
            "d=%s; while test -e $d/held; do touch $d/asked; sleep 0.1; done; cp $d/%%f %%p"
                .formatted(folder)));
  }

  @Test
  void theSuccessorArchivesTheWalThatADeadPrimaryDidNot() throws Exception {
    try (TestMember one = member("one").asFirstPrimary();
        TestMember two = member("two").asStandbyOf(one)) {
      one.app("create table t (n int)");
      archiveIs(true);
      Instant backup = backUp(one);
      String first = segments(one, 2);
      await("the first are archived", () -> archived().contains(first));
      archiveIs(false);
      one.ask("slots", one.postgres.runMaintenance());
      two.ask("slots", two.postgres.runMaintenance());
      String last = segments(one, 5);
      awaitReplayed(one, two);
      two.checkpoint();
      two.ask("slots", two.postgres.runMaintenance());
      two.checkpoint();
      two.ask("detach", two.postgres.replication().detach());
      String other = segments(one, 1);
      String own = segments(one, 1);
      one.ask("kill", one.postgres.server().kill());

      two.promote(new Epoch(4));
      archiveIs(true);
      String newest = segments(two, 2);
      await("two archives", () -> archived().contains(newest));
      assertThat(archived()).as("no gap before it").containsAll(upTo(last));
      assertThat(archived())
          .as("PostgreSQL looks for them one after the other")
          .contains("00000002.history", "00000003.history", "00000004.history", "00000005.history");

      assertThat(lastBackup(two)).as("it survives the failover").contains(backup);
      assertThat(archived()).as("two has a part of it at most").doesNotContain(other);
      Files.writeString(folder.resolve(other), "refused");
      one.rewindTo(two);
      assertThat(archived()).as("and what only the old primary had").contains(own);
    }
  }

  /**
   * S13: the copy is unchanged until the archive has supplied all missing WAL, here from two
   * timelines.
   */
  @Test
  void aStandbyThatWasDownTooLongFetchesItsMissingWalAtTheNextStart() throws Exception {
    try (TestMember one = member("one").asFirstPrimary();
        TestMember two = member("two").asStandbyOf(one);
        TestMember three = member("three").asStandbyOf(one)) {
      archiveIs(true);
      one.app("create table t (n int)");
      awaitReplayed(one, three);
      Copy copy = three.copy();
      three.ask("stop", three.postgres.server().stop());
      segments(one, 1);
      awaitReplayed(one, two);
      one.ask("kill", one.postgres.server().kill());
      two.promote(new Epoch(2));
      String last = segments(two, 1);
      await("two archives", () -> archived().contains(last));
      two.checkpoint();
      two.checkpoint();

      Path hidden = Files.move(folder.resolve(last), folder.resolve("hidden"));
      three.ask("start", three.postgres.server().start());
      lacksWal(three, two);
      three.ask("start", three.postgres.server().start());
      assertThat(rows(three)).as("not all of it is there").isZero();

      Files.move(hidden, folder.resolve(last));
      lacksWal(three, two);
      Path held = Files.createFile(folder.resolve("held"));
      CompletionStage<Position> start = three.postgres.server().start();
      await("it fetches", () -> Files.exists(folder.resolve("asked")));
      endFetchersSession(two);
      Files.delete(held);
      three.ask("start", start);
      assertThat(rows(three)).as("its primary was gone meanwhile").isZero();

      lacksWal(three, two);
      three.ask("start", three.postgres.server().start());
      assertThat(rows(three)).isEqualTo(2);
      assertThat(three.copy()).isEqualTo(copy);
      three.ask("follow", three.postgres.replication().follow(two.upstream()));
      two.awaitStreaming(three);
    }
  }

  /** The standby has missed a failover, and only another member has the end of the WAL. */
  @Test
  void s18AForcedPromotionFirstReplaysTheArchiveAndTheOtherMembersWal() throws Exception {
    try (TestMember one = member("one").asFirstPrimary();
        TestMember two = member("two").asStandbyOf(one);
        TestMember three = member("three").asStandbyOf(one)) {
      archiveIs(true);
      one.app("create table t (n int)");
      awaitReplayed(one, two);
      two.ask("detach", two.postgres.replication().detach());
      segments(one, 2);
      one.ask("kill", one.postgres.server().kill());
      one.ask("start", one.postgres.server().start());
      one.promote(new Epoch(4));
      String last = segments(one, 1);
      await("one archives", () -> archived().contains(last));
      one.app("insert into t values (1)");
      awaitReplayed(one, three);
      one.ask("kill", one.postgres.server().kill());

      FetchedWal archived =
          two.ask("fetch", two.postgres.replication().fetchWal(List.of(one.upstream())));
      assertThat(archived.end().timeline()).isEqualTo(5);
      assertThat(archived.newestTimeline()).isEqualTo(5);
      assertThat(archived.failures()).containsExactly("fetching from one failed");
      assertThat(rows(two)).isEqualTo(3);

      Position end =
          two.ask("fetch", two.postgres.replication().fetchWal(List.of(three.upstream()))).end();
      PromotionRecord promotion =
          two.ask("promote", two.postgres.server().promote(Epoch.NONE.nextGeneration(10), 56));
      assertThat(promotion.switchLsn()).isEqualTo(end.lsn());
      assertThat(rows(two)).isEqualTo(4);
      three.ask("follow", three.postgres.replication().follow(two.upstream()));
      two.awaitStreaming(three);
    }
  }

  private static void endFetchersSession(TestMember primary) throws Exception {
    String end =
        "select pg_terminate_backend(pid, 10000) from pg_stat_activity"
            + " where application_name = 'regent_archive'";
    assertThat(primary.superuserText(end)).isEqualTo("t");
  }

  /** Stops the standby once it reports that the primary has removed WAL that it needs. */
  private static void lacksWal(TestMember standby, TestMember primary) throws InterruptedException {
    CompletableFuture<Boolean> output = new CompletableFuture<>();
    standby
        .postgres
        .replication()
        .onComplaint(
            failure -> {
              if (failure.restartMayHelp()) {
                output.complete(true);
              }
            });
    standby.ask("follow", standby.postgres.replication().follow(primary.upstream()));
    assertThat(
            Deadline.after(TIMEOUT)
                .await(
                    Duration.ofMillis(100),
                    () -> {
                      standby.ask("poll", standby.postgres.replication().poll());
                      return output.isDone();
                    }))
        .isTrue();
    standby.ask("kill", standby.postgres.server().kill());
  }

  /** An identical file is accepted, and a different one is refused. */
  @Test
  void archiveThatHasAnotherFileOfThatNameKeepsIt() throws Exception {
    try (TestMember one = member("one").asFirstPrimary()) {
      one.app("create table t (n int)");
      String segment = one.superuserText("select pg_walfile_name(pg_current_wal_lsn())");
      Files.writeString(folder.resolve(segment), "another cluster's");
      archiveIs(true);
      assertThat(segments(one, 1)).isEqualTo(segment);
      String failed = "select coalesce(max(last_failed_wal), '') from pg_stat_archiver";
      await("it is refused", () -> one.superuserText(failed).equals(segment));
      assertThat(folder.resolve(segment)).hasContent("another cluster's");
    }
  }

  /** Takes a base backup, and returns its end time as the primary reports it. */
  private static Instant backUp(TestMember primary) throws Exception {
    assertThat(lastBackup(primary)).as("a clone is none").isEmpty();
    try (Session session = primary.superuser()) {
      session.run("select pg_backup_start('a backup', true)");
      session.run("select pg_backup_stop(false)");
    }
    primary.ask("slots", primary.postgres.runMaintenance());
    return lastBackup(primary).orElseThrow();
  }

  private static Optional<Instant> lastBackup(TestMember member) {
    return member
        .ask("archive", member.postgres.diagnostics().walUsage())
        .archive()
        .flatMap(Archive::backup);
  }

  private void archiveIs(boolean open) throws IOException {
    if (open) {
      Files.createFile(folder.resolve("open"));
    } else {
      Files.delete(folder.resolve("open"));
    }
  }

  private List<String> archived() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  /** Lists the segments of timeline 2, from the first archived one to the given one. */
  private List<String> upTo(String last) throws IOException {
    String first =
        archived().stream()
            .filter(name -> name.matches("00000002[0-9A-F]{16}"))
            .findFirst()
            .orElseThrow();
    int from = Integer.parseInt(first.substring(16), 16);
    int to = Integer.parseInt(last.substring(16), 16);
    return IntStream.rangeClosed(from, to).mapToObj("000000020000000000%06X"::formatted).toList();
  }

  private static void awaitReplayed(TestMember primary, TestMember standby) throws Exception {
    String end = primary.superuserText("select pg_current_wal_flush_lsn()");
    String replayed = "select pg_last_wal_replay_lsn() >= '%s'".formatted(end);
    await("the standby has it all", () -> standby.superuserText(replayed).equals("t"));
  }

  /** Writes WAL segments, and returns the name of the last one. */
  private static String segments(TestMember primary, int count) throws Exception {
    String last = "";
    try (Session session = primary.superuser()) {
      for (int i = 0; i < count; i++) {
        primary.app("insert into t values (1)");
        last = session.text("select pg_walfile_name(pg_switch_wal())");
      }
    }
    return last;
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    new Await(POLL_INTERVAL).until(what, TIMEOUT, condition);
  }

  private static int rows(TestMember member) throws SQLException {
    try (Connection connection = member.app();
        Statement statement = connection.createStatement();
        ResultSet count = statement.executeQuery("select count(*) from t")) {
      count.next();
      return count.getInt(1);
    }
  }
}
