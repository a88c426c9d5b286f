package dev.regent.node.instance.replication;

import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clears the {@code xmin} of physical slots that clients have left behind on a former primary. With
 * {@code hot_standby_feedback}, the server would report that {@code xmin} to the new primary
 * forever, and vacuum could not remove dead rows there.
 *
 * <p>Recreating such a slot would release WAL that its client may still need. So this class acts as
 * the client, and sends the message of a standby that has turned its feedback off.
 */
public record AbandonedSlots(Sessions sessions, PersistentSession session) {
  private static final Logger LOG = LoggerFactory.getLogger(AbandonedSlots.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final int FEEDBACK_BYTES = 25;

  /**
   * Selects the clients' slots that have an {@code xmin} and have not advanced since the current
   * timeline began. A client that has streamed from this standby since then keeps its {@code xmin}.
   * The primary has no WAL receiver, so the query selects nothing there.
   */
  private static final String ABANDONED =
      """
      select slot.slot_name from pg_replication_slots slot, pg_stat_wal_receiver receiver
        where slot_type = 'physical' and not active and slot.slot_name not like 'regent\\_%'
          and coalesce(slot.xmin, catalog_xmin) is not null
          and current_setting('hot_standby_feedback')::bool
          and restart_lsn <= (select max(switch[1]::pg_lsn) from regexp_matches(
            pg_read_file('pg_wal/' || upper(lpad(to_hex(received_tli), 8, '0')) || '.history',
              0, 1000000, true),
            '^[0-9]+\\t([0-9A-F]+/[0-9A-F]+)', 'gn') switch)""";

  /** Clears the {@code xmin} of each such slot. The slots keep their WAL. */
  public void clearXmin() throws Exception {
    for (List<String> row : session.rows(ABANDONED)) {
      clearXmin(row.getFirst());
    }
  }

  private void clearXmin(String slot) throws Exception {
    String isCleared =
        ("select not exists(select from pg_replication_slots where slot_name = '%s'"
                + " and coalesce(xmin, catalog_xmin) is not null)")
            .formatted(slot);
    try (Session local = sessions.open(TIMEOUT);
        Session stream = sessions.openReplicating(TIMEOUT)) {
      stream.sendToWalSender(
          "START_REPLICATION SLOT \"%s\" PHYSICAL %s"
              .formatted(slot, local.text("select pg_last_wal_replay_lsn()")),
          List.of(ByteBuffer.allocate(FEEDBACK_BYTES).put((byte) 'h').array()));
      if (!Deadline.after(TIMEOUT).await(POLL_INTERVAL, () -> local.isTrue(isCleared))) {
        throw new PostgresException("PostgreSQL did not clear the xmin of the slot " + slot);
      }
    }
    LOG.warn(
        "the replication slot {} has not been used since the primary changed, so Regent cleared its"
            + " xmin, which held back vacuum on the primary. The slot still keeps WAL on this"
            + " member: drop it if its client uses the new primary",
        slot);
  }
}
