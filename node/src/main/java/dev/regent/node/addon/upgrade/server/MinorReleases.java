package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.programs.ServerVersion;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.Map;
import java.util.Optional;

/**
 * Detects combinations of minor releases for which {@code pg_upgrade} would fail after the old
 * server has already been stopped.
 */
final class MinorReleases {
  /**
   * For each major version, the first minor release whose dumps mark columns with {@code
   * pg_attver}. Older releases reject that keyword.
   */
  private static final Map<Integer, Integer> MARKING = Map.of(17, 12, 18, 7, 19, 0);

  /**
   * The first minor release of PostgreSQL 17 that {@code pg_upgrade} can start while {@code
   * max_slot_wal_keep_size} is set. Regent sets that parameter. See the release notes of 17.6.
   */
  private static final int STARTS_WITH_CAP = 6;

  private MinorReleases() {}

  /** Returns why these two releases cannot be used for an upgrade; empty if they can. */
  static Optional<Finding> between(ServerVersion from, ServerVersion to) {
    if (refusesCap(from) || refusesCap(to)) {
      return Optional.of(
          UpgradeFindings.obstacle(
              ProblemCode.UPGRADE_MINOR_VERSION,
              "pg_upgrade cannot start PostgreSQL %s with max_slot_wal_keep_size, which Regent sets"
                  .formatted(refusesCap(from) ? from : to),
              "update the packages of PostgreSQL 17 to 17.6 or newer on every data member, and run"
                  + " regent restart"));
    }
    if (marksColumns(from) && !marksColumns(to) && MARKING.containsKey(to.major())) {
      return Optional.of(
          UpgradeFindings.obstacle(
              ProblemCode.UPGRADE_MINOR_VERSION,
              "PostgreSQL %s does not support pg_attver, which %s uses in every column definition"
                  .formatted(to, from),
              "update the packages of PostgreSQL %d to %d.%d or newer on every data member"
                  .formatted(to.major(), to.major(), MARKING.get(to.major()))));
    }
    return Optional.empty();
  }

  private static boolean refusesCap(ServerVersion version) {
    return version.major() == 17 && version.minor() < STARTS_WITH_CAP;
  }

  private static boolean marksColumns(ServerVersion version) {
    Integer first = MARKING.get(version.major());
    return first == null ? version.major() > 19 : version.minor() >= first;
  }
}
