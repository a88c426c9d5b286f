package dev.regent.node.postgres.sql;

import dev.regent.protocol.text.Names;
import dev.regent.protocol.text.PlainText;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Runs a query in every database of the local server that accepts connections.
 *
 * @param isStrict whether a database in which the query cannot run is an error, instead of being
 *     skipped
 */
public record AllDatabases(Sessions sessions, boolean isStrict) {
  /** The SQLSTATE if the database has been dropped or renamed meanwhile. */
  private static final String MISSING = "3D000";

  public static final String LOCKED = "55P03";

  /** The limit for the values from all databases together. */
  private static final int MAX_VALUES = 100_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** More statements than this do not fit into a {@link PsqlLine}. */
  private static final int MAX_STATEMENTS = 100;

  /** A connection limit of -2 marks a database whose {@code DROP DATABASE} was interrupted. */
  private static final String NAMES =
      "select datname from pg_database where datallowconn and datconnlimit <> -2 order by datname";

  /** A condition for {@code pg_locks}: a login to the database {@code objid} would wait. */
  public static final String BLOCKS_LOGIN =
      "locktype = 'object' and classid = 1262 and mode in ('ShareLock', 'AccessExclusiveLock')";

  /** A condition for {@code pg_database}: a login does not have to wait for the database. */
  public static final String IS_NOT_LOCKED =
      "pg_database.oid not in (select objid from pg_locks where " + BLOCKS_LOGIN + ")";

  /** Creates a strict instance. */
  public AllDatabases(Sessions sessions) {
    this(sessions, true);
  }

  /** Creates an instance that skips the databases in which the query cannot run. */
  public static AllDatabases usable(Sessions sessions) {
    return new AllDatabases(sessions, false);
  }

  /** Returns the names of the databases. */
  public List<String> names() throws SQLException {
    try (Session session = sessions.open(TIMEOUT)) {
      return namesIn(session);
    }
  }

  /** Like {@link #names}, but uses a session that is already open. */
  public static List<String> namesIn(Session session) throws SQLException {
    return session.column(NAMES);
  }

  /**
   * Opens a session with a database, unless the login would wait for a lock. Such a login would
   * keep a superuser's connection slot after its timeout, until the lock is released.
   */
  public Session openUnlessLocked(String database, Duration timeout) throws SQLException {
    requireUnlocked(database, timeout);
    return sessions.open(database, timeout);
  }

  /** Fails with the SQLSTATE {@link #LOCKED} if a login to the database would wait for a lock. */
  public void requireUnlocked(String database, Duration timeout) throws SQLException {
    try (Session session = sessions.open(timeout)) {
      String query = "select %s from pg_database where datname = ?::name".formatted(IS_NOT_LOCKED);
      if (session.ask(query, Session.Reader::text, database).equals("f")) {
        throw new SQLException("a session is renaming, moving or dropping it", LOCKED);
      }
    }
  }

  /** Runs a query with one column, and returns the values from all databases. */
  public List<String> ask(String query) throws SQLException {
    List<String> values = new ArrayList<>();
    forEachRow(
        query,
        (database, row) -> {
          if (values.size() == MAX_VALUES) {
            throw new SQLException("the databases have more than %d results".formatted(MAX_VALUES));
          }
          values.add(row.getFirst());
        });
    return values;
  }

  private interface RowVisitor {
    void visit(String database, List<String> row) throws SQLException;
  }

  private void forEachRow(String query, RowVisitor visitor) throws SQLException {
    for (String database : names()) {
      try (Session session = openUnlessLocked(database, TIMEOUT)) {
        session.forEachRow(query, row -> visitor.visit(database, row));
      } catch (SQLException e) {
        if (Session.isTemporary(e) || (isStrict && !MISSING.equals(e.getSQLState()))) {
          String place = "in the database %s: ".formatted(PlainText.of(database));
          throw new SQLException(place + Session.reason(e), e.getSQLState(), e);
        }
      }
    }
  }

  /** The names of the objects that need a repair, and the statements for the first of them. */
  public record Repairs(Names names, List<PsqlLine.Statement> statements) {}

  /** Runs a query whose columns are the name of an object and the statement that repairs it. */
  public Repairs repairs(String query, Predicate<String> isWanted) throws SQLException {
    Names[] objects = {Names.NONE};
    List<PsqlLine.Statement> statements = new ArrayList<>();
    forEachRow(
        query,
        (database, row) -> {
          if (isWanted.test(row.get(0))) {
            objects[0] = objects[0].and(row.get(0));
            if (statements.size() < MAX_STATEMENTS) {
              statements.add(new PsqlLine.Statement(database, row.get(1)));
            }
          }
        });
    return new Repairs(objects[0], statements);
  }
}
