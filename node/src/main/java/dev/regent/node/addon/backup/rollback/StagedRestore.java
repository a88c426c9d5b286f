package dev.regent.node.addon.backup.rollback;

import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.restore.UnusableDatabase;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Describes a database that was restored beside the live data. It is stored as JSON, so that a
 * repeated command continues instead of restoring again.
 *
 * @param time the target time, in ISO 8601
 * @param backup the label of the backup
 * @param postgres the major version of PostgreSQL
 * @param lastCommit the time of the last replayed commit; empty if none followed the backup
 * @param systemId the new system identifier
 * @param subscriptions the subscriptions that were enabled at the target time
 * @param preparedTransactions the transactions that were prepared and still open at that time
 * @param unusableDatabases the databases that do not accept connections
 */
public record StagedRestore(
    String time,
    String backup,
    int postgres,
    Optional<String> lastCommit,
    String systemId,
    List<String> subscriptions,
    List<String> preparedTransactions,
    List<UnusableDatabase> unusableDatabases) {

  public StagedRestore {
    subscriptions = List.copyOf(subscriptions);
    preparedTransactions = List.copyOf(preparedTransactions);
    // Version 0.4.0 did not store this list.
    unusableDatabases = unusableDatabases == null ? List.of() : List.copyOf(unusableDatabases);
  }

  /** Returns the target time for a message. */
  public String formattedTime() {
    return Formats.time(Instant.parse(time));
  }

  /** Tells the operator what the restored database contains. */
  void describe(Dialog dialog) {
    dialog.tell(
        "The database as of %s is ready (PostgreSQL %d, from backup %s)."
            .formatted(formattedTime(), postgres, backup));
    dialog.tell(
        lastCommit
            .map(at -> "Its last commit is from %s.".formatted(Formats.time(Instant.parse(at))))
            .orElse("No transaction committed between that backup and the target time."));
    unusableDatabases.forEach(it -> dialog.tell("Warning: %s.".formatted(it.describe())));
    if (!subscriptions.isEmpty()) {
      dialog.tell(
          "These subscriptions are disabled in it, because they would skip changes: %s."
              .formatted(String.join(", ", subscriptions)));
    }
    if (!preparedTransactions.isEmpty()) {
      dialog.tell(
          "These prepared transactions hold their locks until you commit them or roll them back: %s."
              .formatted(String.join(", ", preparedTransactions)));
    }
  }
}
