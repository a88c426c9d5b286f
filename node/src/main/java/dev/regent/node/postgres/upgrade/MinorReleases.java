package dev.regent.node.postgres.upgrade;

import dev.regent.node.postgres.process.ServerVersion;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.Map;
import java.util.Optional;

/**
 * Minor releases between which {@code pg_upgrade} fails, which it notices only after the old server
 * was stopped.
 */
final class MinorReleases {
  /**
   * The first ones that mark each new column of a table by {@code pg_attver}, a word that older
   * ones refuse, by major version.
   */
  private static final Map<Integer, Integer> MARKING = Map.of(17, 12, 18, 7, 19, 0);

  /**
   * The first one of 17 that starts for {@code pg_upgrade} with {@code max_slot_wal_keep_size} set,
   * as Regent sets it. See the release notes of 17.6.
   */
  private static final int STARTS_WITH_CAP = 6;

  private MinorReleases() {}

  /** Why there is no way from the one version to the other. */
  static Optional<Finding> between(ServerVersion from, ServerVersion to) {
    if (refusesCap(from) || refusesCap(to)) {
      return Optional.of(
          Remarks.obstacle(
              ProblemCode.UPGRADE_MINOR_VERSION,
              "pg_upgrade cannot start PostgreSQL %s with max_slot_wal_keep_size, which Regent sets"
                  .formatted(refusesCap(from) ? from : to),
              "update the packages of PostgreSQL 17 to 17.6 or newer on every data member, and run"
                  + " regent restart"));
    }
    if (marksColumns(from) && !marksColumns(to) && MARKING.containsKey(to.major())) {
      return Optional.of(
          Remarks.obstacle(
              ProblemCode.UPGRADE_MINOR_VERSION,
              "PostgreSQL %s does not know pg_attver, which %s writes into each column"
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
