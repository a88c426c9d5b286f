package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.catalog.Formats;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A restored data directory that is shut down cleanly.
 *
 * @param lastCommit the time of the last transaction that was replayed; empty if there was none
 *     since the backup
 */
public record Restored(
    Path directory,
    Optional<Instant> lastCommit,
    List<UnusableDatabase> unusableDatabases,
    Duration took) {

  /** Returns a sentence that says how far the restore got. */
  public String summary() {
    return "Restored in %s. %s"
        .formatted(
            Formats.duration(took),
            lastCommit
                .map(time -> "The last commit is from %s.".formatted(Formats.time(time)))
                .orElse("No transaction committed between the backup and the target time."));
  }
}
