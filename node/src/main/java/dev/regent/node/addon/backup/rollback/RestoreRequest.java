package dev.regent.node.addon.backup.rollback;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.RestorePlan;
import dev.regent.node.addon.backup.restore.UnusableDatabase;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the operator has asked a restore of the whole cluster to do.
 *
 * @param time the target time; empty for any other target, whose time only its plan tells
 * @param ignoredDatabases the databases that need not accept connections after the restore
 */
public record RestoreRequest(
    Optional<Instant> time, Planner planner, Set<String> ignoredDatabases) {

  /** Chooses the backup and the timeline, and fails if the time cannot be restored. */
  public interface Planner {
    RestorePlan plan() throws IOException, InterruptedException;
  }

  /** Whether an earlier command has done this restore. The latest time may have advanced since. */
  boolean isMetBy(StagedRestore staged) {
    return time.map(Instant::toString).equals(Optional.of(staged.time()));
  }

  /** Fails if the recovery has left a database unusable, unless the operator accepts that. */
  void requireUsable(StagedRestore staged) throws BackupException {
    List<String> problems =
        staged.unusableDatabases().stream()
            .filter(it -> !ignoredDatabases.contains(it.name()))
            .map(UnusableDatabase::describe)
            .toList();
    if (!problems.isEmpty()) {
      throw new BackupException(
          ("%s. The cluster was not changed. To continue without such a database, run regent restore"
                  + " --time '%s' --ignore-database NAME. To delete the restored copy, run"
                  + " regent restore --cancel")
              .formatted(String.join("; ", problems), staged.formattedTime()));
    }
  }
}
