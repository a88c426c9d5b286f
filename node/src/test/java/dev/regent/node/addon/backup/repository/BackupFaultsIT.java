package dev.regent.node.addon.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.restore.Verifier;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.runtime.Program;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Takes backups under unfavorable conditions. */
@NeedsPostgres
@Area("backup")
class BackupFaultsIT {
  @TempDir Path folder;

  @Test
  void settingsForApplicationsAffectNeitherABackupNorARestore() throws Exception {
    String settings =
        """
        postgres.settings {
          idle_session_timeout = 50ms, statement_timeout = 1ms, lock_timeout = 1ms
          default_transaction_read_only = on, default_transaction_isolation = serializable
        }""";
    try (BackedUp one =
        new BackedUp("one", folder, BackedUp.repositoryAnd(folder, settings)).asFirstPrimary()) {
      one.commit("create table sale as select 7 as id");
      one.commit("alter database app set session_preload_libraries = missing");
      Backup backup = one.backUp();

      assertThat(one.numbers(backup.stop(), "app")).containsExactly("7");
      assertThat(
              new Verifier(RepositoryWriter.onPrimary(one.repository), line -> {})
                  .verify(() -> {})
                  .verification()
                  .failure())
          .isEmpty();
    }
  }

  @Test
  void aBackupThatHangsIsCanceledAndReleasesItsLock() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      Repository impatient = BackedUp.impatient(one.repository);
      long checkpointer = one.processOf("checkpointer");
      Processes.signal("STOP", checkpointer);
      try {
        assertThatThrownBy(() -> LiveCluster.onPrimary(impatient).backUp("full", line -> {}))
            .hasMessageContainingAll("started on one at 2", "made no progress for 5.0 s");
      } finally {
        Processes.signal("CONT", checkpointer);
      }

