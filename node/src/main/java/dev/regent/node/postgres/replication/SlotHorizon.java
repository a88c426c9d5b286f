package dev.regent.node.postgres.replication;

import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.process.Polling;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.protocol.values.Lsn;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/**
 * A temporary physical slot on a standby with the {@code restart_lsn} and {@code catalog_xmin} of
 * the primary's failover slots.
 *
 * <p>PostgreSQL starts a new copy of a slot at the oldest position that a local slot protects, and
 * keeps the copy temporary until the original has passed that position. Without any local slot that
 * is the current position, which an idle consumer never reaches. The older position is safe: the
 * original slot has kept vacuum from removing those catalog rows on the primary, and a physical
 * standby has the same rows.
 *
 * <p>No SQL function moves a slot backwards, so this class sends the two messages with which a
 * cascading standby would report these values.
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
   * @param catalogXmin the transaction ID with its epoch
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
      if (!Polling.until(TIMEOUT, POLL_INTERVAL, () -> local.isTrue(inEffect))) {
        throw new PostgresException("PostgreSQL did not accept the position of the slots");
      }
      return new SlotHorizon(stream);
    } catch (Exception e) {
      stream.close();
      throw e;
    }
  }

  /** A standby status update. The slot's {@code restart_lsn} becomes the flushed position. */
  private static byte[] statusUpdate(Lsn flushed) {
    return ByteBuffer.allocate(STATUS_UPDATE_BYTES)
        .put((byte) 'r')
        .putLong(flushed.value())
        .putLong(flushed.value())
        .array();
  }

  /** A hot standby feedback message without a time and without an {@code xmin}. */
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
