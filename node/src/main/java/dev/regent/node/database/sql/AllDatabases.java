package dev.regent.node.database.sql;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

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
}
