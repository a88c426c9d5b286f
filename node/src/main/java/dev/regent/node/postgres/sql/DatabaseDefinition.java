package dev.regent.node.postgres.sql;

import java.sql.SQLException;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Recognizes a login that fails because of the options of {@code CREATE DATABASE}, which a client
 * chooses. PostgreSQL checks some of them only at a login, and reports an internal error then.
 */
public final class DatabaseDefinition {
  /** The SQLSTATE if the database's encoding cannot be converted to UTF-8. */
  private static final String FEATURE_NOT_SUPPORTED = "0A000";

  private DatabaseDefinition() {}

  /** Whether the database's locale, collation rules or encoding have made the login fail. */
  public static boolean hasRejected(SQLException failure) {
    return hasInvalidLocale(failure) || FEATURE_NOT_SUPPORTED.equals(failure.getSQLState());
  }

  /** Whether the login would fail for every client, because of the locale or its rules. */
  public static boolean hasInvalidLocale(SQLException failure) {
    ServerErrorMessage said =
        failure instanceof PSQLException ours ? ours.getServerErrorMessage() : null;
    // Unlike the message, the name of PostgreSQL's source file contains no text of a client.
    boolean isFromLocaleCode =
        said != null && String.valueOf(said.getFile()).startsWith("pg_locale");
    return !Session.isTemporary(failure)
        && (isFromLocaleCode
            || Session.reason(failure).startsWith("database locale is incompatible"));
  }
}
