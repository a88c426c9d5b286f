package dev.regent.node.addon.upgrade.server;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;

/**
 * Finds subscriptions that {@code pg_upgrade} would break. When the old version is below 17, {@code
 * pg_upgrade} migrates a subscription without its table list and its replication position. Once
 * enabled, such a subscription confirms every change to the publisher but applies none.
 */
final class OwnSubscriptions {
  private static final int FIRST_MIGRATED_VERSION = 17;

  private static final String NAMES =
      """
      select format('%I in the database %I', subname, datname)
        from pg_subscription join pg_database on pg_database.oid = subdbid order by 1""";

  private OwnSubscriptions() {}

  static List<Finding> obstacles(int from, Query query) throws Exception {
    List<String> names = query.rows(NAMES).stream().map(List::getFirst).toList();
    if (from >= FIRST_MIGRATED_VERSION || names.isEmpty()) {
      return List.of();
    }
    return List.of(
        UpgradeFindings.obstacle(
            ProblemCode.UPGRADE_SUBSCRIPTIONS,
            "after an upgrade from PostgreSQL %d, these subscriptions would silently discard changes: %s"
                .formatted(from, String.join(", ", names)),
            "disable each subscription, note its remote_lsn in pg_replication_origin_status, set"
                + " slot_name = NONE and drop it; after the upgrade, create it again on the same"
                + " slot at that position (regent explain UPGRADE_SUBSCRIPTIONS has the statements)"));
  }
}
