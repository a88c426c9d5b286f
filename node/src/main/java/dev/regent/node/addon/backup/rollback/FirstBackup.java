package dev.regent.node.addon.backup.rollback;

import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.catalog.Stanza;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.status.ClusterStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes sure that a restored database has a full backup. Older backups belong to another database
 * system, so they cannot be replayed to any time after the switch.
 */
record FirstBackup(Repository repository, ClusterWatch cluster, Dialog dialog) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  /** How long the primary may take to run {@code pgbackrest stanza-upgrade}. */
  private static final Duration STANZA_TIMEOUT = Duration.ofMinutes(2);

  /**
   * Takes the backup, or waits for the scheduled one, and returns its label. Returns empty if
   * Regent does not write to the repository.
   */
  Optional<String> await(String systemId) throws IOException, InterruptedException {
    if (repository.settings().isReadOnly()) {
      return Optional.empty();
    } else if (repository.settings().repository().isEmpty()) {
      dialog.tell(
          "The database has a new system identifier, so archiving fails until you run pgbackrest"
              + " stanza-upgrade. Then take a full backup with --no-expire-auto.");
      return Optional.empty();
    }
    Deadline stanzaDeadline = Deadline.after(STANZA_TIMEOUT);
    while (true) {
      Stanza stanza = repository.stanza();
      Optional<Backup> backup =
          stanza.backups().stream().filter(it -> it.system().id().equals(systemId)).findFirst();
      if (backup.isPresent()) {
        LiveCluster.awaitRestorable(backup.get());
        return Optional.of(backup.get().label());
      }
      if (stanza.current().filter(it -> it.id().equals(systemId)).isPresent()) {
        backup = backUpUnlessLocked();
        if (backup.isPresent()) {
          return Optional.of(backup.get().label());
        }
      } else if (stanzaDeadline.hasPassed()) {
        throw new BackupException(
            "the repository does not accept the database (see regent status)");
      }
      Deadline.pause(POLL_INTERVAL);
    }
  }

  /**
   * Warns before an undo if the restored database has no backup. The undo deletes that database, so
   * its commits since the restore could not be recovered.
   */
  static void warnIfMissing(BackupSettings settings, String systemId, Dialog dialog)
      throws InterruptedException {
    try {
      if (!settings.isReadOnly()
          && Repository.of(settings).stanza().backups().stream()
              .noneMatch(it -> it.system().id().equals(systemId))) {
        dialog.tell(
            "The restored database has no backup yet, so the commits since the restore cannot be"
                + " recovered afterwards. To keep them restorable, run %s first."
                    .formatted(settings.command("backup")));
      }
    } catch (IOException e) {
      dialog.tell(
          "The commits since the restore may be unrecoverable afterwards, because the backup"
              + " repository cannot be read: "
              + Failures.describe(e));
    }
  }

  /** Takes the backup. Returns empty if another backup is already running. */
  private Optional<Backup> backUpUnlessLocked() throws IOException, InterruptedException {
    ClusterStatus status =
        cluster
            .awaitPrimary(ClusterWatch.ELECTION_TIMEOUT, any -> true)
            .orElseThrow(() -> new BackupException("no primary accepts clients"));
    try {
      return Optional.of(
          LiveCluster.of(repository, status).backUp(LiveCluster.FULL_IF_MISSING, dialog::tell));
    } catch (BackupException e) {
      if (Kind.LOCKED.matches(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
