package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.Backup.Verification;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.catalog.SegmentSummary;
import dev.regent.node.addon.backup.catalog.Stamp;
import dev.regent.node.addon.backup.catalog.Stanza;
import dev.regent.node.addon.backup.catalog.WalArchive;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduleTest {
  private static final ArchivedSystem SYSTEM = new ArchivedSystem("1", 17);
  private static final Duration WEEK = Duration.ofDays(7);
  private static final Schedule DAILY =
      new Schedule(
          new BackupSettings.Schedule(
              LocalTime.of(1, 0), Optional.of(Duration.ofDays(1)), WEEK, Optional.of(WEEK)));

  @Test
  void oneBackupIsDueInEachIntervalAndOneAWeekIsFull() {
    Stanza first = stanza(SYSTEM, backup("full", "01T01:05", ""));

    assertThat(due(first, "02T00:59")).isEmpty();
    assertThat(due(first, "02T01:00")).isEqualTo("diff, expires");
    assertThat(due(first, "07T01:00")).isEqualTo("diff, expires");
    assertThat(due(first, "08T01:00")).isEqualTo("full, expires");
  }

  @Test
  void theFirstBackupOfADatabaseIsImmediateAndExpiresNothing() {
    ArchivedSystem upgraded = new ArchivedSystem("2", 18);

    assertThat(due(stanza(SYSTEM), "01T12:00")).isEqualTo(LiveCluster.FULL_IF_MISSING);
    assertThat(due(stanza(upgraded, backup("full", "01T01:05", "")), "01T12:00"))
        .isEqualTo(LiveCluster.FULL_IF_MISSING);
  }

  @Test
  void aTestIsDueForTheFirstBackupAndThenOnceInItsInterval() {
    Stanza tested =
        stanza(SYSTEM, backup("full", "01T01:05", "ok"), backup("diff", "02T01:05", ""));

    assertThat(
            DAILY.isVerificationDue(stanza(SYSTEM, backup("full", "01T01:05", "")), at("01T01:06")))
        .isTrue();
    assertThat(DAILY.isVerificationDue(tested, at("08T01:00"))).isFalse();
    assertThat(DAILY.isVerificationDue(tested, at("08T01:10"))).isTrue();
  }

  @Test
  void afterAFailedTestTheNextBackupIsFullKeepsTheOthersAndIsTested() {
    Backup bad = backup("full", "01T01:05", "damaged");

    assertThat(DAILY.isVerificationDue(stanza(SYSTEM, bad), at("01T12:00"))).isFalse();
    assertThat(due(stanza(SYSTEM, bad), "02T01:00")).isEqualTo("full");
    assertThat(
            DAILY.isVerificationDue(
                stanza(SYSTEM, bad, backup("full", "02T01:05", "")), at("02T01:06")))
        .isTrue();
  }

  @Test
  void theStatusBeginsWithAFailedTestAndOmitsAnEarlierOneThatPassed() throws Exception {
    Stanza stanza =
        stanza(SYSTEM, backup("full", "01T01:05", "ok"), backup("full", "02T01:05", "damaged"));
    WalArchive unused =
        new WalArchive() {
          @Override
          public String history(ArchivedSystem system, int timeline) {
            throw new AssertionError();
          }

          @Override
          public SegmentSummary read(
              ArchivedSystem system, WalSegment segment, Lsn before, Consumer<Stamp> stamps) {
            throw new AssertionError();
          }
        };

    assertThat(BackupReport.status(new Catalog(stanza, Map.of(), unused)).text())
        .startsWith("the last restore test failed; ")
        .doesNotContain("verified");
  }

  @Test
  void nothingExpiresUntilARestoreTestPassesAgain() {
    Backup bad = backup("full", "01T01:05", "damaged");

    assertThat(due(stanza(SYSTEM, bad, backup("diff", "01T09:00", "")), "02T01:00"))
        .isEqualTo("full");
    assertThat(due(stanza(SYSTEM, bad, backup("full", "01T09:00", "")), "02T01:00"))
        .isEqualTo("diff");
    assertThat(due(stanza(SYSTEM, bad, backup("full", "01T09:00", "ok")), "02T01:00"))
        .isEqualTo("diff, expires");
  }

  @Test
  void thePrimaryTakesTheBackupIfTheStandbyIsDownOrLateOrLacksTls() {
    ClusterStatus healthy =
        Statuses.status(Statuses.primary(true), Statuses.standby(Statuses.COPY_OF_S));

    assertThat(takers(healthy, true, 300)).containsExactly("s");
    assertThat(takers(healthy, true, 301)).containsExactly("p", "s");
    assertThat(takers(healthy, false, 0)).containsExactly("p");
    assertThat(takers(Statuses.status(Statuses.primary(true)), true, 0)).containsExactly("p");
    assertThat(takers(Statuses.status(Statuses.standby(Statuses.COPY_OF_S)), true, 301)).isEmpty();
  }

  @Test
  void aBackupWaitsFiveMinutesForTheRestartThatTurnsOnArchiving() {
    IOException off = BackupException.reported("", "ERROR: [087]: archive_mode must be enabled");

    assertThat(problem(off, Duration.ofSeconds(299))).isEmpty();
    assertThat(problem(off, Duration.ofMinutes(5)).orElseThrow().toString())
        .contains("regent restart --pending");
    assertThat(problem(new IOException("disk full"), Duration.ZERO)).isPresent();
  }

  @Test
  void aStandbyWaitsForTheBackupThatThePrimaryIsTaking() {
    IOException locked =
        BackupException.reported(
            "",
            "WARN: unable to check pg2: [LockAcquireError] raised from remote-0 tls protocol"
                + " ERROR: [056]: unable to find primary cluster - cannot proceed");

    assertThat(problem(locked, Duration.ofDays(1))).isEmpty();
    assertThat(problem(locked, Duration.ofHours(25)).orElseThrow().problem())
        .contains("due since 2031-01-01 01:00:00+00", "holds the lock");
  }

  @Test
  void aRestoreTestIsOverdueAfterTwoIntervals() {
    Stanza tested =
        stanza(SYSTEM, backup("full", "01T01:05", ""), backup("full", "02T01:05", "ok"));
    Stanza untested = stanza(SYSTEM, backup("full", "01T01:05", ""));

    assertThat(BackupFindings.ofOverdueTest(tested, DAILY.settings(), at("16T01:00"))).isEmpty();
    assertThat(
            BackupFindings.ofOverdueTest(tested, DAILY.settings(), at("16T01:10"))
                .map(Finding::code))
        .contains(ProblemCode.BACKUP_NOT_VERIFIED);
    assertThat(BackupFindings.ofOverdueTest(untested, DAILY.settings(), at("15T01:10")))
        .isPresent();
  }

  @Test
  void aFullBackupWithAFutureTimeIsNoBaseAndItsTestDoesNotPostponeTheNext() {
    Stanza stanza =
        stanza(SYSTEM, backup("full", "31T01:05", "ok"), backup("diff", "01T01:05", ""));

    assertThat(due(stanza, "02T01:00")).isEqualTo("full, expires");
    assertThat(DAILY.isVerificationDue(stanza, at("01T02:00"))).isTrue();
    assertThat(
            BackupFindings.ofReplacedFutureBackup(stanza.backups(), at("01T02:00"))
                .map(Finding::code))
        .contains(ProblemCode.BACKUP_IN_FUTURE);
  }

  @Test
  void aTestWithAFutureTimeDoesNotHideTheResultOfALaterOne() {
    assertThat(
            stanza(SYSTEM, backup("full", "31T01:05", "ok"), backup("full", "01T01:05", "damaged"))
                .unresolvedFailure())
        .isPresent();
    assertThat(
            stanza(SYSTEM, backup("full", "31T01:05", "damaged"), backup("full", "01T01:05", "ok"))
                .unresolvedFailure())
        .isEmpty();
  }

  @Test
  void walMayWaitFiveMinutesForTheSecondRepository() {
    assertThat(SecondReport.ofLag(Duration.ofMinutes(5))).isEmpty();
    assertThat(
            SecondReport.ofLag(Duration.ofMinutes(6))
                .map(SecondReport::adapt)
                .orElseThrow()
                .remedy())
        .contains("process-max in regent.backup.second.options");
  }

  private static Optional<Finding> problem(IOException failure, Duration dueFor) {
    Instant due = at("01T01:00");
    return ScheduledWork.problem(failure, due, dueFor, DAILY.settings());
  }

  private static List<String> takers(ClusterStatus status, boolean hasTls, int dueSeconds) {
    return Stream.of("p", "s", "a")
        .filter(it -> Schedule.takesBackup(it, status, hasTls, Duration.ofSeconds(dueSeconds)))
        .toList();
  }

  private static String due(Stanza stanza, String time) {
    return DAILY
        .backup(stanza, false, at(time))
        .map(backup -> backup.type() + (backup.expires() ? ", expires" : ""))
        .orElse("");
  }

  private static Stanza stanza(ArchivedSystem current, Backup... backups) {
    return new Stanza(new TreeMap<>(Map.of(1, current)), List.of(backups), 16 << 20);
  }

  private static Backup backup(String type, String time, String result) {
    Optional<Verification> test =
        Optional.of(
                new Verification(
                    at(time), Duration.ZERO, Optional.of(result).filter(it -> !it.equals("ok"))))
            .filter(it -> !result.isEmpty());
    return new Backup(
        time,
        type,
        SYSTEM,
        1,
        at(time),
        at(time),
        2,
        Lsn.ZERO,
        Lsn.ZERO,
        0,
        0,
        false,
        test,
        Optional.empty());
  }

  private static Instant at(String dayAndTime) {
    return Instant.parse("2031-01-" + dayAndTime + ":00Z");
  }
}
