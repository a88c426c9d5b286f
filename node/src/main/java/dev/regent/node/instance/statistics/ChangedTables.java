package dev.regent.node.instance.statistics;

import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Finds the tables that have changed by more than half of one of autovacuum's thresholds. The
 * counters that a promotion resets therefore delay autovacuum by at most half of a threshold.
 */
record ChangedTables(Sessions sessions, Path data, BooleanSupplier isWanted) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The session is closed after each batch, because it would block {@code DROP DATABASE}. */
  private static final int BATCH = 500;

  /**
   * Selects the users' tables and {@code pg_largeobject}, if autovacuum would process them. The
   * rows of {@code pg_statistic} show which transaction last analyzed a table.
   */
  private static final String TABLES =
      """
      select oid, pg_relation_filepath(oid) file, reltuples, last.id::text::int8 analysis, age(last.id),
          %s, %s, %s, %s
        from pg_class c left join lateral (select xmin id from pg_statistic where starelid = c.oid
          and not stainherit order by age(xmin) limit 1) last on true
       where relkind in ('r', 'm') and relpersistence = 'p' and relam = 2 and (oid >= 16384 or oid = 2613)
         and current_setting('autovacuum')::bool and current_setting('block_size') = '8192'
         and not exists(select from unnest(reloptions) each where each ~* '^autovacuum_enabled=(f|n|of|0)')
         and oid > ?::int8::oid
       order by oid limit %d"""
          .formatted(
              option("analyze_threshold"),
              option("analyze_scale_factor"),
              option("vacuum_threshold"),
              option("vacuum_scale_factor"),
              BATCH);

  /**
   * A table that needs an analysis.
   *
   * @param analysis the ID of the transaction that last analyzed it; 0 if there is none
   */
  record Table(String database, long oid, long analysis) {}

  private record Listed(Table table, String file, int age, double maxChanged, double maxDead) {}

  /** Selects a table's option, or else the server's setting. Both may be written as strings. */
  private static String option(String name) {
    return """
      coalesce((select substring(each from '=([0-9]{0,10}[.]?[0-9]{1,10}(?:[eE]-?[0-9])?)$')
          from unnest(reloptions) each where starts_with(each, 'autovacuum_%1$s=') limit 1),
        current_setting('autovacuum_%1$s'))::float8 %1$s"""
        .formatted(name);
  }

  /** Returns at most this many tables of the database. Works for at most half of the time. */
  List<Table> in(String database, int limit)
      throws SQLException, IOException, InterruptedException {
    List<Table> changed = new ArrayList<>();
    List<Listed> batch = List.of();
    do {
      long begin = System.nanoTime();
      long last = batch.isEmpty() ? 0 : batch.getLast().table().oid();
      try (Session session = new AllDatabases(sessions).openUnlessLocked(database, TIMEOUT)) {
        batch = session.ask(TABLES, rows -> read(database, rows), last);
      }
      for (Listed listed : batch) {
        if (changed.size() < limit && isWanted.getAsBoolean() && hasChanged(listed)) {
          changed.add(listed.table());
        }
      }
      Deadline.pause(Duration.ofNanos(System.nanoTime() - begin));
    } while (batch.size() == BATCH && changed.size() < limit && isWanted.getAsBoolean());
    return changed;
  }

  private static List<Listed> read(String database, ResultSet rows) throws SQLException {
    List<Listed> all = new ArrayList<>();
    while (rows.next()) {
      double count = Math.max(0, rows.getDouble("reltuples"));
      all.add(
          new Listed(
              new Table(database, rows.getLong("oid"), rows.getLong("analysis")),
              String.valueOf(rows.getString("file")),
              rows.getInt("age"),
              rows.getDouble("analyze_threshold") + rows.getDouble("analyze_scale_factor") * count,
              rows.getDouble("vacuum_threshold") + rows.getDouble("vacuum_scale_factor") * count));
    }
    return all;
  }

  private boolean hasChanged(Listed listed) throws IOException {
    TableSample sample =
        TableSample.of(
            data.resolve(listed.file()),
            new TableSample.Analysis((int) listed.table().analysis(), listed.age()));
    return sample.changedRows() > listed.maxChanged() / 2
        || sample.deadRows() > listed.maxDead() / 2;
  }
}
