package dev.regent.node.instance.statistics;

import dev.regent.node.instance.statistics.ChangedTables.Table;
import dev.regent.node.postgres.background.PsqlSession;
import dev.regent.node.postgres.background.YieldingSession;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.text.PlainText;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Analyzes the changed tables after a promotion. PostgreSQL does not replicate the counters that
 * trigger autovacuum, and {@code ANALYZE} estimates the dead rows again.
 *
 * <p>A table that is in use or slow is left for the next round. The pause between rounds doubles.
 */
public final class StatisticsRefresh {
  private static final Logger LOG = LoggerFactory.getLogger(StatisticsRefresh.class);

  /** Clients and a rejoining standby need the new primary first. */
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final int ROUNDS = 10;

  /** The limit in the first round is short, so that a slow table does not delay the others. */
  private static final Duration FIRST_LIMIT = Duration.ofSeconds(10);

  private static final Duration LIMIT = Duration.ofMinutes(30);

  /** The databases share this limit, which bounds the heap. */
  private static final int MAX_TABLES = 200_000;

  /** This is autovacuum's default. */
  private static final String SETTINGS = "set vacuum_cost_delay = '2ms'";

  private final Sessions sessions;
  private final Commands programs;
  private final OwnTransactions transactions;
  private final Path data;
  private volatile String progress = "";

  public StatisticsRefresh(
      Sessions sessions, Commands programs, OwnTransactions transactions, Path data) {
    this.sessions = sessions;
    this.programs = programs;
    this.transactions = transactions;
    this.data = data;
  }

  /** Describes the work for the status; empty if there is none. */
  public String progress() {
    return progress;
  }

  /** Blocks until all tables are done, or the work is no longer wanted. */
  public void run(BooleanSupplier isWanted) throws InterruptedException {
    try {
      new Run(isWanted).complete();
    } finally {
      progress = "";
    }
  }

  private final class Run {
    private final BooleanSupplier isWanted;
    private final Deque<String> databases = new ArrayDeque<>();
    private final Deque<Table> tables = new ArrayDeque<>();

    /** The databases that have rejected a login in this round. */
    private final Set<String> rejecting = new HashSet<>();

    private boolean areDatabasesListed;
    private int tablesPerDatabase;
    private int analyzed;

    Run(BooleanSupplier isWanted) {
      this.isWanted = isWanted;
    }

    void complete() throws InterruptedException {
      for (int round = 0; round < ROUNDS && !isDone(); round++) {
        Deadline pause = Deadline.after(FIRST_PAUSE.multipliedBy(1L << round));
        if (pause.await(POLL_INTERVAL, () -> !isWanted.getAsBoolean())) {
          return;
        }
        try {
          findTables();
          analyzeTables(round == 0 ? FIRST_LIMIT : LIMIT);
        } catch (SQLException | IOException e) {
          // The reconnecting clients may have taken all connections.
          LOG.debug("the analysis after the promotion was interrupted: {}", Failures.describe(e));
        }
      }
      if (!isDone() && isWanted.getAsBoolean()) {
        LOG.warn(
            "some tables were not analyzed after the promotion, because they were in use or"
                + " PostgreSQL rejected the sessions, so their statistics may be outdated: run"
                + " vacuumdb --all --analyze-only");
      } else if (analyzed > 0) {
        LOG.info("changed tables that were analyzed after the promotion: {}", analyzed);
      }
    }

    private boolean isDone() {
      return areDatabasesListed && databases.isEmpty() && tables.isEmpty();
    }

    private void findTables() throws SQLException, InterruptedException {
      if (!areDatabasesListed) {
        databases.addAll(new AllDatabases(sessions).names());
        tablesPerDatabase = Math.max(1, MAX_TABLES / Math.max(1, databases.size()));
        areDatabasesListed = true;
      }
      List<Iterator<Table>> found = new ArrayList<>();
      for (int left = databases.size(); left > 0 && isWanted.getAsBoolean(); left--) {
        progress = "looking for changed tables";
        found.add(changedTablesOf(databases.removeFirst()).iterator());
      }
      while (!found.isEmpty()) { // The databases take turns.
        found.removeIf(it -> !it.hasNext());
        found.forEach(it -> tables.add(it.next()));
      }
    }

    private List<Table> changedTablesOf(String database) throws InterruptedException {
      try {
        return new ChangedTables(sessions, data, isWanted).in(database, tablesPerDatabase);
      } catch (SQLException | IOException e) {
        if (e instanceof SQLException sql && Session.isTemporary(sql)) {
          databases.add(database);
        } else {
          LOG.info(
              "skipping the database {} in the analysis after the promotion: {}",
              PlainText.of(database),
              e instanceof SQLException sql ? Session.reason(sql) : Failures.describe(e));
        }
        return List.of();
      }
    }

    private void analyzeTables(Duration limit)
        throws SQLException, IOException, InterruptedException {
      if (!tables.isEmpty() && !programs.has(PsqlSession.PROGRAM)) {
        LOG.warn(
            "cannot analyze the changed tables after the promotion, because {} has no psql, so"
                + " their statistics may be outdated: run vacuumdb --all --analyze-only",
            programs.folder());
        tables.clear();
      }
      if (tables.isEmpty()) {
        progress = "";
        return;
      }
      rejecting.clear();
      try (AnalysisAttempts attempts = new AnalysisAttempts(sessions, transactions);
          YieldingSession analyzer = new YieldingSession(sessions, programs, SETTINGS, isWanted)) {
        for (int left = tables.size(); left > 0 && isWanted.getAsBoolean(); left--) {
          progress = "analyzing changed tables, %d left".formatted(tables.size());
          Table table = tables.getFirst();
          boolean isFinished =
              !rejecting.contains(table.database())
                  && (!attempts.begin(table)
                      || record(
                          table,
                          analyzer.analyze(table.database(), table.oid(), limit),
                          limit,
                          attempts));
          tables.removeFirst();
          if (!isFinished) {
            tables.add(table);
          }
        }
      } finally {
        progress =
            tables.isEmpty()
                ? ""
                : "waiting to analyze changed tables, %d left".formatted(tables.size());
      }
    }

    /** Returns whether the table needs no further round. */
    private boolean record(
        Table table, YieldingSession.Result result, Duration limit, AnalysisAttempts attempts)
        throws SQLException, IOException, InterruptedException {
      switch (result) {
        case YieldingSession.Failed(String name, String reason) -> {
          return giveUp(table, name, reason, attempts);
        }
        case YieldingSession.TimedOut(String name) when limit.equals(LIMIT) -> {
          return giveUp(table, name, "it took over %d min".formatted(LIMIT.toMinutes()), attempts);
        }
        case YieldingSession.TimedOut slow -> attempts.forget(table);
        case YieldingSession.GaveWay busy -> attempts.forget(table);
        case YieldingSession.Rejected login -> {
          attempts.forget(table);
          rejecting.add(table.database());
        }
        case YieldingSession.Done done -> {
          attempts.forget(table);
          analyzed++;
          return true;
        }
        // A major upgrade ends this session, and waits until none has appeared for a moment.
        case YieldingSession.Interrupted ended -> Deadline.pause(Duration.ofSeconds(1));
      }
      return false;
    }

    private static boolean giveUp(
        Table table, String name, String reason, AnalysisAttempts attempts)
        throws SQLException, IOException {
      LOG.warn(
          "could not analyze the table {} in the database {}, so its statistics may be outdated: {}."
              + " Fix the cause, then run ANALYZE on that table",
          name,
          PlainText.of(table.database()),
          reason);
      attempts.giveUp(table);
      return true;
    }
  }
}
