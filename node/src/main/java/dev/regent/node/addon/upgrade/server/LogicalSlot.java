package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.node.settings.syntax.Quoted;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/**
 * A permanent logical replication slot of the primary.
 *
 * @param confirmed the position up to which the consumer has confirmed all changes
 * @param active whether a consumer is connected
 * @param invalid whether PostgreSQL has removed WAL or rows that the slot needs
 */
record LogicalSlot(
    String name,
    String plugin,
    String database,
    int databaseOid,
    boolean twoPhase,
    Lsn confirmed,
    boolean active,
    boolean invalid) {

  private static final String ALL =
      """
      select slot_name, plugin, database, datoid, two_phase, coalesce(confirmed_flush_lsn, '0/0'),
          active, wal_status = 'lost' or to_jsonb(slot)->>'conflicting' = 'true'
        from pg_replication_slots slot
        where slot_type = 'logical' and not temporary and not pg_is_in_recovery() order by 1""";

  /** Returns the slots; none on a standby. */
  static List<LogicalSlot> all(Session session) throws SQLException {
    return session.ask(ALL, Session.Reader::texts).stream()
        .map(
            row ->
                new LogicalSlot(
                    row.get(0),
                    row.get(1),
                    row.get(2),
                    Integer.parseUnsignedInt(row.get(3)),
                    row.get(4).equals("t"),
                    Lsn.parse(row.get(5)),
                    row.get(6).equals("t"),
                    row.get(7).equals("t")))
        .toList();
  }

  /**
   * Whether the consumer has confirmed every change before the given LSN. Comparing LSNs is not
   * enough: many consumers confirm only the changes that they receive, so their confirmed LSN can
   * lag although no change is pending. This method therefore searches the WAL after the confirmed
   * LSN for changes in the slot's database.
   */
  boolean hasConfirmed(Lsn position, WalTail wal) throws IOException {
    return !position.isAfter(confirmed)
        || wal.read(confirmed, record -> !record.isDecodedIn(databaseOid))
            .filter(end -> !position.isAfter(end))
            .isPresent();
  }

  String advanceStatement() {
    return "select pg_replication_slot_advance('%s', pg_current_wal_flush_lsn())".formatted(name);
  }

  String createStatement() {
    return "select pg_create_logical_replication_slot('%s', %s, false, %b)"
        .formatted(name, Quoted.literal(plugin), twoPhase);
  }
}
