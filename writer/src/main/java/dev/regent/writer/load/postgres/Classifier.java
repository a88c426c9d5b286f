package dev.regent.writer.load.postgres;

import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;

/**
 * Distinguishes rejected rows from those whose outcome is unknown. A row counts as failed only if
 * the server itself reported an SQLSTATE that can occur only before the commit. After any other
 * error, the outcome is unknown.
 */
final class Classifier {
  private static final String READ_ONLY = "25006";
  private static final String SERIALIZATION_FAILURE = "40001";
  private static final String INTEGRITY_VIOLATION_CLASS = "23";

  private Classifier() {}

  static Outcome ofFailure(SQLException failure) {
    String state = Optional.ofNullable(failure.getSQLState()).orElse("no state");
    String reason = state + " " + failure.getMessage();
    boolean fromServer = failure instanceof PSQLException e && e.getServerErrorMessage() != null;
    boolean refused =
        state.startsWith(INTEGRITY_VIOLATION_CLASS)
            || state.equals(READ_ONLY)
            || state.equals(SERIALIZATION_FAILURE);
    return fromServer && refused
        // A read-only server is a standby: the primary must be searched for again.
        ? new Outcome.Failed(reason, !state.equals(READ_ONLY))
        : new Outcome.Unknown(reason, false);
  }

  /**
   * Returns an unknown outcome if the commit returned a warning, and empty otherwise. Such a commit
   * may not have reached a standby: if the wait for the standby is cancelled, PostgreSQL reports
   * success with a warning.
   */
  static Optional<Outcome> ofWarnings(
      @Nullable SQLWarning statement, @Nullable SQLWarning session) {
    SQLWarning warning = statement != null ? statement : session;
    return Optional.ofNullable(warning)
        .map(w -> new Outcome.Unknown("warning " + w.getSQLState() + " " + w.getMessage(), true));
  }
}
