package dev.regent.node.addon.upgrade.after;

import dev.regent.node.api.ServerContext;
import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops logical replication when a rollback promotes the data from before an upgrade or a restore,
 * because both directions would silently skip changes. A consumer that has read from the new system
 * asks its slot for an LSN beyond the end of the old WAL. A publisher does not resend the changes
 * that the new system has already confirmed.
 */
public final class RolledBackReplication {
  private static final Logger LOG = LoggerFactory.getLogger(RolledBackReplication.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Lists the OIDs of the subscriptions that existed at the rollback. */
  private static final String DISABLED = "regent.disabled-subscriptions";

  private static final String SLOTS =
      " from pg_replication_slots where slot_type = 'logical' and not temporary";

  private final Path data;
  private final Sessions sessions;
  private final PersistentSession session;
  private final RollbackMark mark;

  public RolledBackReplication(MemberId me, ServerContext server) {
    this.data = server.folder().data;
    this.sessions = server.sessions();
    this.session = server.maintenanceSession();
    this.mark = new RollbackMark(me, server);
  }

  /**
   * Disables the subscriptions and drops the logical slots if the data directory has a {@link
   * RollbackMark}. Call this after each promotion, before clients are admitted.
   */
  public void stopIfMarked() throws IOException, SQLException {
    if (!mark.isSet()) {
      return;
    }
    try (Session own = sessions.open(TIMEOUT)) {
      // A subscription that is disabled in the old data may have run in the new system.
      String oids = own.text("select string_agg(oid::text, ',') from pg_subscription");
      if (!oids.isEmpty()) {
        // The catalog is changed directly, because ALTER SUBSCRIPTION works in one database only.
        own.run("update pg_subscription set subenabled = false where subenabled");
        Durable.write(data.resolve(DISABLED), oids);
      }
      own.run("select pg_terminate_backend(active_pid, 5000)" + SLOTS);
      String drop = "select slot_name, pg_drop_replication_slot(slot_name)" + SLOTS;
      own.ask(drop, Session.Reader::texts).forEach(row -> warnOfDroppedSlot(row.getFirst()));
    }
    mark.clear();
  }

  /** Logs that a rollback has dropped this slot. */
  public static void warnOfDroppedSlot(String slot) {
    LOG.warn(
        "the rollback dropped the logical replication slot {}: create it again, and"
            + " resynchronize its consumer from scratch",
        slot);
  }

  /**
   * Reports the disabled subscriptions until they are enabled or dropped. Call it only on the
   * primary.
   */
  public List<Finding> recheck() throws IOException, SQLException, InterruptedException {
    Path file = data.resolve(DISABLED);
    if (!Files.exists(file)) {
      return List.of();
    }
    String names =
        session.ask(
            "select string_agg(subname, ', ' order by subname) from pg_subscription where not subenabled"
                + " and oid = any('{%s}')".formatted(Files.readString(file)),
            Session.Reader::text);
    if (names.isEmpty()) {
      Durable.delete(file);
      return List.of();
    }
    return List.of(
        Finding.warning(
            ProblemCode.UPGRADE_SUBSCRIPTIONS,
            "the rollback disabled these subscriptions, because they lack the changes that they"
                + " applied after the upgrade or restore: "
                + names,
            "drop each subscription, truncate its tables and create it again. If its publisher sent"
                + " nothing after the upgrade, you can enable the subscription instead"));
  }
}
