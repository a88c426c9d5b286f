package dev.regent.node.addon.upgrade.after;

import dev.regent.node.postgres.background.YieldingSession;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the planner statistics of one database, one table at a time. This class is used instead
 * of {@code vacuumdb} because it continues after an error in one table, and gives way to clients.
 */
final class Statistics {
  private static final Logger LOG = LoggerFactory.getLogger(Statistics.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration TABLE_LIMIT = Duration.ofHours(1);
  private static final Duration LOCK_WAIT = Duration.ofMinutes(1);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /** This limit bounds the heap. {@code pg_upgrade} itself needs hours for so many tables. */
  private static final int MAX_TABLES = 1_000_000;

  /** Leaves out partitioned tables, because analyzing one also analyzes all its partitions. */
  private static final String WITHOUT_STATISTICS =
      "relkind <> 'p' and not exists(select from pg_statistic where starelid = pg_class.oid)";

  private final Sessions sessions;
  private final Commands programs;

  /** The tables that clients have needed, by database. They are analyzed after all others. */
  private final Map<String, List<Long>> locked = new HashMap<>();

  Statistics(Sessions sessions, Commands programs) {
    this.sessions = sessions;
    this.programs = programs;
  }

  /** Quickly gives rough statistics to tables that have none. Never replaces better statistics. */
  void collectRough(String database) throws SQLException, IOException, InterruptedException {
    String settings = "set default_statistics_target = 1; set vacuum_cost_delay = 0";
    var unused = analyzeAll(database, WITHOUT_STATISTICS, settings);
  }

  /** Analyzes every table that is not locked, with the configured statistics target. */
  void collectFull(String database) throws SQLException, IOException, InterruptedException {
    locked.put(database, analyzeAll(database, "true", ""));
  }

  /** Analyzes the tables that {@link #collectFull} has skipped, and tries each for a minute. */
  void collectLocked(String database) throws SQLException, IOException, InterruptedException {
    for (long table : locked.getOrDefault(database, List.of())) {
      try (YieldingSession analyzer = new YieldingSession(sessions, programs, "", () -> true)) {
        Deadline end = Deadline.after(LOCK_WAIT);
        while (analyze(analyzer, database, table) instanceof YieldingSession.GaveWay(String name)) {
          if (!end.waitToRetry(RETRY_INTERVAL)) {
            warn(name, database, "another session needs a lock on it");
            break;
          }
        }
      }
    }
  }

  /**
   * Analyzes the tables that meet the condition, smallest first, and returns those that are locked.
   * Partitioned tables come last, because analyzing one samples all its partitions.
   */
  private List<Long> analyzeAll(String database, String condition, String settings)
      throws SQLException, IOException, InterruptedException {
    String query =
        """
        select oid from pg_class where relkind in ('r', 'm', 'p') and relpersistence <> 't' and %s
          order by relkind = 'p', relpages limit %d"""
            .formatted(condition, MAX_TABLES);
    LongStream.Builder tables = LongStream.builder();
    try (Session session = new AllDatabases(sessions).openUnlessLocked(database, TIMEOUT)) {
      session.forEachRow(query, row -> tables.add(Long.parseLong(row.getFirst())));
    }
    List<Long> skipped = new ArrayList<>();
    try (YieldingSession analyzer = new YieldingSession(sessions, programs, settings, () -> true)) {
      for (long table : tables.build().toArray()) {
        if (analyze(analyzer, database, table) instanceof YieldingSession.GaveWay) {
          skipped.add(table);
        }
      }
    }
    return skipped;
  }

  private static YieldingSession.Result analyze(
      YieldingSession analyzer, String database, long table)
      throws SQLException, IOException, InterruptedException {
    YieldingSession.Result result = analyzer.analyze(database, table, TABLE_LIMIT);
    switch (result) {
      case YieldingSession.Failed(String name, String reason) -> warn(name, database, reason);
      case YieldingSession.TimedOut(String name) ->
          warn(name, database, "it took more than an hour");
      case YieldingSession.Interrupted(String name) ->
          throw new IOException("the session has ended at the table " + name);
      case YieldingSession.Rejected login ->
          throw new SQLException("psql cannot log in to " + database, AllDatabases.LOCKED);
      case YieldingSession.GaveWay busy -> {}
      case YieldingSession.Done done -> {}
    }
    return result;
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
