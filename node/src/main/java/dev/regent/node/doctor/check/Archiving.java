package dev.regent.node.doctor.check;

import dev.regent.node.doctor.Check;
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
 * What a restore would lack: WAL that does not get into the archive, where it also fills the disk,
 * and a backup to begin with.
 *
 * @param overdue how old the last backup may be
 */
public record Archiving(Supplier<CompletionStage<WalUsage>> wal, Duration overdue)
    implements Check {
  /** Half a gigabyte; standbys keep two for the archive. */
  private static final int MANY = 32;

  @Override
  public List<Finding> findings() {
    return of(wal.get().toCompletableFuture().join(), overdue);
  }

  /** Evaluates the server's answer. */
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
              "archiving fails: WAL stays on the disk until it fills up",
              "run archive_command by hand as this member's user; PostgreSQL's log has its error"
                  + " (REGENT_LOG_LEVEL=DEBUG)"));
    }
    return archive.waiting() < MANY
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                ProblemCode.ARCHIVING_BEHIND,
                "archiving falls behind: %d segments of WAL or more wait".formatted(MANY),
                "a faster archive_command, or one that archives several at once"));
  }

  private static Optional<Finding> gaps(Archive archive) {
    return archive.gapless()
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                ProblemCode.ARCHIVE_GAP_POSSIBLE,
                "after a failover the archive has a gap: that takes archive_command and"
                    + " restore_command",
                "set both (docs/backup/backups.md)"));
  }

  private static Optional<Finding> backup(Archive archive, Duration overdue) {
    Optional<Instant> last = archive.backup();
    return last.filter(ended -> ended.plus(overdue).isAfter(Instant.now())).isPresent()
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                ProblemCode.BACKUP_OVERDUE,
                last.map(ended -> "no backup since " + ended)
                    .orElse("WAL is archived, and there is no backup"),
                "take one, and have it repeated (docs/backup/backups.md);"
                    + " regent.postgres.backup-overdue-after is how old the last one may be"));
  }
}