      assertThat(one.backUp().isFull()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "Restoring backup, /bundle/1, pgbackrest restore",
    "Replaying WAL to, /archive.info, the replay of WAL"
  })
  void aRestoreTestThatHangsIsCanceledAndDoesNotCountAgainstTheBackup(
      String step, String name, String subject) throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.backUp();
      File file;
      try (Stream<Path> files = Files.walk(folder.resolve("repository"))) {
        file = files.filter(it -> it.toString().endsWith(name)).findFirst().orElseThrow().toFile();
      }
      // A process that opens the pipe hangs, as on a dead mount.
      File pipe = folder.resolve("pipe").toFile();
      assertThat(Program.of("mkfifo", pipe.toString()).run(Duration.ofMinutes(1))).hasValue(0);
      Path kept = Files.copy(file.toPath(), folder.resolve("kept"));
      Verifier verifier =
          new Verifier(
              RepositoryWriter.onPrimary(BackedUp.impatient(one.repository)),
              line -> {
                if (line.startsWith(step)) {
                  assertThat(pipe.renameTo(file)).isTrue();
                }
              });

      assertThatThrownBy(() -> verifier.verify(() -> {}))
          .hasMessage(subject + " was canceled, because it made no progress for 5.0 s");

      Files.move(kept, file.toPath(), StandardCopyOption.ATOMIC_MOVE);
      assertThat(one.repository.stanza().lastVerification()).isEmpty();
    }
  }

  @Test
  void aCommandThatIsSlowWithOneLargeFileIsNotCanceled() throws Exception {
    String slow = "for i in 1 2 3 4 5 6 7 8; do head -c $0 /dev/zero >/dev/null; sleep 1; done";
    IntFunction<PgBackRest> copying =
        bytes ->
            new PgBackRest(
                List.of("sh", "-c", slow, Integer.toString(bytes)),
                Map.of(),
                List.of(),
                new StallWatch.Limits(Duration.ofSeconds(3), 0));

    copying.apply(2 << 20).copy(List.of("backup"), percent -> {}, () -> {});
    assertThatThrownBy(() -> copying.apply(100).copy(List.of("backup"), percent -> {}, () -> {}))
        .hasMessageContaining("made no progress");
  }

  @Test
  void theResultOfATestWaitsForARunningBackupAndSurvivesIt() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      Backup tested = one.backUp();
      Backup.Verification failed =
          new Backup.Verification(tested.stop(), Duration.ZERO, Optional.of("a b=c"));
      FutureTask<Backup> running = new FutureTask<>(one::backUp);
      CountDownLatch isWaiting = new CountDownLatch(1);
      FutureTask<Boolean> recording =
          new FutureTask<>(
              () -> {
                RepositoryWriter.onPrimary(one.repository)
                    .record(tested, failed, line -> isWaiting.countDown());
                return true;
              });
      long checkpointer = one.processOf("checkpointer");
      Processes.signal("STOP", checkpointer);
      try {
        Thread.startVirtualThread(running);
        one.awaitCheckpointRequest();
        Thread.startVirtualThread(recording);
        assertThat(isWaiting.await(2, TimeUnit.MINUTES)).isTrue();
      } finally {
        Processes.signal("CONT", checkpointer);
      }
      running.get();
      recording.get();

      assertThat(one.repository.stanza().unresolvedFailure()).contains(failed);
    }
  }

  @Test
  void aLabelFromAnotherTimeZoneDoesNotBlockTheNextBackup() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.repository
          .pgBackRest()
          .with("TZ", "UTC-9")
          .copy(List.of("backup"), percent -> {}, () -> {});

      assertThat(one.backUp()).isEqualTo(one.repository.stanza().backups().get(1));
    }
  }

  @Test
  void aLabelFromAClockThatWasYearsAheadBlocksNoKindOfBackup() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.repository
          .pgBackRest()
          .with("TZ", LabelZone.write(Duration.ofDays(3650), one.repository.settings().folder()))
          .copy(List.of("backup"), percent -> {}, () -> {});
      assertThat(one.repository.stanza().backups().getFirst().label())
          .isGreaterThan(Integer.toString(Year.now(ZoneOffset.UTC).getValue() + 9));

      for (String type : List.of("diff", "full", "incr")) {
        Instant before = Instant.now();
        Backup backup = LiveCluster.onPrimary(one.repository).backUp(type, line -> {});
        assertThat(backup.type()).isEqualTo(type);
        assertThat(backup.stop()).isBetween(before, Instant.now());
      }
    }
  }

  @Test
  void parallelArchivingNeverReplacesAHistoryFileByAnEmptyOne() throws Exception {
    String lines =
        BackedUp.repositoryAnd(folder, "backup.options { archive-async = y, process-max = 4 }");
    try (BackedUp one = new BackedUp("one", folder, lines).asFirstPrimary()) {
      one.archiveNow();
      Path archive;
      try (Stream<Path> files = Files.list(folder.resolve("repository/archive/regent"))) {
        archive = files.filter(Files::isDirectory).findFirst().orElseThrow();
      }
      Path real = Files.writeString(archive.resolve("00000005.history"), "2\t0/1000000\tx\n");
      one.member.ask("stop", one.member.postgres.server().stop());
      one.member.ask("start", one.member.postgres.server().start());
      one.member.promote(new Epoch(6));
      one.archiveNow();

      assertThat(archive.resolve("00000004.history")).isEmptyFile();
      assertThat(real).isNotEmptyFile();
    }
  }

  /** A crash can leave such a file, which stops the asynchronous uploads of pgBackRest 2.59.0. */
  @Test
  void anEmptyBackupHistoryFileDoesNotStopParallelArchiving() throws Exception {
    String lines = BackedUp.repositoryAnd(folder, "backup.options.archive-async = y");
    try (BackedUp one = new BackedUp("one", folder, lines).asFirstPrimary()) {
      one.archiveNow();
      String name = "000000010000000000000001.00000028.backup";
      Path wal = one.member.settings.dataDirectory().resolve("pg_wal");
      Files.createFile(wal.resolve(name));
      Path marker = Files.createFile(wal.resolve("archive_status/" + name + ".ready"));

      one.archiveNow();
      new Await().until(Duration.ofMinutes(2), () -> !Files.exists(marker));
      one.archiveNow();

      assertThat(
              one.member.superuserText(
                  "select last_failed_wal is distinct from '%s' from pg_stat_archiver"
                      .formatted(name)))
          .isEqualTo("t");
    }
  }

  @Test
  void aCatalogWaitsForASegmentWhoseUploadFinishesAfterLaterOnes() throws Exception {
    String lines = BackedUp.repositoryAnd(folder, "backup.options.archive-async = y");
    try (BackedUp one = new BackedUp("one", folder, lines).asFirstPrimary()) {
      one.backUp();
      one.commit("create table sale (id int)");
      String slow = one.member.superuserText("select pg_walfile_name(pg_current_wal_insert_lsn())");
      one.archiveNow();
      one.archiveNow();
      Path file;
      try (Stream<Path> files = Files.walk(folder.resolve("repository"))) {
        file = files.filter(it -> it.toString().contains(slow + "-")).findFirst().orElseThrow();
      }
      Path uploading = Files.move(file, folder.resolve("uploading"));
      FutureTask<Catalog> catalog = new FutureTask<>(one.repository::catalog);
      Thread reader = Thread.ofPlatform().start(catalog);
      Callable<Boolean> isPausing =
          () ->
              Stream.of(reader.getStackTrace()).anyMatch(it -> it.getMethodName().equals("sleep"));

      new Await(Duration.ofMillis(10)).until(Duration.ofMinutes(2), isPausing);
      Files.move(uploading, file);
      assertThat(catalog.get().reachesEnd()).isTrue();
    }
  }
}
