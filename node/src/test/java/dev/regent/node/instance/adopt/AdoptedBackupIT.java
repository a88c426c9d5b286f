package dev.regent.node.instance.adopt;

import static dev.regent.node.instance.adopt.AdoptedStandbyIT.found;
import static dev.regent.node.instance.adopt.AdoptedStandbyIT.isInterrupted;
import static dev.regent.node.instance.adopt.AdoptedStandbyIT.joins;
import static dev.regent.node.instance.adopt.AdoptedStandbyIT.keepsake;
import static dev.regent.node.instance.adopt.AdoptedStandbyIT.mark;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.FormerServer;
import dev.regent.node.instance.OddBinaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.instance.copy.ProgramBaseBackup;
import dev.regent.node.postgres.config.Conninfo;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.node.settings.Tls;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A base backup is adopted in place as a standby's copy, if it fits the primary's history. */
@NeedsPostgres
@Area("postgres")
class AdoptedBackupIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  @TempDir Path folder;

  /** Takes a base backup into another member's data directory, as an operator would. */
  private static void backUp(
      TestMember source, Path binaries, String user, TestMember to, String... options)
      throws Exception {
    List<String> command = new ArrayList<>(List.of(ProgramBaseBackup.PROGRAM));
    Secrets secrets = new Secrets(source.settings.secrets(), source.settings.dataDirectory());
    Tls asTheServerHasIt = new Tls(false, Path.of(""), Path.of("/spare"));
    command.add(
        "--dbname=%s user=%s"
            .formatted(
                new Conninfo(
                        secrets, asTheServerHasIt, () -> false, () -> ConnectionTimeouts.DEFAULT)
                    .of(source.upstream(), "backup"),
                user));
    command.add("--pgdata=" + to.settings.dataDirectory());
    command.add("--checkpoint=fast");
    command.addAll(List.of(options));
    new Commands(binaries).run(LIMIT, command);
    Files.createFile(keepsake(to));
  }

  private static void backUp(TestMember source, TestMember to, String... options) throws Exception {
    backUp(source, source.settings.binaries(), "replicator", to, options);
  }

  @ParameterizedTest(name = "of the {0}, WAL: {1}")
  @CsvSource({"primary, stream", "primary, none", "standby, stream"})
  void backupOfAMemberIsAdoptedInPlace(String of, String wal) throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder);
        TestMember three = TestMember.member("three", folder).asStandbyOf(one)) {
      one.app("create table before as select generate_series(1, 100000) as n");
      one.checkpoint();
      backUp(of.equals("primary") ? one : three, two, "--wal-method=" + wal);
      one.app("create table later as select 7 as n");
      mark(two, false);
      isInterrupted(two, one);

      joins(two, one);

      assertThat(keepsake(two)).exists();
      assertThat(two.copy()).isNotIn(one.copy(), three.copy());
      assertThat(FormerServer.text(two.app(), "select count(*) from before")).isEqualTo("100000");
    }
  }

  /** The backup does not say where its timeline began. */
  @Test
  void s13BackupOfAStandbyWithoutAHistoryIsReplacedByAClone() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder);
        TestMember three = TestMember.member("three", folder).asStandbyOf(one)) {
      backUp(three, two, "--wal-method=none");
      one.app("create table later as select 7 as n");
      mark(two, false);

      joins(two, one);

      assertThat(keepsake(two)).doesNotExist();
    }
  }

  /** The backup's WAL spans two timelines, and restore tools leave a recovery.signal. */
  @Test
  void backupFromBeforeTheClusterWasFoundedIsAdoptedInPlace() throws Exception {
    try (TestMember one = TestMember.member("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      FormerServer primary = FormerServer.make(one, "wal_keep_size = '128MB'").start();
      Path binaries = one.settings.binaries();
      backUp(one, binaries, FormerServer.OWNER, two, "--wal-method=none");
      Files.createFile(two.settings.dataDirectory().resolve("recovery.signal"));
      primary.run("postgres", "create table t as select generate_series(1, 200000) as n");
      primary.stop();
      mark(two, false);
      found(one);
      isInterrupted(two, one);

      joins(two, one);

      assertThat(keepsake(two)).exists();
    }
  }

  @Test
  void backupWhoseWalIsGoneIsReplacedByAClone() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      backUp(one, two, "--wal-method=stream");
      one.app("create table later as select 7 as n");
      try (Session session = one.superuser()) {
        for (int i = 0; i < 20; i++) { // More than wal_keep_size.
          session.run("select pg_logical_emit_message(true, '', repeat('x', 16 << 20))");
        }
        session.run("checkpoint");
      }
      mark(two, false);

      joins(two, one);

      assertThat(keepsake(two)).doesNotExist();
    }
  }

  /** The backup begins in the common history, and ends in WAL that only the old primary has. */
  @Test
  void s13BackupThatEndsOnADivergedTimelineIsReplacedByAClone() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder);
        TestMember three = TestMember.member("three", folder).asStandbyOf(one)) {
      one.app("create table later as select 7 as n");
      Path slow = OddBinaries.copyingSlowly(two);
      Path begun = two.settings.dataDirectory().resolve("base");
      CompletableFuture<Void> backup =
          CompletableFuture.runAsync(
              () -> {
                try {
                  backUp(one, slow, "replicator", two, "--wal-method=stream");
                } catch (Exception e) {
                  throw new IllegalStateException(e);
                }
              },
              Thread::startVirtualThread);
      new Await(POLL_INTERVAL).until(LIMIT, () -> Files.exists(begun));
      three.ask("detach", three.postgres.replication().detach());
      three.promote(new Epoch(2));
      one.app("create table lost as select generate_series(1, 100000) as n");
      assertThat(backup).isNotDone();
      backup.join();
      one.ask("kill", one.postgres.server().kill());
      mark(two, false);

      two.cloneFrom(three);
      assertThat(keepsake(two)).doesNotExist();
      assertThat(two.ask("start", two.postgres.server().start()).timeline()).isEqualTo(3);
    }
  }
}
