package dev.regent.node.addon.backup.command;

import dev.regent.node.addon.backup.catalog.Backup;
import java.util.Optional;

/** A backup in the output of {@code --json}. */
record BackupOutput(
    String label,
    String type,
    String start,
    String stop,
    int postgres,
    int timeline,
    long bytes,
    long storedBytes,
    boolean pageErrors,
    Optional<Verification> verification) {
  record Verification(String time, long restoreMillis, Optional<String> failure) {}

  static BackupOutput of(Backup backup) {
    return of(backup, backup.verification());
  }

  static BackupOutput of(Backup backup, Optional<Backup.Verification> verification) {
    return new BackupOutput(
        backup.label(),
        backup.type(),
        backup.start().toString(),
        backup.stop().toString(),
        backup.system().major(),
        backup.timeline(),
        backup.bytes(),
        backup.storedBytes(),
        backup.hasPageErrors(),
        verification.map(
            it -> new Verification(it.time().toString(), it.took().toMillis(), it.failure())));
  }
}
