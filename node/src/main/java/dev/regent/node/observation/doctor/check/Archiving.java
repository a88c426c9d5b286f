package dev.regent.node.observation.doctor.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.node.api.Check;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.node.postgres.values.WalUsage.Archive;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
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
 * @param overdue the maximum age of the last backup, unless a backup schedule determines it
 */
public record Archiving(
    Supplier<CompletionStage<WalUsage>> wal, Duration overdue, Path dataDirectory)
    implements Check {
  /**
   * The archive backlog at which a warning is reported: 32 segments, or 512 MB of WAL. That is well
   * below the 2 GB of unarchived WAL that standbys retain by default.
   */
  private static final int MAX_WAITING_SEGMENTS = 32;

  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(5);
  private static final int MAX_READ_BYTES = 65_536;
  private static final int MAX_OUTPUT_LENGTH = 1000;

  @Override
  public List<Finding> findings() {
    return of(wal.get().toCompletableFuture().join(), overdue).stream()
        .map(it -> it.code() == ProblemCode.ARCHIVING_FAILED ? withOutput(it) : it)
        .toList();
  }

  /**
   * Adds the output of the failed {@code archive_command} to the finding. {@code regent status}
   * omits that output, because the output may change with each attempt.
   */
  private Finding withOutput(Finding failure) {
    String output;
    try (InputStream in = Files.newInputStream(dataDirectory.resolve(WalUsage.ARCHIVE_ERROR))) {
      // The output is shortened last, so that the beginning of a secret cannot remain.
      output = KnownSecrets.hideInOutput(new String(in.readNBytes(MAX_READ_BYTES), UTF_8));
    } catch (IOException e) {
      // No output was saved. That happens if archiving uses an archive_library, or the
      // archive_command that an adopted database already had.
      return failure;
    }
    String advice =
        output.contains("ERROR: [044]")
            ? ". After an upgrade or a restore, a hand-written pgBackRest configuration needs"
                + " pgbackrest stanza-upgrade"
            : "";
    return Finding.warning(
        failure.code(),
        failure.problem(),
        "fix the error of archive_command, which ended with "
            + PlainText.of(output.strip().replaceAll("\\s+", " "), MAX_OUTPUT_LENGTH)
            + advice);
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
              archive.discards()
                  ? "archiving fails: WAL accumulates up to archive-push-queue-max, and is then discarded"
                  : "archiving fails: WAL accumulates until the disk is full",
              "see PostgreSQL's log for the error of archive_command"));
    }
    return archive.waiting() < MAX_WAITING_SEGMENTS
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                ProblemCode.ARCHIVING_BEHIND,
                "archiving falls behind: %d or more WAL segments are waiting"
                    .formatted(MAX_WAITING_SEGMENTS),
                "if this lasts, archive in parallel: set archive-async = y and process-max = 4 in regent.backup.options, or use a faster archive_command of your own"));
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
    Duration limit = archive.overdue().orElse(overdue);
    if (last.filter(Instant.now().plus(CLOCK_TOLERANCE)::isBefore).isPresent()) {
      return Optional.of(
          Finding.warning(
              ProblemCode.BACKUP_OVERDUE,
              "the age of the last backup is unknown, because its time is in the future: "
                  + last.get(),
              "correct this member's clock if it is wrong, then run regent backup or take a base backup with your own tool"));
    }
    return archive.awaitsBackup()
            || last.filter(ended -> ended.plus(limit).isAfter(Instant.now())).isPresent()
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                ProblemCode.BACKUP_OVERDUE,
                last.map(ended -> "no backup since " + ended)
                    .orElse("archiving is enabled, but there is no backup"),
                "run regent backup, or take a base backup with your own tool and schedule regular ones;"
                    + " regent.postgres.backup-overdue-after sets the maximum age"));
  }
}
