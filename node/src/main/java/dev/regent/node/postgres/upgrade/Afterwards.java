package dev.regent.node.postgres.upgrade;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.ArrayList;
import java.util.List;

/** What does not stop an upgrade, and somebody has to know or do. */
final class Afterwards {
  /** From then on text search and pg_trgm go by the database's rules, not by libc's. */
  private static final int OWN_RULES_FOR_SEARCH = 18;

  /** The first version whose logical slots {@code pg_upgrade} takes along. */
  private static final int KEPT_SLOTS = 17;

  private Afterwards() {}

  /** Between these major versions. */
  static List<Finding> notes(int from, int to, RunningServer server) {
    List<Finding> notes = new ArrayList<>();
    if (server.logicalSlots() > 0 && !server.standby()) {
      notes.add(
          from < KEPT_SLOTS
              ? Remarks.note(
                  ProblemCode.UPGRADE_LOGICAL_SLOTS,
                  "logical replication slots of PostgreSQL %d are lost".formatted(from),
                  "have their readers begin anew after the upgrade")
              : Remarks.note(
                  ProblemCode.UPGRADE_LOGICAL_SLOTS,
                  "logical replication slots are kept only if their readers have read everything",
                  "have them run until the upgrade begins"));
    }
    if (server.archives()) {
      notes.add(
          Remarks.note(
              ProblemCode.UPGRADE_NEEDS_BACKUP,
              "the backups and the archive from before the upgrade restore PostgreSQL %d only"
                  .formatted(from),
              "archive to a new place after it, with pgBackRest by stanza-upgrade, and make a full backup"));
    }
    if (from < OWN_RULES_FOR_SEARCH && to >= OWN_RULES_FOR_SEARCH) {
      notes.add(
          Remarks.note(
              ProblemCode.UPGRADE_NEEDS_REINDEX,
              "from PostgreSQL 18 on, text search and pg_trgm go by each database's own rules",
              "after the upgrade, reindex their indexes in databases that do not take their rules from"
                  + " libc, as those that Regent made"));
    }
    return notes;
  }
}
