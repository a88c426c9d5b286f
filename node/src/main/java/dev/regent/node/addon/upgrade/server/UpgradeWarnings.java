package dev.regent.node.addon.upgrade.server;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the consequences of an upgrade that do not prevent it but need the operator's attention.
 */
final class UpgradeWarnings {
  /**
   * From this version on, full text search and pg_trgm use the database's collation provider
   * instead of libc.
   */
  private static final int SEARCH_USES_DATABASE_PROVIDER = 18;

  /** The first version whose logical slots {@code pg_upgrade} migrates. */
  private static final int SLOT_MIGRATION_SINCE = 17;

  private UpgradeWarnings() {}

  /** Returns the notes for an upgrade between these major versions. */
  static List<Finding> notes(int from, int to, RunningServer server) {
    List<Finding> notes = new ArrayList<>();
    if (server.logicalSlots() > 0 && !server.standby()) {
      notes.add(
          from < SLOT_MIGRATION_SINCE
              ? UpgradeFindings.note(
                  ProblemCode.UPGRADE_LOGICAL_SLOTS,
                  "pg_upgrade does not migrate the logical replication slots of PostgreSQL %d"
                      .formatted(from),
                  "after the upgrade, create the slots again and resynchronize their consumers")
              : UpgradeFindings.note(
                  ProblemCode.UPGRADE_LOGICAL_SLOTS,
                  "the upgrade fails unless all logical replication slots have consumed every change",
                  "before the upgrade, stop writes to their databases and keep the consumers running"));
    }
    if (server.archives()) {
      notes.add(
          UpgradeFindings.note(
              ProblemCode.UPGRADE_NEEDS_BACKUP,
              "backups and archived WAL from before the upgrade can restore only PostgreSQL %d"
                  .formatted(from),
              "after the upgrade, archive to a new location (with pgBackRest, run"
                  + " stanza-upgrade), and take a full backup"));
    }
    if (from < SEARCH_USES_DATABASE_PROVIDER && to >= SEARCH_USES_DATABASE_PROVIDER) {
      notes.add(
          UpgradeFindings.note(
              ProblemCode.UPGRADE_NEEDS_REINDEX,
              "from PostgreSQL 18 on, full text search and pg_trgm use each database's"
                  + " collation provider instead of libc",
              "after the upgrade, reindex full text search and pg_trgm indexes in"
                  + " databases whose provider is not libc, which includes the databases that"
                  + " Regent created"));
    }
    return notes;
  }
}
