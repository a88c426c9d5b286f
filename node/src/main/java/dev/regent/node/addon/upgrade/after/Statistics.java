package dev.regent.node.addon.upgrade.after;

import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the planner statistics of one database, one table at a time. This class is used instead
 * of {@code vacuumdb} because it continues after an error in one table, and because Regent's
 * sessions ignore the timeouts that are set for the application.
 */
final class Statistics {
  private static final Logger LOG = LoggerFactory.getLogger(Statistics.class);

  /** Leaves out partitioned tables, because analyzing one also analyzes all its partitions. */
  private static final String WITHOUT_STATISTICS =
      "relkind <> 'p' and not exists(select from pg_statistic where starelid = pg_class.oid)";

  /** The SQLSTATE of an expired {@code lock_timeout}. */
  private static final String LOCKED = "55P03";

  /** The tables that were locked, by database. They are analyzed after all others. */
  private final Map<String, List<String>> locked = new HashMap<>();

  /** Quickly gives rough statistics to tables that have none. Never replaces better statistics. */
  static void collectRough(Session session, String database) throws SQLException {
    session.run("set default_statistics_target = 1; set vacuum_cost_delay = 0");
    analyzeAll(session, database, WITHOUT_STATISTICS);
  }

  /** Analyzes every table that is not locked, with the configured statistics target. */
  void collectFull(Session session, String database) throws SQLException {
    locked.put(database, analyzeAll(session, database, "true"));
  }

  /**
   * Analyzes the tables that {@link #collectFull} has skipped, and waits up to a minute for each
   * table's lock.
   */
  void collectLocked(Session session, String database) throws SQLException {
    prepare(session, "1min");
    for (String table : locked.getOrDefault(database, List.of())) {
      if (!analyze(session, database, table)) {
        warn(table, database, "another session holds a lock on it");
      }
    }
  }

  /**
   * Analyzes the tables that meet the condition, smallest first, and returns those that are locked.
   * Partitioned tables come last, because analyzing one samples all its partitions.
   */
  private static List<String> analyzeAll(Session session, String database, String condition)
      throws SQLException {
    String query =
        """
        select oid::regclass from pg_class
          where relkind in ('r', 'm', 'p') and relpersistence <> 't' and %s
          order by relkind = 'p', relpages"""
            .formatted(condition);
    prepare(session, "100ms");
    List<String> skipped = new ArrayList<>();
    session.forEachRow(
        query,
        row -> {
          if (!analyze(session, database, row.getFirst())) {
            skipped.add(row.getFirst());
          }
        });
    return skipped;
  }

  private static void prepare(Session session, String lockTimeout) throws SQLException {
    session.timeout(Duration.ZERO);
    session.run("set lock_timeout = '%s'".formatted(lockTimeout));
  }

  /** Returns false if the table could not be locked in time. */
  private static boolean analyze(Session session, String database, String table)
      throws SQLException {
    try {
      session.run("analyze " + table);
    } catch (SQLException e) {
      if (PersistentSession.hasEnded(e)) {
        throw e;
      } else if (LOCKED.equals(e.getSQLState())) {
        return false;
      }
      warn(table, database, Session.reason(e));
    }
    return true;
  }

  private static void warn(String table, String database, String reason) {
    LOG.warn(
        "could not analyze the table {} in the database {} after the upgrade, so its queries"
            + " may be slow: {}. Fix the cause, then run ANALYZE on that table",
        table,
        database,
        reason);
  }
}
