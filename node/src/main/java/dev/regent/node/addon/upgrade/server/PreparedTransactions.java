package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.sql.SQLException;
import java.util.List;

/** Finds prepared transactions, which {@code pg_upgrade} cannot migrate. */
final class PreparedTransactions {
  private static final String NAMES =
      "select string_agg(format('%L in the database %I', gid, database), ', ') from pg_prepared_xacts";

  private PreparedTransactions() {}

  static List<Finding> obstacles(Session session) throws SQLException {
    String names = session.text(NAMES);
    return names.isEmpty()
        ? List.of()
        : List.of(
            UpgradeFindings.obstacle(
                ProblemCode.UPGRADE_SCHEMA_INCOMPATIBLE,
                "pg_upgrade cannot migrate these prepared transactions: " + names,
                "stop the application that uses two-phase commit, then run COMMIT PREPARED or ROLLBACK PREPARED for each transaction"));
  }
}
