package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.Stanza;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a backup or a restore test is due, and which member runs it. The decision depends
 * only on the repository and the cluster's status. All members therefore reach the same decision,
 * and the schedule has no state that a failover could lose.
 */
record Schedule(BackupSettings.Schedule settings) {
  /**
   * How long the primary waits for the chosen standby to take a due backup. After this time, the
   * primary takes the backup itself, because backups may be failing on that standby.
   */
  private static final Duration STANDBY_GRACE = Duration.ofMinutes(5);

  /**
   * A backup that is due.
   *
   * @param expires whether old backups may be deleted afterwards. They are kept after a restore or
   *     an upgrade, because the operator may still want to repeat or undo that operation
   */
  record DueBackup(String type, boolean expires, String reason) {}

  /**
   * Returns the backup that is due.
   *
   * @param needsNewBase whether the primary reports that the newest backup must be replaced
   */
  Optional<DueBackup> backup(Stanza stanza, boolean needsNewBase, Instant now) {
    Optional<ArchivedSystem> system = stanza.current();
    if (settings.interval().isEmpty() || system.isEmpty()) {
      return Optional.empty();
    }
    Duration interval = settings.interval().get();
    List<Backup> backups = stanza.backups();
    if (backups.isEmpty() || !backups.getLast().system().equals(system.get())) {
      return Optional.of(
          new DueBackup(LiveCluster.FULL_IF_MISSING, false, "this database has no current backup"));
    }
    Backup newest = backups.getLast();
    if (needsNewBase) {
      return Optional.of(
          new DueBackup("full", false, "the newest backup cannot restore the present"));
    }
    if (!newest.stop().isBefore(lastSlot(interval, now))) {
      return Optional.empty();
    }
    // A full backup counts as due half a backup interval early. Otherwise, if the last full backup
    // started slightly late, the next one would be postponed by a whole interval.
    Instant fullSince = now.minus(settings.fullInterval()).plus(interval.dividedBy(2));
    // After a failed restore test, the older full backups no longer count as a base.
    Optional<Instant> failedAt = stanza.unresolvedFailure().map(Backup.Verification::time);
    Instant baseSince = failedAt.filter(fullSince::isBefore).orElse(fullSince);
    boolean hasBase =
        backups.reversed().stream()
            .filter(Backup::isFull)
            .limit(1)
            .anyMatch(it -> it.start().isAfter(baseSince) && !Backup.isInFuture(it.start(), now));
    return Optional.of(
        new DueBackup(hasBase ? "diff" : "full", failedAt.isEmpty(), "it is scheduled"));
  }

  /** Whether a restore test is due. A failed test is repeated as soon as there is a new backup. */
  boolean isVerificationDue(Stanza stanza, Instant now) {
    if (settings.verifyInterval().isEmpty() || stanza.backups().isEmpty()) {
      return false;
    }
    Instant since = now.minus(settings.verifyInterval().get());
    Backup newest = stanza.backups().getLast();
    boolean systemIsTested =
        stanza.backups().stream()
            .anyMatch(it -> it.system().equals(newest.system()) && it.verification().isPresent());
    return stanza
        .lastVerification()
        .filter(last -> systemIsTested && last.time().isAfter(since))
        .filter(last -> !Backup.isInFuture(last.time(), now))
        .map(last -> last.failure().isPresent() && newest.verification().isEmpty())
        .orElse(true);
  }

  private Instant lastSlot(Duration interval, Instant now) {
    long sinceFirst = now.getEpochSecond() - settings.startTime().toSecondOfDay();
    return Instant.ofEpochSecond(
        now.getEpochSecond() - Math.floorMod(sinceFirst, interval.toSeconds()));
  }

  /**
   * Whether this member should take a backup that has been due for the given time.
   *
   * @param standbysCan whether the settings let a standby take backups
   */
  static boolean takesBackup(
      String member, ClusterStatus status, boolean standbysCan, Duration dueFor) {
    boolean isPrimary =
        status.servingPrimary().filter(row -> row.member().equals(member)).isPresent();
    if (!standbysCan) {
      return isPrimary;
    }
    return worker(status).equals(Optional.of(member))
        || (isPrimary && dueFor.compareTo(STANDBY_GRACE) > 0);
  }

  /**
   * Returns the member that does the scheduled work. That is a ready standby that is in the
   * primary's site, on the primary's timeline and not delayed. If there is no such standby, it is
   * the primary. Returns empty while no primary accepts clients.
   */
  static Optional<String> worker(ClusterStatus status) {
    return status
        .servingPrimary()
        .map(
            primary ->
                status.members().stream()
                    .filter(row -> row.isStandby() && row.ready() && !row.leaving())
                    .filter(row -> !status.isRemote(row) && row.replayDelayMillis().isEmpty())
                    .filter(row -> row.timeline().equals(primary.timeline()))
                    .min(Comparator.comparing(MemberRow::member))
                    .orElse(primary)
                    .member());
  }
}
