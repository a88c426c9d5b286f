package dev.regent.node.instance.replication;

import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.Lsn;
import java.sql.SQLException;
import java.util.Optional;

/** Reads and advances the positions of Regent's physical slots on one server. */
record SlotPositions(Session session) {
  /** The slot that keeps WAL until it is archived. No member's slot can have this name. */
  static final String ARCHIVE = "regent__archive";

  /**
   * The slot that keeps the WAL from the last checkpoint before a promotion, which a rewind needs
   * if the old primary has removed its own. With a large {@code max_wal_size} that WAL exceeds the
   * limit of a slot, so it must not be part of a member's slot.
   */
  static final String REWIND = "regent__rewind";

  /** Matches Regent's slots that can be advanced or dropped. */
  static final String IDLE =
      "slot_name like 'regent\\_%' and slot_type = 'physical' and not temporary and not active";

  /** Selects the beginning of the oldest segment that is not archived yet. */
  private static final String UNARCHIVED =
      """
      select coalesce(min((substr(name, 9, 8) || '/'
          || to_hex(('x' || substr(name, 17, 8))::bit(32)::bigint * bytes_per_wal_segment))::pg_lsn)::text, '')
        from pg_control_init(), pg_ls_archive_statusdir() where name ~ '^[0-9A-F]{24}[.]ready$'\
      """;

  private static final String IS_JUST_PROMOTED =
      """
      select timeline_id <> ('x' || left(pg_walfile_name(pg_current_wal_insert_lsn()), 8))::bit(32)::int
        from pg_control_checkpoint()""";

  /** Selects whether a member is absent, and has been since before the last checkpoint. */
  private static final String IS_MEMBER_ABSENT =
      """
      select exists(select from pg_replication_slots, pg_control_checkpoint()
        where %s and slot_name not in ('%s', '%s') and restart_lsn <= redo_lsn)"""
          .formatted(IDLE, ARCHIVE, REWIND);

  /**
   * Selects the position of {@link #REWIND} on a standby. The slot stays within its limit, because
   * PostgreSQL would otherwise log its invalidation at every restartpoint.
   */
  private static final String FOR_REWIND =
      """
      select greatest(redo_lsn, replayed - least(replayed - '0/0',
          pg_size_bytes(current_setting('max_slot_wal_keep_size')) / 4 * 3))
        from pg_control_checkpoint(), pg_last_wal_replay_lsn() replayed""";

  /**
   * Whether a primary still needs {@link #REWIND}. Until the first checkpoint on its timeline is
   * complete, it cannot tell.
   */
  boolean mayBeRewoundTo() throws SQLException {
    return session.isTrue(IS_JUST_PROMOTED) || session.isTrue(IS_MEMBER_ABSENT);
  }

  void advanceRewindSlot() throws SQLException {
    advance(REWIND, session.lsn(FOR_REWIND));
  }

  /** Advances the archive's slot on a primary. */
  void advanceArchiveSlot() throws SQLException {
    // Read the redo position before the list of unarchived segments, because more segments may
    // become ready for archiving in between.
    Lsn redo = redo();
    Optional<Lsn> unarchived =
        Optional.of(session.text(UNARCHIVED)).filter(lsn -> !lsn.isEmpty()).map(Lsn::parse);
    advance(ARCHIVE, unarchived.filter(redo::isAfter).orElse(redo));
  }

  /**
   * Advances one slot; on a standby, no further than its replay. The archive's slot is advanced
   * even if its position does not change, because PostgreSQL 18 and later would invalidate a slot
   * that was idle for a day.
   */
  void advance(String slot, Lsn position) throws SQLException {
    session.run(
        ("select pg_replication_slot_advance(slot_name, greatest(restart_lsn, '%1$s')) from"
                + " pg_replication_slots where slot_name = '%2$s' and %3$s"
                + " and restart_lsn %4$s greatest(restart_lsn, '%1$s')")
            .formatted(position, slot, IDLE, slot.equals(ARCHIVE) ? "<=" : "<"));
  }

  boolean isActive(String slot) throws SQLException {
    return session.isTrue(
        "select exists(select from pg_replication_slots where slot_name = '%s' and active)"
            .formatted(slot));
  }

  Lsn redo() throws SQLException {
    return session.lsn("select redo_lsn from pg_control_checkpoint()");
  }
}
