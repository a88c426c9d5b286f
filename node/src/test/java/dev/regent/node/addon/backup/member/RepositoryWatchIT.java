package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.TakeoverMark;
import dev.regent.node.observation.doctor.check.Archiving;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.node.postgres.values.WalUsage.Archive;
import dev.regent.protocol.messages.MemberStatus;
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

/** Moves a real stanza between two database systems. */
@NeedsPostgres
@Area("backup")
class RepositoryWatchIT {
  @TempDir Path folder;

  @Test
  void theStanzaFollowsOnlyARestoreAndARollbackAndTheTimeBetweenThemIsAGap() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary();
        BackedUp two = new BackedUp("two", folder)) {
      Instant backedUp = one.backUp().stop();
      assertThat(reported(one).backup()).as("not the other tool's backup").contains(backedUp);
      assertThat(findings(reported(one))).containsExactly(ProblemCode.ARCHIVING_FAILED);
      one.member.ask("stop", one.member.postgres.server().stop());
      two.member.asFirstPrimary();
      TakeoverMark mark = new TakeoverMark(two.member.settings.dataDirectory());

      mark.set("1");
      assertThat(problems(two, List.of())).containsExactly(ProblemCode.BACKUP_REPOSITORY_FOREIGN);
      assertThat(one.repository.stanza().systems()).hasSize(1);

      assertThat(findings(reported(two)))
          .containsExactly(ProblemCode.ARCHIVING_FAILED, ProblemCode.BACKUP_OVERDUE);
      mark.set(systemId(one));
      assertThat(findings(reported(two))).as("the stanza was just upgraded").isEmpty();
      assertThat(problems(two, List.of())).isEmpty();
      Instant onOtherSystem = Instant.now();
      two.member.ask(
          "kill", two.member.postgres.server().kill()); // It has archived no WAL segment.
      one.member.ask("start", one.member.postgres.server().start());
      one.member.promote(new Epoch(2));
      assertThat(problems(one, List.of())).containsExactly(ProblemCode.BACKUP_REPOSITORY_FOREIGN);

      // After regent upgrade --back or regent restore --undo, the cluster has had both systems.
      assertThat(problems(one, List.of(systemId(two)))).isEmpty();
      assertThat(one.repository.stanza().systems().values())
          .extracting(ArchivedSystem::id)
          .containsExactly(systemId(one), systemId(two), systemId(one));

      one.archiveNow();
      assertThatThrownBy(() -> one.repository.catalog().plan(onOtherSystem))
          .hasMessageContaining("gap");
    }
  }

  /** Five restores that are undone lead to the archive IDs 1, 3, 5, 7, 9 and 11. */
  @Test
  void earlierTimesStayRestorableWhenARollbackLeadsToALongerArchiveId() throws Exception {
    String settings =
        "backup.repository = \"%s\", postgres.settings.wal_keep_size = 1GB"
            .formatted(folder.resolve("repository"));
    try (BackedUp one = new BackedUp("one", folder, settings).asFirstPrimary()) {
      Backup backup = one.backUp();
      Instant before = one.commit("create table orders as select 1 as id");
      one.commit("drop table orders");
      one.archiveNow();
      for (int id = 2; id <= 9; id++) {
        upgradeStanza(one, Integer.toString(id));
      }
      assertThat(problems(one, List.of("9"))).isEmpty();
      assertThat(one.repository.stanza().systems().lastKey()).isEqualTo(10);

      one.member.ask("stop", one.member.postgres.server().stop());
      one.member.ask("start", one.member.postgres.server().start());
      one.member.promote(new Epoch(2));
      one.archiveNow();

      Repository uncached = Repository.of(one.repository.settings());
      assertThat(uncached.catalog().plan(before).backup()).isEqualTo(backup);
    }
  }

  @Test
  void expiryKeepsTheWalThatABackupNeedsAfterARollback() throws Exception {
    String options =
        "backup.options { repo1-retention-full-type = count, repo1-retention-full = 2 }";
    try (BackedUp one =
        new BackedUp("one", folder, BackedUp.repositoryAnd(folder, options)).asFirstPrimary()) {
      Backup first = one.backUp();
      upgradeStanza(one, "2");
      assertThat(problems(one, List.of("2"))).isEmpty();
      Instant afterRollback = one.commit("create table sale as select 7 as id");
      one.commit("drop table sale");
      one.backUp();
      assertThat(one.numbers(afterRollback, "app")).containsExactly("7");

      one.backUp();
      one.backUp();
      assertThat(one.repository.stanza().backups()).hasSize(2).doesNotContain(first);
      assertThat(one.repository.hasHad(first.label())).isTrue();
      assertThat(folder.resolve("repository/archive/regent")).isDirectoryNotContaining("glob:**-1");
    }
  }

  /** Gives the stanza to a system that consists only of a control file. */
  private void upgradeStanza(BackedUp on, String systemId) throws Exception {
    int major = on.repository.stanza().current().orElseThrow().major();
    Path data = folder.resolve("system-" + systemId);
    Files.createDirectories(data.resolve("global"));
    Files.write(data.resolve(ControlFile.PATH), ControlFile.identifying(systemId, major, 16 << 20));
    on.repository
        .pgBackRest()
        .run(
            List.of(
                "stanza-upgrade",
                "--no-online",
                "--pg1-path=" + data,
                "--pg-version-force=" + major));
  }

  /** Reads the repository as the primary of a cluster that has also had the given systems. */
  private static List<ProblemCode> problems(BackedUp on, List<String> earlierSystems)
      throws Exception {
    Watched watched = new Watched(on);
    assertThat(watched.watch.read(on.repository, watched.status(earlierSystems), false))
        .isPresent();
    return watched.problems.all().stream().map(Finding::code).toList();
  }

  /** Corrects PostgreSQL's report that archiving fails, and that another tool takes backups. */
  private static Archive reported(BackedUp on) throws Exception {
    Watched watched = new Watched(on);
    MemberStatus status = watched.status(List.of());
    assertThat(watched.watch.read(on.repository, status, false)).isPresent();
    long later = Instant.now().plusSeconds(60).getEpochSecond();
    return new BackupReport(watched.watch, watched.problems)
        .describe(new Archive(0, 0, 3, true, 1, later, true), status, on.repository.settings());
  }

  private static List<ProblemCode> findings(Archive archive) {
    return Archiving.of(new WalUsage(List.of(), Optional.of(archive)), Duration.ofDays(8)).stream()
        .map(Finding::code)
        .toList();
  }

  private static String systemId(BackedUp on) throws Exception {
    return ControlFile.of(on.member.settings.dataDirectory()).systemId();
  }
}
