package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.member.RepositoryWatch.View;
import dev.regent.node.addon.backup.repository.BackupSection;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.disk.Folders;
import dev.regent.node.observation.doctor.check.Archiving;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.node.postgres.values.WalUsage.Archive;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes the repository away from a real primary, or replaces it. */
@NeedsPostgres
@Area("backup")
class RepositoryOutageIT {
  /** With the paths of a test, PostgreSQL 15 has no space for all parts of archive_command. */
  private static final int VERSION = 17;

  @TempDir Path folder;

  private Path repository() {
    return folder.resolve("repository");
  }

  /** Replaces the repository by another directory, and keeps it under the given name. */
  private void swap(String kept, String other) throws Exception {
    Files.move(repository(), folder.resolve(kept));
    Files.move(Files.createDirectories(folder.resolve(other)), repository());
  }

  @Test
  void aMissingRepositoryIsNotReplacedEvenByAStandbyThatHasNeverSeenIt() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary();
        BackedUp two = new BackedUp("two", folder)) {
      one.backUp();
      assertThat(new Watched(one).findings()).isEmpty();
      two.member.asStandbyOf(one.member);
      swap("unmounted", "empty");
      one.member.ask("stop", one.member.postgres.server().stop());
      two.member.promote(new Epoch(2));
      Watched watched = new Watched(two);

      assertThat(watched.findings())
          .singleElement()
          .asString()
          .contains(
              "BACKUP_REPOSITORY_UNAVAILABLE", "lost this cluster's stanza", "regent backup init");
      Instant during = two.commit("create table sale as select 7 as id");
      two.commit("drop table sale");
      watched.fillSegments(1);
      assertThat(repository()).isEmptyDirectory();

      swap("empty", "unmounted");
      two.archiveNow();
      assertThat(watched.findings()).isEmpty();
      assertThat(two.numbers(during, "app")).containsExactly("7");

      swap("lost", "empty");
      watched.watch.startAgain(two.repository, watched.status(List.of()));
      assertThat(two.repository.stanza().exists()).isTrue();
      assertThat(new Watched(two).findings()).isEmpty();
    }
  }

  @Test
  void aChangedSettingStartsANewRepository() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      Watched watched = new Watched(one);
      assertThat(watched.findings()).isEmpty();
      String lines = BackedUp.repositoryAnd(folder, "backup.stanza = other");
      Repository other =
          Repository.ofNode(
              BackupSection.read(
                  BackedUp.configuration("one", folder, one.member.settings.port(), lines)));

      assertThat(watched.watch.read(other, watched.status(List.of()), false).filter(View::isOwn))
          .isPresent();
    }
  }

  @Test
  void anotherRepositoryOfTheSameDatabaseIsRejectedAndLeavesNoGap() throws Exception {
    String lines = BackedUp.repositoryAnd(folder, "");
    try (BackedUp one = new BackedUp("one", folder, lines, VERSION).asFirstPrimary()) {
      Watched watched = new Watched(one);
      // Version 0.4.0 left such a stanza below the mount point.
      swap("real", "hidden");
      one.repository.pgBackRest().run(List.of("stanza-create"));
      swap("hidden", "real");
      String label = one.backUp().label();
      assertThat(watched.findings()).isEmpty();

      swap("real", "hidden");
      Instant unnoticed = one.commit("create table sale as select 7 as id");
      one.archiveNow();
      assertThat(watched.findings())
          .singleElement()
          .asString()
          .contains("has never had backup " + label);
      Instant noticed = one.commit("insert into sale values (8)");
      watched.fillSegments(1);
      Path error = one.member.settings.dataDirectory().resolve(WalUsage.ARCHIVE_ERROR);
      watched.awaitArchiver(
          () -> Files.exists(error) && Files.readString(error).contains("stop file"));

      swap("hidden", "real");
      assertThat(watched.findings()).isEmpty();
      one.archiveNow();
      assertThat(one.numbers(unnoticed, "app")).containsExactly("7");
      assertThat(one.numbers(noticed, "app")).containsExactly("7", "8");
    }
  }

  @Test
  void aLimitThatIsSetAfterARepositoryWasRejectedProtectsTheDisk() throws Exception {
    String lines = BackedUp.repositoryAnd(folder, "");
    try (BackedUp one = new BackedUp("one", folder, lines, VERSION).asFirstPrimary()) {
      Watched watched = new Watched(one);
      swap("real", "hidden");
      one.repository.pgBackRest().run(List.of("stanza-create"));
      swap("hidden", "real");
      one.backUp();
      assertThat(watched.findings()).isEmpty();
      swap("real", "hidden");
      assertThat(watched.findings()).singleElement().asString().contains("has never had backup");
      assertThat(one.repository.settings().stopFile()).exists();

      swap("hidden", "empty");
      lines = BackedUp.repositoryAnd(folder, "backup.options.archive-push-queue-max = 8MiB");
      Repository limited =
          Repository.ofNode(
              BackupSection.read(
                  BackedUp.configuration("one", folder, one.member.settings.port(), lines)));
      assertThat(watched.watch.read(limited, watched.status(List.of()), false)).isEmpty();

      assertThat(limited.settings().stopFile()).doesNotExist();
      watched.fillSegments(4);
      watched.awaitArchiver(() -> watched.waitingFiles() <= 2);
    }
  }

  /** The manual warns that older versions do not enforce the limit in this case. */
  @Test
  @Area("newest-backrest")
  void theLimitAppliesToParallelArchivingOfAFailingSegmentFromVersion259() throws Exception {
    String lines =
        BackedUp.repositoryAnd(
            folder, "backup.options { archive-async = y, archive-push-queue-max = 32MiB }");
    try (BackedUp one = new BackedUp("one", folder, lines, VERSION).asFirstPrimary()) {
      assumeTrue(one.repository.pgBackRest().isAtLeast(59), "SKIPPED: needs pgBackRest 2.59");
      Watched watched = new Watched(one);
      one.backUp();
      one.commit("create table sale (id int)");
      String failing =
          one.member.superuserText("select pg_walfile_name(pg_current_wal_insert_lsn())");
      Path archive = Folders.list(folder.resolve("repository/archive/regent"), "*-1").getFirst();
      Files.createFile(
          archive
              .resolve(failing.substring(0, 16))
              .resolve(failing + "-" + "0".repeat(40) + ".zst"));

      watched.fillSegments(12);

      watched.awaitArchiver(() -> watched.waitingFiles() <= 8);
    }
  }

  @Test
  void discardedWalIsReportedDuringTheOutageAndUntilTheNextBackup() throws Exception {
    String lines = BackedUp.repositoryAnd(folder, "backup.options.archive-push-queue-max = 8MiB");
    try (BackedUp one = new BackedUp("one", folder, lines, VERSION).asFirstPrimary()) {
      Watched watched = new Watched(one);
      one.backUp();
      assertThat(watched.findings()).isEmpty();

      swap("unmounted", "empty");
      watched.fillSegments(4);
      watched.awaitArchiver(() -> watched.waitingFiles() <= 2);
      assertThat(watched.findings())
          .extracting(Finding::problem)
          .anyMatch(it -> it.contains("has discarded WAL"));
      assertThat(findings(watched, one, true, Instant.now()))
          .singleElement()
          .asString()
          .contains("is then discarded");

      swap("empty", "unmounted");
      assertThat(watched.findings())
          .singleElement()
          .asString()
          .contains("cannot be replayed to the present");
      one.backUp();
      assertThat(watched.findings()).isEmpty();
    }
  }

  @Test
  void stalledArchivingAnOverdueBackupAndANewTablespaceAreReported() throws Exception {
    try (BackedUp one =
        new BackedUp("one", folder, BackedUp.repositoryAnd(folder, "backup.interval = 1h"))
            .asFirstPrimary()) {
      Watched watched = new Watched(one);
      one.backUp();
      assertThat(watched.findings()).isEmpty();
      assertThat(findings(watched, one, false, Instant.now().minus(Duration.ofMinutes(119))))
          .isEmpty();
      assertThat(findings(watched, one, false, Instant.now().minus(Duration.ofMinutes(121))))
          .extracting(Finding::code)
          .containsExactly(ProblemCode.BACKUP_OVERDUE);

      long archiver = one.processOf("archiver");
      Processes.signal("STOP", archiver);
      try {
        watched.fillSegments(1);
        assertThat(watched.findings()).isEmpty();
        Instant later = Instant.now().plus(Duration.ofMinutes(6));
        assertThat(
                BackupFindings.of(
                    watched.watch,
                    watched.status(List.of()),
                    one.repository.settings().schedule(),
                    later))
            .singleElement()
            .asString()
            .contains("no WAL has been archived since");
      } finally {
        Processes.signal("CONT", archiver);
      }
    }
  }

  @Test
  void theTimeFromCreateTablespaceToTheNextBackupIsAGapEvenIfTheTablespaceIsDropped()
      throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      Watched watched = new Watched(one);
      one.backUp();
      Instant before = one.commit("create table sale as select 7 as id");
      one.commit("select pg_sleep(1.1)"); // The gap begins a second before the creation.
      Instant after =
          one.commit(
              "create tablespace fast location '%s'"
                  .formatted(Files.createDirectory(folder.resolve("fast"))));
      one.archiveNow();
      assertThat(watched.findings()).singleElement().asString().contains("tablespace was created");

      one.commit("drop tablespace fast");
      assertThat(watched.findings()).singleElement().asString().contains("tablespace was created");
      one.backUp();
      one.archiveNow();

      assertThat(watched.findings()).isEmpty();
      Catalog catalog = one.repository.catalog();
      assertThat(catalog.canRestore(before)).isTrue();
      assertThat(catalog.canRestore(after)).isFalse();
      assertThat(catalog.ranges()).hasSize(2);
      for (Catalog.Range range : catalog.ranges()) {
        assertThat(one.dump(range.until(), "app")).anyMatch(line -> line.contains("sale"));
      }
    }
  }

  /** Returns the findings about the archiver if the last backup ended at the given time. */
  private static List<Finding> findings(
      Watched watched, BackedUp on, boolean isFailing, Instant lastBackup) throws Exception {
    Archive reported =
        new BackupReport(watched.watch, watched.problems)
            .describe(
                new Archive(0, 0, 0, isFailing, 0, 0, true),
                watched.status(List.of()),
                on.repository.settings());
    Archive aged =
        new Archive(
            0,
            0,
            0,
            reported.failing(),
            0,
            lastBackup.getEpochSecond(),
            true,
            false,
            reported.overdue(),
            reported.discards());
    return Archiving.of(new WalUsage(List.of(), Optional.of(aged)), Duration.ofDays(8));
  }
}
