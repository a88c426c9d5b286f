package dev.regent.node.database.sql;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Runs a query in every database of the local server that accepts connections. */
public record AllDatabases(Sessions sessions) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** A connection limit of -2 marks a database whose {@code DROP DATABASE} was interrupted. */
  private static final String NAMES =
      "select datname from pg_database where datallowconn and datconnlimit <> -2 order by datname";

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

  /** Runs a query with one column, and returns the values from all databases. */
  public List<String> ask(String query) throws SQLException {
    List<String> values = new ArrayList<>();
    for (String database : names()) {
      try (Session session = sessions.open(database, TIMEOUT)) {
        values.addAll(session.column(query));
      }
    }
    return values;
  }

  /**
   * Runs a query whose columns are the name of an object and the statement that repairs it.
   *
   * @return the statements by name, in the order of the rows
   */
  public Map<String, PsqlLine.Statement> repairs(String query) throws SQLException {
    Map<String, PsqlLine.Statement> repairs = new LinkedHashMap<>();
    for (String database : names()) {
      try (Session session = sessions.open(database, TIMEOUT)) {
        session
            .rows(query)
            .forEach(row -> repairs.put(row.get(0), new PsqlLine.Statement(database, row.get(1))));
      }
    }
    return repairs;
  }
}
