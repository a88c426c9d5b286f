package dev.regent.node.instance.health;

import dev.regent.node.postgres.sql.Session;
import java.sql.SQLException;

/**
 * Identifies a database by the transaction that wrote its row of {@code pg_database}. A client can
 * reuse a name and an OID, but not this number, which is the same on every member.
 */
final class DatabaseVersion {
  /** The database does not exist, or another member has not sent the version. */
  static final long UNKNOWN = 0;

  private static final String QUERY = "select xmin from pg_database where datname = ";

  private DatabaseVersion() {}

  /** Returns the version of the session's database. */
  static long of(Session session) throws SQLException {
    return parse(session.text(QUERY + "current_database()"));
  }

  static long of(String database, Session session) throws SQLException {
    return parse(session.ask(QUERY + "?::name", Session.Reader::text, database));
  }

  private static long parse(String text) {
    return text.isEmpty() ? UNKNOWN : Long.parseLong(text);
  }
}
