package dev.regent.node.instance.copy;

import dev.regent.node.instance.process.FileCommand;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.ArchiveStatus;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives the remaining WAL of an old primary before its data directory is rewound or replaced,
 * because it may be the only member that has this WAL. This class runs {@code archive_command}
 * itself, because PostgreSQL does not archive in recovery.
 */
public record FinalArchiving(Path data, Commands commands) {
  private static final Logger LOG = LoggerFactory.getLogger(FinalArchiving.class);

  /**
   * The timeout for all files. An unreachable archive must not prevent the member from rejoining.
   */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** The timeout for the first file. */
  private static final Duration FIRST_FILE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Archives the files. Failures are only logged. The files are not marked as archived, because
   * PostgreSQL would then remove them, and {@code pg_rewind} may still need them.
   */
  public void run() throws IOException, InterruptedException {
    List<String> waiting = new ArchiveStatus(data).waiting();
    if (waiting.isEmpty()) {
      return;
    }
    try {
      OfflineSettings settings = new OfflineSettings(commands, data);
      String command = settings.value("archive_command");
      if (!settings.value("archive_mode").equals("off") && !command.isEmpty()) {
        archive(waiting, new FileCommand(commands, data, command));
      }
    } catch (PostgresException e) {
      LOG.warn(
          "cannot archive the remaining WAL of this member, so that WAL is discarded: {}",
          e.getMessage());
    }
  }

  private void archive(List<String> waiting, FileCommand command)
      throws IOException, InterruptedException {
    Deadline first = Deadline.after(FIRST_FILE_TIMEOUT);
    Deadline all = Deadline.after(TIMEOUT);
    ArchiveStatus status = new ArchiveStatus(data);
    List<String> archived = new ArrayList<>();
    for (String name : waiting) {
      Path file = Path.of("pg_wal", name);
      Duration left = (archived.isEmpty() ? first : all).remaining();
      if (left.isPositive() && Files.exists(data.resolve(file))) {
        try {
          status.archiveAgain(name); // The new primary may already have archived it.
          command.run(left, file, name);
          archived.add(name);
        } catch (PostgresException e) {
          LOG.warn(
              "{} could not be archived, and is discarded with this copy: {}",
              name,
              e.getMessage());
        }
      }
    }
    LOG.info(
        "archived {} of {} files that only this copy may have: {}",
        archived.size(),
        waiting.size(),
        archived);
  }
}
