package dev.regent.node.instance.replication;

import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Lsn;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/**
 * A temporary physical slot on a standby that has the {@code restart_lsn} and {@code catalog_xmin}
 * of the primary's failover slots. It lets the standby synchronize those slots even if their
 * consumers are idle.
 *
 * <p>PostgreSQL creates a synchronized slot at the oldest position that any slot on the standby
 * protects, or at the current position if there is no such slot. The synchronized slot stays
 * temporary until the primary's slot has passed that position. The slot of an idle consumer does
 * not advance, so it would never pass the current position. This class therefore provides a slot on
 * the standby that is as old as the primary's slots.
 *
 * <p>Using the older position is safe. The primary's slot has kept vacuum from removing the
 * required catalog rows, and a physical standby has the same rows as its primary.
 *
 * <p>No SQL function moves a slot backwards. So this class acts as a cascading standby, and reports
 * the two values in a status update and a hot standby feedback message.
 */
final class SlotHorizon implements AutoCloseable {
  private static final String SLOT = "regent__horizon";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final int STATUS_UPDATE_BYTES = 34;
  private static final int FEEDBACK_BYTES = 25;

  private final Session stream;

  private SlotHorizon(Session stream) {
    this.stream = stream;
  }

  /**
   * Creates the slot, which exists until {@link #close}.
   *
   * @param local an ordinary session with the standby
   * @param catalogXmin the slot's {@code catalog_xmin} as a 64-bit transaction ID, which includes
   *     PostgreSQL's wraparound epoch
   */
  static SlotHorizon hold(Sessions sessions, Session local, Lsn restart, long catalogXmin)
      throws Exception {
    Session stream = sessions.openReplicating(TIMEOUT);
    try {
      stream.run("CREATE_REPLICATION_SLOT %s TEMPORARY PHYSICAL".formatted(SLOT));
      stream.sendToWalSender(
          "START_REPLICATION SLOT %s PHYSICAL %s"
              .formatted(SLOT, local.text("select pg_last_wal_replay_lsn()")),
          List.of(statusUpdate(restart), feedback(catalogXmin)));
      String inEffect =
          ("select exists(select from pg_replication_slots where slot_name = '%s'"
                  + " and restart_lsn is not null and catalog_xmin is not null)")
              .formatted(SLOT);
      if (!Deadline.after(TIMEOUT).await(POLL_INTERVAL, () -> local.isTrue(inEffect))) {
        throw new PostgresException(
            "PostgreSQL did not move a temporary slot to the position of the failover slots");
      }
      return new SlotHorizon(stream);
    } catch (Exception e) {
      stream.close();
      throw e;
    }
  }

  /**
   * Builds a standby status update message. PostgreSQL sets the slot's {@code restart_lsn} to the
   * flushed position in this message.
   */
  private static byte[] statusUpdate(Lsn flushed) {
    return ByteBuffer.allocate(STATUS_UPDATE_BYTES)
        .put((byte) 'r')
        .putLong(flushed.value())
        .putLong(flushed.value())
        .array();
  }

  /**
   * Builds a hot standby feedback message that has only a {@code catalog_xmin}, without a timestamp
   * or an {@code xmin}.
   */
  private static byte[] feedback(long catalogXmin) {
    return ByteBuffer.allocate(FEEDBACK_BYTES)
        .put((byte) 'h')
        .putLong(0)
        .putLong(0)
        .putInt((int) catalogXmin)
        .putInt((int) (catalogXmin >>> Integer.SIZE))
        .array();
  }

  @Override
  public void close() {
    stream.close();
  }
}
