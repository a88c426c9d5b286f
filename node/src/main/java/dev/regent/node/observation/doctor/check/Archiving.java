package dev.regent.node.observation.doctor.check;

import dev.regent.node.observation.doctor.Check;
import dev.regent.node.postgres.api.WalUsage;
import dev.regent.node.postgres.api.WalUsage.Archive;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds problems that would make a restore incomplete: WAL that is not archived, and a missing or
 * old base backup.
 *
 * @param overdue the maximum age of the last backup
 */
public record Archiving(Supplier<CompletionStage<WalUsage>> wal, Duration overdue)
    implements Check {
  /**
   * The archive backlog that is reported, 512 MB of WAL. That is well below the 2 GB of unarchived
   * WAL that standbys retain by default.
   */
  private static final int MAX_WAITING_SEGMENTS = 32;

  @Override
  public List<Finding> findings() {
    return of(wal.get().toCompletableFuture().join(), overdue);
  }

  /** Returns the problems that the server's archiving statistics show. */
  public static List<Finding> of(WalUsage usage, Duration overdue) {
    return usage.archive().stream()
        .flatMap(archive -> Stream.of(progress(archive), gaps(archive), backup(archive, overdue)))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<Finding> progress(Archive archive) {
    if (archive.failing()) {
      return Optional.of(
          Finding.warning(
              ProblemCode.ARCHIVING_FAILED,
              "archiving fails: WAL accumulates until the disk is full",
              "run archive_command by hand as this member's user; PostgreSQL's log has its error"));
    }
    return archive.waiting() < MAX_WAITING_SEGMENTS
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                ProblemCode.ARCHIVING_BEHIND,
                "archiving falls behind: %d or more WAL segments are waiting"
                    .formatted(MAX_WAITING_SEGMENTS),
                "use a faster archive_command, or one that archives several segments in parallel"));
  }

  private static Optional<Finding> gaps(Archive archive) {
    return archive.gapless()
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                ProblemCode.ARCHIVE_GAP_POSSIBLE,
                "the WAL archive will have a gap after a failover",
                "set both archive_command and restore_command under postgres.settings in"
                    + " application.conf"));
  }

  private static Optional<Finding> backup(Archive archive, Duration overdue) {
    Optional<Instant> last = archive.backup();
    return last.filter(ended -> ended.plus(overdue).isAfter(Instant.now())).isPresent()
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                ProblemCode.BACKUP_OVERDUE,
                last.map(ended -> "no backup since " + ended)
                    .orElse("WAL is archived, but there is no backup"),
                "take a base backup and schedule regular ones;"
                    + " regent.postgres.backup-overdue-after sets the maximum age"));
  }
}
