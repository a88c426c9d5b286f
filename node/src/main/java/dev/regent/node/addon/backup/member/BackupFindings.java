package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.catalog.Stanza;
import dev.regent.node.addon.backup.member.RepositoryWatch.View;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the problems with the stored backups. Only the primary can judge them, so the status, the
 * metrics and the schedules of all members follow its findings.
 */
final class BackupFindings {
  /** The detail of a finding that names the backup that must be replaced by a new one. */
  private static final String BACKUP = "backup";

  /** How long one segment may wait for {@code archive_command}. */
  private static final Duration ARCHIVING_STALL = Duration.ofMinutes(5);

  /** The least time that an overdue restore test gets to finish. */
  private static final Duration MIN_TEST_GRACE = Duration.ofHours(1);

  private BackupFindings() {}

  static List<Finding> of(
      RepositoryWatch watch, MemberStatus status, BackupSettings.Schedule schedule, Instant now) {
    Optional<View> view =
        watch.view().filter(it -> it.isOwn() && !it.catalog().backups().isEmpty());
    if (view.isEmpty()) {
      return List.of(); // The finding BACKUP_OVERDUE reports that there is no backup.
    }
    Stanza stanza = view.get().catalog().stanza();
    return Stream.of(
            needForNewBackup(view.get(), status, now).or(() -> ofArchiving(watch, now)),
            ofDamage(stanza).or(() -> ofOverdueTest(stanza, schedule, now)))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Returns the problem if only a new full backup can make the present restorable. */
  static Optional<Finding> needForNewBackup(View view, MemberStatus status, Instant now) {
    Catalog catalog = view.catalog();
    if (catalog.backups().isEmpty()) {
      return Optional.empty();
    }
    Backup newest = catalog.backups().getLast();
    // The primary judges this, because a backup gets its times from the primary's clock.
    if (Backup.isInFuture(newest.stop(), now)) {
      return Optional.of(
          Finding.warning(
                  ProblemCode.BACKUP_IN_FUTURE,
                  "the newest backup, %s, has a time in the future: %s"
                      .formatted(newest.label(), Formats.time(newest.stop())),
                  "correct this member's clock if it is wrong, then take a new backup on a data member, unless a scheduled backup is already running")
              .withCommand("regent backup")
              .withDetails(Map.of(BACKUP, newest.label())));
    }
    String reason;
    if (!catalog.stanza().current().equals(Optional.of(newest.system()))) {
      reason = "it is from before an upgrade, a restore or the rollback of either";
    } else if (!catalog.newestBackupReachesPresent(status.clusterState(), view.archivedUntil())) {
      reason = "WAL after it was discarded or lost, or it is on an abandoned timeline";
    } else if (view.lacksTablespace()) {
      reason = "a tablespace was created after it";
    } else {
      return Optional.empty();
    }
    return Optional.of(
        Finding.warning(
                ProblemCode.BACKUP_NOT_RESTORABLE,
                "the newest backup, %s, cannot be replayed to the present: %s"
                    .formatted(newest.label(), reason),
                "take a new backup on a data member, unless a scheduled backup is already running")
            .withCommand("regent backup")
            .withDetails(Map.of(BACKUP, newest.label())));
  }

  /** Returns a hint about a backup with a future time, once a newer backup has replaced it. */
  static Optional<Finding> ofReplacedFutureBackup(List<Backup> backups, Instant now) {
    return backups.stream()
        .filter(it -> Backup.isInFuture(it.stop(), now))
        .filter(it -> !Backup.isInFuture(backups.getLast().stop(), now))
        .findFirst()
        .map(
            it ->
                Finding.hint(
                    ProblemCode.BACKUP_IN_FUTURE,
                    "backup %s has a time in the future, because a clock was wrong: %s"
                        .formatted(it.label(), Formats.time(it.stop())),
                    "keep the clocks synchronized; a newer backup has replaced this one, which will expire as usual"));
  }

  /** Returns the label of the backup for which the primary reports {@link #needForNewBackup}. */
  static Optional<String> backupToReplace(ClusterStatus cluster) {
    return cluster.servingPrimary().stream()
        .flatMap(row -> row.findings().stream())
        .filter(
            it ->
                it.code() == ProblemCode.BACKUP_NOT_RESTORABLE
                    || it.code() == ProblemCode.BACKUP_IN_FUTURE)
        .flatMap(it -> Stream.ofNullable(it.details().get(BACKUP)))
        .findFirst();
  }

  private static Optional<Finding> ofArchiving(RepositoryWatch watch, Instant now) {
    if (watch.hasUnexaminedDiscard()) {
      return Optional.of(
          Finding.warning(
              ProblemCode.BACKUP_NOT_RESTORABLE,
              "pgBackRest has discarded WAL, because more than archive-push-queue-max was waiting",
              "make the repository available; later commits cannot be restored until the next"
                  + " backup is complete"));
    }
    return watch
        .waiting()
        .filter(it -> it.since().plus(ARCHIVING_STALL).isBefore(now))
        .map(
            it ->
                Finding.warning(
                    ProblemCode.BACKUP_NOT_RESTORABLE,
                    "no WAL has been archived since %s, so later commits cannot be restored"
                        .formatted(Formats.time(it.since())),
                    "if archive_command fails, fix the error in PostgreSQL's log; if it hangs, check the"
                        + " repository's storage, and kill the pgbackrest archive-push process"));
  }

  private static Optional<Finding> ofDamage(Stanza stanza) {
    Backup newest = stanza.backups().getLast();
    return stanza
        .lastVerification()
        .flatMap(Backup.Verification::failure)
        .map("the last restore test failed: "::concat)
        .or(
            () ->
                Optional.of("backup %s has pages with wrong checksums".formatted(newest.label()))
                    .filter(problem -> newest.hasPageErrors()))
        .map(
            problem ->
                Finding.warning(
                        ProblemCode.BACKUP_VERIFICATION_FAILED,
                        problem,
                        "check the repository's storage and the members' disks, then take and test a new backup on a data member")
                    .withCommand("regent backup && regent backup verify"));
  }

  static Optional<Finding> ofOverdueTest(
      Stanza stanza, BackupSettings.Schedule schedule, Instant now) {
    Instant since =
        stanza
            .lastPassedVerification()
            .map(Backup.Verification::time)
            .orElse(stanza.backups().getFirst().stop());
    return schedule
        .verifyInterval()
        .map(it -> since.plus(it).plus(Collections.max(List.of(it, MIN_TEST_GRACE))))
        .filter(now::isAfter)
        .map(
            limit ->
                Finding.warning(
                    ProblemCode.BACKUP_NOT_VERIFIED,
                    "no restore test has passed since " + Formats.time(since),
                    "run regent backup verify, unless a scheduled test is already running"));
  }
}
