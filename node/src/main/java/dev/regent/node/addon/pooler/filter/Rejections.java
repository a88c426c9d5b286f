package dev.regent.node.addon.pooler.filter;

import dev.regent.node.addon.pooler.filter.Verdict.Condition;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes PostgreSQL itself fail a rejected statement, so that it aborts the transaction and answers
 * in the right order, even in a pipeline. PostgreSQL's error quotes a marker, by which it is
 * recognized and replaced with an explanation. Each character of these strings is one byte.
 */
final class Rejections {
  private static final String MARKER = "regent pooler rejected: ";
  private static final int MAX_DESCRIPTION_LENGTH = 150;
  private static final Pattern MARKED =
      Pattern.compile("\0C(?:42601\0M[^\0]*'|22P02\0M[^\0]*)" + MARKER + "([\\w. ()]*[\\w.)])");

  /** A role or a custom parameter usually differs between clients, so losing it is dangerous. */
  private static final Pattern SET_PARAMETER =
      Pattern.compile("SET (?!role\\b|session_authorization\\b)([a-z_]+)(?: by set_config\\(\\))?");

  private Rejections() {}

  /**
   * Returns the SQL to send. A rejected message becomes a string constant, which is a syntax error.
   * A condition that is not true becomes invalid input for the type {@code boolean}.
   */
  static String apply(Verdict verdict, String sql) {
    if (verdict.rejected().isPresent()) {
      return marker(verdict.rejected().get());
    }
    Map<Integer, String> insertions = new TreeMap<>();
    for (Condition condition : verdict.conditions()) {
      insertions.put(condition.start(), " CASE WHEN ");
      insertions.put(
          condition.end(),
          " THEN 'true' ELSE %s END::pg_catalog.bool".formatted(marker(condition.statement())));
    }
    StringBuilder changed = new StringBuilder();
    int copied = 0;
    for (Map.Entry<Integer, String> insertion : insertions.entrySet()) {
      changed.append(sql, copied, insertion.getKey()).append(insertion.getValue());
      copied = insertion.getKey();
    }
    return changed.append(sql, copied, sql.length()).toString();
  }

  private static String marker(String statement) {
    return "'" + MARKER + printable(statement) + "'";
  }

  /** Makes a statement's description safe for a string constant and for the log. */
  static String printable(String statement) {
    return statement
        .substring(0, Math.min(statement.length(), MAX_DESCRIPTION_LENGTH))
        .replaceAll("[^\\w. ()]", "_");
  }

  /**
   * Returns the fields of an ErrorResponse to forward. A rejection gets the SQLSTATE
   * feature_not_supported.
   */
  static String explain(String fields) {
    Matcher marked = MARKED.matcher(fields);
    if (!marked.find()) {
      return fields;
    }
    return "SERROR\0VERROR\0C0A000\0M"
        + marked.group(1)
        + " needs a session, but regent pooler resets the session after every transaction\0"
        + "H"
        + hint(marked.group(1))
        + "\0\0";
  }

  private static String hint(String statement) {
    String alternative;
    if (statement.startsWith("pg_")) {
      alternative = statement.replace("advisory_", "advisory_xact_");
    } else if (statement.equals("SET SESSION CHARACTERISTICS")) {
      alternative = "SET TRANSACTION";
    } else if (statement.startsWith("SET")) {
      alternative = "SET LOCAL";
    } else {
      return "Connect through regent proxy.";
    }
    return "Use %s in a transaction, or connect through regent proxy.".formatted(alternative)
        + permission(statement);
  }

  /** Frameworks such as Laravel send SET on every connection, which their users cannot change. */
  private static String permission(String statement) {
    Matcher set = SET_PARAMETER.matcher(statement);
    return set.matches()
        ? (" If every client sets the same value, make it the default with ALTER ROLE, and allow"
            + " the statement in the pooler's pgbouncer.ini:"
            + " ignore_startup_parameters = extra_float_digits, "
            + set.group(1))
        : "";
  }
}
