package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the planner statistics of one database, one table at a time. This class is used instead
 * of {@code vacuumdb} because it continues after an error in one table, and because Regent's
 * sessions ignore the timeouts that are set for the application.
 */
final class Statistics {
  private static final Logger LOG = LoggerFactory.getLogger(Statistics.class);

  private static final String WITHOUT_STATISTICS =
      "not exists(select from pg_statistic where starelid = pg_class.oid)";

  private Statistics() {}

  /** Quickly gives rough statistics to tables that have none. Never replaces better statistics. */
  static void collectRough(Session session, String database) throws SQLException {
    session.run("set default_statistics_target = 1; set vacuum_cost_delay = 0");
    analyze(session, database, WITHOUT_STATISTICS, "analyze (skip_locked) ");
  }

  /** Analyzes every table with the configured statistics target. */
  static void collectFull(Session session, String database) throws SQLException {
    session.run("set lock_timeout = '1min'");
    analyze(session, database, "true", "analyze ");
  }

  private static void analyze(Session session, String database, String condition, String command)
      throws SQLException {
    session.timeout(Duration.ZERO);
    // Small tables come first. Partitioned tables come last, because they sample all partitions.
    String tables =
        """
        select oid::regclass from pg_class
          where relkind in ('r', 'm', 'p') and relpersistence <> 't' and %s
          order by relkind = 'p', relpages"""
            .formatted(condition);
    for (List<String> row : session.ask(tables, Session.Reader::texts)) {
      try {
        session.run(command + row.getFirst());
      } catch (SQLException e) {
        if (PersistentSession.hasEnded(e)) {
          throw e;
        }
        LOG.warn(
            "could not analyze the table {} in the database {} after the upgrade, so its queries"
                + " may be slow: {}. Fix the cause, then run ANALYZE on that table",
            row.getFirst(),
            database,
            Session.reason(e));
      }
    }
  }
}
