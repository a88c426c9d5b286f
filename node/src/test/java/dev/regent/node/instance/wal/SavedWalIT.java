package dev.regent.node.instance.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.report.Change;
import dev.regent.core.values.Health;
import dev.regent.core.values.Retention;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.instance.TestMember;
import dev.regent.node.instance.directory.ConfirmedWal;
import dev.regent.node.postgres.config.AsynchronousMark;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.KeptCopies;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.WalWrite;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.status.SavedWalFolder;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an old primary keeps for the case that its successor lacks acknowledged commits (S16). */
@NeedsPostgres
class SavedWalIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private static final Optional<String> DOUBT = Optional.of("a test");

  @TempDir Path folder;

  @Test
  void s16TheCommitsThatARewindDiscardsAreSavedAndNamed() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      two.ask("detach", two.postgres.replication().detach());
      PromotionRecord failover = two.promote(new Epoch(2));
      one.app("create table only_here as select 'the last copy' as text");
      Position confirmed = new Position(2, failover.switchLsn());
      new ConfirmedWal(one.me, one.settings.dataDirectory()).write(confirmed);
      one.ask("kill", one.postgres.server().kill());
      Position end = one.ask("start", one.postgres.server().start());
      assertThat(one.postgres.server().confirmed()).isEqualTo(confirmed);
      Map<Integer, Lsn> recorded =
          new HashMap<>(new Timelines(two.settings.dataDirectory()).startLsns(3));

      Path data = one.settings.dataDirectory();
      new SavedWal(data).save(Map.of(2, recorded.getOrDefault(2, Lsn.ZERO), 3, end.lsn()), DOUBT);
      assertThat(saved(one)).as("the successor has all WAL").isEmpty();
      new SavedWal(data).save(recorded, Optional.empty());
      assertThat(saved(one)).as("unconfirmed WAL is not a problem").isEmpty();
      Path unconfirmed = Folders.list(folder.resolve("one/data.kept")).getFirst();
      assertThat(unconfirmed.toFile().getName()).startsWith("unconfirmed-2-");
      Durable.deleteTree(unconfirmed);

      // The level has been raised since, and the history lacks the interrupted promotion.
      for (String level : List.of("local", "on")) {
        PostgresSettings next =
            PostgresSettingsBuilder.from(one.settings).synchronousCommit(level).build();
        one.ask("configure", one.postgres.settings().configure(next));
        assertThat(new AsynchronousMark(data).isSet()).isTrue();
      }
      List<PromotionRecord> history =
          List.of(
              new PromotionRecord(new Epoch(1), one.me, 2, recorded.getOrDefault(2, Lsn.ZERO)),
              new PromotionRecord(
                  new Epoch(3), two.me, 4, new Lsn(failover.switchLsn().value() + 16)));
      Retention retention = new Retention(Retention.Scope.WAL, history, Optional.empty());
      one.ask("kill", one.postgres.server().kill());
      one.ask("rewind", one.postgres.directory().rewindTo(two.upstream(), retention));
      assertThat(new AsynchronousMark(data).isSet()).isFalse();
      one.ask("start", one.postgres.server().start());

      assertThat(one.postgres.server().confirmed()).as("of another copy").isEqualTo(Position.NONE);
      Path kept = folder.resolve("one/data.kept");
      Path only = kept.resolve(kept.toFile().list()[0]);
      assertThat(saved(one)).singleElement().asString().endsWith(" in " + only);
      String segment =
          WalSegment.at(2, end.lsn(), ControlFile.of(one.settings.dataDirectory()).segmentSize())
              .name();
      assertThat(
              Files.readString(only.resolve(segment), StandardCharsets.ISO_8859_1)
                  .contains("the last copy"))
          .isTrue();
      assertThat(only.resolve("README"))
          .content()
          .contains("--timeline=2 --start=" + failover.switchLsn());

      Durable.deleteTree(only);
      assertThat(saved(one)).isEmpty();
      damagedCopiesAreSetAside(one, two, history);
      walThatDoesNotReachBackToTheBranchIsNotSaved(two);
      aPrimaryWhoseDataDirectoryDisappearsAcknowledgesNoMoreCommits(two);
    }
  }

  @Test
  void theCommitsInSavedWalAreCountedAndNoFolderIsDeletedWithoutAHistoryEntry() throws Exception {
    // The commits of an automatic analyze would be counted too.
    Map<String, String> own = Map.of("max_prepared_transactions", "1", "autovacuum", "off");
    try (TestMember one = TestMember.member("one", folder, own).asFirstPrimary();
        Session session = one.superuser()) {
      Path data = one.settings.dataDirectory();
      Map<Integer, Lsn> recorded = new HashMap<>(new Timelines(data).startLsns(2));
      List<Change> history = new ArrayList<>();
      SavedWal wal = new SavedWal(data);
      wal.folders().onChange(history::add);
      session.run("create table public.paid (id int)");
      WalWrite.flush(session);
      recorded.put(3, Lsn.parse(session.text("select pg_current_wal_insert_lsn()")));

      WalWrite.replicate(session);
      wal.save(recorded, DOUBT);
      assertThat(wal.folders().caveats()).as("the node's own commit is not saved").isEmpty();

      session.run("begin; insert into public.paid values (0); rollback");
      session.run("select pg_switch_wal()");
      String insert = "insert into public.paid values (1)";
      String prepare = "begin; %s; prepare transaction 'p'".formatted(insert);
      for (String commit :
          List.of(prepare, "commit prepared 'p'", insert, insert, insert, insert)) {
        session.run(commit);
        wal.save(recorded, Optional.empty());
      }
      List<SavedWalFolder> kept = wal.folders().newest();
      assertThat(kept)
          .extracting(it -> it.commits().orElseThrow())
          .containsExactly(2L, 3L, 4L, 5L, 6L);
      assertThat(wal.folders().caveats()).extracting(Finding::tone).containsExactly(Tone.GOOD);
      String first = (String) history.getFirst().facts().get("folder");
      assertThat(Path.of(first)).doesNotExist();
      assertThat(history).hasSize(7);
      assertThat(history.getLast().sentence())
          .startsWith("deleting the saved WAL with 1 commit that the primary lacks in " + first);

      // Version 0.5.0 stored no count. The segments of one of these folders are incomplete.
      for (SavedWalFolder each : kept.subList(0, 2)) {
        Files.delete(Path.of(each.folder(), "commits"));
      }
      Files.delete(
          Collections.max(
              Folders.list(Path.of(kept.getFirst().folder()), "????????????????????????")));
      history.clear();
      for (int start = 0; start < 2; start++) {
        SavedWal restarted = new SavedWal(data);
        restarted.folders().onChange(history::add);
        restarted.folders().caveats();
        assertThat(restarted.folders().newest())
            .startsWith(new SavedWalFolder(kept.getFirst().folder(), Optional.empty()))
            .containsAll(kept.subList(1, 5));
      }
      assertThat(history)
          .extracting(Change::facts)
          .containsExactly(
              Map.of("step", "wal-saved", "folder", kept.get(0).folder()),
              Map.of("step", "wal-saved", "folder", kept.get(1).folder(), "commits", 3L));
    }
  }

  private void damagedCopiesAreSetAside(
      TestMember standby, TestMember primary, List<PromotionRecord> history) throws Exception {
    Path data = standby.settings.dataDirectory();
    standby.ask("kill", standby.postgres.server().kill());
    Retention diverged = new Retention(Retention.Scope.DIVERGED, history, DOUBT);
    standby.ask("clone", standby.postgres.directory().cloneFrom(primary.upstream(), diverged));
    Path kept = folder.resolve("one/data.kept");
    assertThat(dumpAsTheManualSays(kept.resolve("diverged-1"), standby)).contains("dump complete");

    Files.write(data.resolve("global/pg_control"), new byte[0]);
    Retention required = new Retention(Retention.Scope.WAL, history, DOUBT);
    assertThatThrownBy(
            () ->
                standby.ask(
                    "rewind", standby.postgres.directory().rewindTo(primary.upstream(), required)))
        .hasMessageContaining("its WAL cannot be saved");
    standby.ask("clone", standby.postgres.directory().cloneFrom(primary.upstream(), required));
    KeptCopies copies = new SideFolder(data).kept;

    Retention damaged = new Retention(Retention.Scope.DAMAGED, history, Optional.empty());
    for (String name : List.of("global/pg_control", "pg_wal", "")) {
      copies.cloneStarted();
      Files.setPosixFilePermissions(data.resolve(name), Set.of());
      standby.ask("clone", standby.postgres.directory().cloneFrom(primary.upstream(), damaged));
    }
    standby.ask("start", standby.postgres.server().start());
    standby.deleteReplacedData();
    standby.ask("stop", standby.postgres.server().stop());
    assertThat(kept.toFile().list())
        .containsOnly("diverged-1", "diverged-2", "damaged-4", "damaged-5");
    assertThat(kept.resolve("diverged-2/data/global/pg_control")).isEmptyFile();
    assertThat(standby.ask("caveats", standby.postgres.diagnostics().caveats()))
        .extracting(Finding::code)
        .containsExactly(ProblemCode.DATA_SET_ASIDE, ProblemCode.DATA_SET_ASIDE);
    Files.setPosixFilePermissions(
        kept.resolve("damaged-4/data/pg_wal"), PosixFilePermissions.fromString("rwx------"));
  }

  private static String dumpAsTheManualSays(Path aside, TestMember member) throws Exception {
    String steps =
        """
        set -e
        rm -f data/postmaster.pid
        pg_ctl start -D data -l log \\
          -o "-p 5499 -c listen_addresses='' -c unix_socket_directories=$PWD -c primary_conninfo='' -c ssl=off" || cat log
        trap 'pg_ctl stop -D data' EXIT
        pg_dump -h $PWD -p 5499 -U postgres app
        """;
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", steps).directory(aside.toFile());
    shell.environment().put("PATH", member.settings.binaries() + ":" + System.getenv("PATH"));
    Process process = shell.redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static void walThatDoesNotReachBackToTheBranchIsNotSaved(TestMember member)
      throws Exception {
    member.ask("unlist", member.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
    Path data = member.settings.dataDirectory();
    Map<Integer, Lsn> recorded = new HashMap<>(new Timelines(data).startLsns(3));
    try (Session session = member.superuser()) {
      Lsn branch = Lsn.parse(session.text("select pg_current_wal_insert_lsn()"));
      recorded.put(4, branch);
      member.app("create table in_the_recycled_segment ()");
      session.run("select pg_switch_wal()");
      member.app("create table in_the_last_segment ()");
      session.run("checkpoint");
      String recycled = WalSegment.at(3, branch, ControlFile.of(data).segmentSize()).name();
      Files.delete(data.resolve("pg_wal").resolve(recycled));
    }
    SavedWal wal = new SavedWal(data);
    List<Change> history = new ArrayList<>();
    wal.folders().onChange(history::add);
    for (Optional<String> doubt : List.of(DOUBT, Optional.<String>empty())) {
      assertThatThrownBy(() -> wal.save(recorded, doubt))
          .hasMessageStartingWith("pg_wal no longer has all WAL from " + recorded.get(4));
    }
    assertThat(history).extracting(Change::facts).containsExactly(Map.of("step", "wal-not-saved"));
    assertThat(saved(member)).isEmpty();
  }

  private void aPrimaryWhoseDataDirectoryDisappearsAcknowledgesNoMoreCommits(TestMember primary)
      throws Exception {
    CompletableFuture<Boolean> exited = new CompletableFuture<>();
    primary.postgres.server().onExit(() -> exited.complete(true));
    try (Connection open = primary.app()) {
      Files.move(primary.settings.dataDirectory(), folder.resolve("unmounted"));
      assertThat(primary.ask("probe", primary.postgres.diagnostics().probe()))
          .isInstanceOf(Health.Unresponsive.class);
      assertThat(exited).succeedsWithin(LIMIT);
      new Await(POLL_INTERVAL).until(LIMIT, () -> !open.isValid(0));
    }
  }

  private static List<String> saved(TestMember member) {
    return member.ask("caveats", member.postgres.diagnostics().caveats()).stream()
        .filter(finding -> finding.code() == ProblemCode.WAL_KEPT && finding.tone() != Tone.GOOD)
        .map(Finding::problem)
        .toList();
  }
}
