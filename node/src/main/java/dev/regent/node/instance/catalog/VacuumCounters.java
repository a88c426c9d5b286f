package dev.regent.node.instance.catalog;

import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.runtime.Deadline;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Analyzes every table once after a promotion. PostgreSQL does not replicate the counters that
 * trigger autovacuum, and {@code ANALYZE} estimates the dead rows again.
 *
 * <p>It works for a second in a new session, and then pauses as long. That limits the load, and
 * {@code DROP DATABASE}, which waits five seconds for other sessions, still works.
 */
public record VacuumCounters(Sessions sessions, BooleanSupplier isPrimary) {
  private static final Logger LOG = LoggerFactory.getLogger(VacuumCounters.class);

  /** Clients and a rejoining standby need the new primary first. */
  private static final Duration DELAY = Duration.ofSeconds(10);

  private static final Duration PART = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(30);
  private static final long DONE = -1;

  /** Blocks until all databases are done, or the server is no longer the primary. */
  public void restore() throws InterruptedException {
    long promotedAt = System.nanoTime();
    Optional<List<String>> databases = Optional.empty();
    while (databases.isEmpty() && isPrimary.getAsBoolean()) {
      Deadline.pause(DELAY);
      databases = isPrimary.getAsBoolean() ? databases() : databases;
    }
    for (String database : databases.orElse(List.of())) {
      long last = 0;
      while (last != DONE && isPrimary.getAsBoolean()) {
        last = analyzePart(database, last, promotedAt);
        Deadline.pause(last == DONE ? Duration.ZERO : PART);
      }
    }
  }

  private Optional<List<String>> databases() {
    try {
      return Optional.of(new AllDatabases(sessions).names());
    } catch (SQLException e) {
      return Optional.empty(); // The reconnecting clients may have taken all connections.
    }
  }

  /** Analyzes the tables after this OID for a second, and returns the last one. */
  private long analyzePart(String database, long after, long promotedAt) {
    Deadline end = Deadline.after(PART);
    long last = after;
    try (Session session = sessions.open(database, TIMEOUT)) {
      // A major upgrade ends every writing session that has none of the node's usual names.
      session.run("set application_name = regent_analyze");
      session.run("set vacuum_cost_delay = '2ms'; set lock_timeout = '100ms'");
      while (!end.hasPassed()) {
        long millis = Duration.ofNanos(System.nanoTime() - promotedAt).toMillis();
        Iterator<List<String>> tables = session.rows(nextTables(last, millis)).iterator();
        if (!tables.hasNext()) {
          return DONE;
        }
        while (tables.hasNext() && !end.hasPassed()) {
          List<String> table = tables.next();
          last = Long.parseLong(table.getFirst());
          analyze(session, last, table.getLast());
        }
      }
      return last;
    } catch (SQLException e) {
      if (PersistentSession.hasEnded(e) || "53300".equals(e.getSQLState())) {
        return last;
      }
      if (isPrimary.getAsBoolean()) {
        LOG.warn("cannot analyze the database {}: {}", database, Session.reason(e));
      }
      return DONE;
    }
  }

  /** Selects the users' tables and {@code pg_largeobject}, unless they were analyzed meanwhile. */
  private static String nextTables(long after, long millisSincePromotion) {
    return """
      select oid, oid::regclass as name from pg_class
       where relkind in ('r', 'm') and relpersistence = 'p' and oid > %d and (oid >= 16384 or oid = 2613)
         and current_setting('autovacuum')::bool
         and greatest(pg_stat_get_last_analyze_time(oid), pg_stat_get_last_autoanalyze_time(oid), '-infinity')
             < now() - interval '%d ms'
       order by oid limit 500"""
        .formatted(after, millisSincePromotion);
  }

  private static void analyze(Session session, long oid, String table) throws SQLException {
    try {
      // Analyzing an empty table would tell the planner that it stays empty.
      if (session.isTrue("select pg_relation_size(%d) > 0".formatted(oid))) {
        session.run("analyze " + table);
      }
    } catch (SQLException e) {
      if (PersistentSession.hasEnded(e)) {
        throw e;
      }
      LOG.debug("cannot analyze the table {}: {}", table, Session.reason(e));
    }
  }
}
