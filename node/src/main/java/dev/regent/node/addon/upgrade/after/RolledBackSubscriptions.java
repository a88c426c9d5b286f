package dev.regent.node.addon.upgrade.after;

import dev.regent.node.addon.api.ServerContext;
import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;

/**
 * Disables this cluster's subscriptions after a rollback. A publisher does not resend the changes
 * that the upgraded cluster has already confirmed, so an enabled subscription would silently miss
 * those changes.
 */
public final class RolledBackSubscriptions {
  /**
   * The marker file of a data directory whose subscriptions must be disabled. The file contains the
   * ID of that data directory (its copy id). A standby that is cloned from the directory gets
   * another ID, so it ignores the file.
   */
  private static final String PENDING = "regent.rolled-back";

  /** Lists the OIDs of the subscriptions that were disabled. */
  private static final String DISABLED = "regent.disabled-subscriptions";

  private final MemberId me;
  private final Path data;
  private final PersistentSession session;

  public RolledBackSubscriptions(MemberId me, ServerContext server) {
    this.me = me;
    this.data = server.folder().data;
    this.session = server.maintenanceSession();
  }

  /**
   * Writes the marker file into the data directory from before the upgrade. Call this before a
   * rollback moves that directory back into place.
   */
  public void mark(Path former) throws IOException {
    if (Files.isDirectory(former)) {
      Durable.write(former.resolve(PENDING), copyId(former));
    }
  }

  private void disable() throws IOException, SQLException, InterruptedException {
    Path pending = data.resolve(PENDING);
    if (!Files.exists(pending)) {
      return;
    }
    String enabled = "select string_agg(oid::text, ',') from pg_subscription where subenabled";
    String oids = session.ask(enabled, Session.Reader::text);
    if (!oids.isEmpty() && Files.readString(pending).equals(copyId(data))) {
      Durable.write(data.resolve(DISABLED), oids);
      // The catalog is changed directly, because ALTER SUBSCRIPTION works in one database only.
      session.run(
          "update pg_subscription set subenabled = false where oid in (%s)".formatted(oids));
    }
    Durable.delete(pending);
  }

  /**
   * Disables the subscriptions if that is still pending, and reports them until they are enabled or
   * dropped. Call it only on the primary.
   */
  public List<Finding> findings() throws IOException, SQLException, InterruptedException {
    disable();
    Path file = data.resolve(DISABLED);
    if (!Files.exists(file)) {
      return List.of();
    }
    String names =
        session.ask(
            "select string_agg(subname, ', ') from pg_subscription where not subenabled"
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

  private String copyId(Path directory) throws IOException {
    return new CopyFile(me, directory).read().map(Copy::toString).orElse("");
  }
}
