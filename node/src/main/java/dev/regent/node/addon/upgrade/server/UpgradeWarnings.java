package dev.regent.node.addon.upgrade.server;

import dev.regent.node.addon.upgrade.after.RemainingWork;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the consequences of an upgrade that do not prevent it but need the operator's attention.
 */
final class UpgradeWarnings {
  private UpgradeWarnings() {}

  /** Returns the notes for an upgrade between these major versions. */
  static List<Finding> notes(int from, int to, RunningServer server) {
    List<Finding> notes = new ArrayList<>();
    if (server.archives()) {
      notes.add(
          Finding.warning(
              ProblemCode.UPGRADE_NEEDS_BACKUP,
              "backups and archived WAL from before the upgrade can restore only PostgreSQL %d"
                  .formatted(from),
              "with regent.backup.repository, Regent takes a new full backup. With your own"
                  + " archive_command, archive to a new location after the upgrade (with pgBackRest, run"
                  + " stanza-upgrade), and take a full backup"));
    }
    if (RemainingWork.changesSearch(from, to)) {
      notes.add(
          Finding.warning(
              ProblemCode.UPGRADE_NEEDS_REINDEX,
              "from PostgreSQL 18 on, full text search and pg_trgm use each database's"
                  + " collation provider instead of libc",
              "after the upgrade, rebuild the indexes that regent status lists"));
    }
    return notes;
  }
}
