package dev.regent.node.instance.health;

import dev.regent.core.values.Health;
import dev.regent.core.values.PostgresMessage;
import dev.regent.node.postgres.sql.DatabaseDefinition;
import dev.regent.node.postgres.sql.Session;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Tells the errors of a new session that show damage from those of load, locks and access rules.
 */
public final class SessionErrors {
  /** System errors, internal errors and corruption, and catalog entries that every database has. */
  private static final Pattern DAMAGE = Pattern.compile("(58|XX|3F|42(?!501)).*");

  /**
   * Matches the damage that PostgreSQL reports with the SQLSTATE of a client's mistake. It matches
   * only at the beginning of a message or its detail, because a quoted name can contain any text.
   */
  private static final Pattern DAMAGED_FILE =
      Pattern.compile(
          "could not (open (file|directory)|access directory)|\"[\\w/]+\" is not a valid data directory|database files are incompatible|The database subdirectory|"
              + PostgresMessage.SHARED_MEMORY_DELETED.regex());

  private SessionErrors() {}

  /** Returns the fault that the error shows, at least in the session's database. */
  public static Optional<Health.Faulty> fault(SQLException failure) {
    String text = text(failure);
    if (Session.isTemporary(failure)) {
      return Optional.empty();
    }
    if (DatabaseDefinition.hasInvalidLocale(failure)) {
      return Optional.of(new Health.Faulty(text, Health.Extent.DATABASE, false));
    }
    boolean isDamage =
        DAMAGE.matcher(state(failure)).matches()
            || Stream.of(text, detail(failure))
                .anyMatch(it -> DAMAGED_FILE.matcher(it).lookingAt());
    return Optional.of(new Health.Faulty(text, Health.Extent.DATABASE, true))
        .filter(it -> isDamage);
  }

  private static String state(SQLException failure) {
    return String.valueOf(failure.getSQLState());
  }

  private static String text(SQLException failure) {
    String detail = detail(failure);
    return Session.reason(failure) + (detail.isEmpty() ? "" : " (" + detail + ")");
  }

  private static String detail(SQLException failure) {
    ServerErrorMessage said =
        failure instanceof PSQLException ours ? ours.getServerErrorMessage() : null;
    return said == null ? "" : Objects.requireNonNullElse(said.getDetail(), "");
  }
}
