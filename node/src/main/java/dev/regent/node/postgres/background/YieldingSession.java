package dev.regent.node.postgres.background;

import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs maintenance statements in a {@link PsqlSession}, and gives way to clients as autovacuum
 * does. A second session in Regent's own database watches for them. Not thread-safe.
 */
public final class YieldingSession implements AutoCloseable {
  /** A major upgrade ends every writing session that has none of the node's usual names. */
  public static final String APPLICATION_NAME = "regent_analyze";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Autovacuum gives way after {@code deadlock_timeout}, which is one second by default. */
  private static final Duration WATCH_INTERVAL = Duration.ofMillis(500);

  private static final String QUERY_CANCELED = "57014";

  /** The result for one table or index. */
  public sealed interface Result {}

  /** The statement has succeeded, or its relation has been dropped. */
  public record Done() implements Result {}

  /** A client needed the table or the database, or the work is no longer wanted. */
  public record GaveWay(String table) implements Result {}

  public record TimedOut(String table) implements Result {}

  public record Failed(String table, String reason) implements Result {}

  /** The session has ended, perhaps because the statement has crashed the server. */
  public record Interrupted(String table) implements Result {}

  /** The database is locked or the login has failed, so the statement has not begun. */
  public record Rejected() implements Result {}

  private final Sessions sessions;
  private final Commands programs;
  private final String settings;
  private final BooleanSupplier isWanted;
  private final Session watcher;
  private final Deadline nextWatch = Deadline.after(WATCH_INTERVAL);

  private @Nullable PsqlSession psql;
  private String database = "";
  private long backend;
  private Deadline end = Deadline.none();
  private boolean mayWait;

  /**
   * Opens the watching session.
   *
   * @param settings the {@code SET} statements for each session of {@code psql}
   */
  public YieldingSession(
      Sessions sessions, Commands programs, String settings, BooleanSupplier isWanted)
      throws SQLException {
    this.sessions = sessions;
    this.programs = programs;
    this.settings = settings;
    this.isWanted = isWanted;
    watcher = sessions.open(HostAuthentication.MEMBERS_DATABASE, TIMEOUT);
  }

  /** Analyzes the table with this OID, unless a client has locked it. */
  public Result analyze(String tableDatabase, long oid, Duration limit)
      throws SQLException, IOException, InterruptedException {
    end = Deadline.after(limit);
    mayWait = false;
    return run(
        tableDatabase, oid, "select 'analyze ' || oid::regclass from pg_class where oid = " + oid);
  }

  /**
   * Runs the statements that the query returns for the index with this OID. They may wait, because
   * a concurrent rebuild must wait for older transactions.
   */
  public Result alterIndex(String indexDatabase, long oid, String query, Duration limit)
      throws SQLException, IOException, InterruptedException {
    end = Deadline.after(limit);
    mayWait = true;
    return run(indexDatabase, oid, query);
  }

  private Result run(String tableDatabase, long oid, String query)
      throws SQLException, IOException, InterruptedException {
    String table = "with the OID " + oid;
    try {
      PsqlSession session = sessionIn(tableDatabase);
      table = session.text("select oid::regclass from pg_class where oid = " + oid);
      session.runSelected(query);
      return new Done();
    } catch (Abandoned e) {
      // A function can catch a cancellation, but not a termination.
      watcher.run("select pg_terminate_backend(%d) where %1$d > 0".formatted(backend));
      closePsql();
      return end.hasPassed() ? new TimedOut(table) : new GaveWay(table);
    } catch (SQLException e) {
      if (backend == 0 || PersistentSession.hasEnded(e)) {
        Result result = backend == 0 ? new Rejected() : new Interrupted(table);
        closePsql();
        return result;
      }
      return new Failed(table, Session.reason(e));
    }
  }

  private PsqlSession sessionIn(String wanted)
      throws SQLException, IOException, InterruptedException {
    if (psql != null && database.equals(wanted)) {
      return psql;
    }
    closePsql();
    PsqlSession session =
        new PsqlSession(sessions, programs, wanted, APPLICATION_NAME, this::watch);
    psql = session;
    backend = Long.parseLong(session.text("select pg_backend_pid()"));
    session.run(settings);
    database = wanted;
    return session;
  }

  private void watch() throws SQLException {
    if (end.hasPassed() || !isWanted.getAsBoolean()) {
      throw new Abandoned();
    }
    if (backend != 0 && nextWatch.hasPassed()) {
      nextWatch.renew();
      if (isInTheWay()) {
        throw new Abandoned();
      }
    }
  }

  /**
   * Whether a session waits for a lock of the backend, or for the backend to leave its database in
   * order to drop, rename, move or copy that database, or the backend waits although it may not.
   * The error of {@code lock_timeout} would be no evidence, because a function can raise it. The
   * analysis is no client, and gives way itself.
   */
  private boolean isInTheWay() throws SQLException {
    String query =
        """
      select exists(select from pg_locks where case
          when not granted then pid = %1$d and not %2$b or %1$d = any(pg_blocking_pids(pid)) and not exists(
              select from pg_stat_get_activity(pid) where usesysid = current_user::regrole and application_name = '%3$s')
          else %4$s and objid = (select datid from pg_stat_get_activity(%1$d)) end)"""
            .formatted(backend, mayWait, APPLICATION_NAME, AllDatabases.BLOCKS_LOGIN);
    return watcher.text(query).equals("t");
  }

  private void closePsql() {
    if (psql != null) {
      psql.close();
    }
    psql = null;
    database = "";
    backend = 0;
  }

  @Override
  public void close() {
    closePsql();
    watcher.close();
  }

  private static final class Abandoned extends SQLException {
    private static final long serialVersionUID = 1;

    Abandoned() {
      super("the statement was abandoned", QUERY_CANCELED);
    }
  }
}
