package dev.regent.node.postgres.sql;

import dev.regent.node.settings.syntax.Quoted;
import dev.regent.protocol.text.PlainText;
import java.util.ArrayList;
import java.util.List;

/** Joins SQL statements into one line of advice, which an operator can paste into psql. */
public final class PsqlLine {
  /** A status cuts off longer advice. The next check prints the statements that were left out. */
  private static final int MAX_LENGTH = 1000;

  /**
   * A statement without its semicolon.
   *
   * @param database where it must run; empty if that does not matter
   */
  public record Statement(String database, String sql) {}

  private PsqlLine() {}

  /** Joins statements that can run in any database. */
  public static String inAnyDatabase(List<String> statements) {
    return of(statements.stream().map(sql -> new Statement("", sql)).toList());
  }

  /** Joins as many whole statements as fit, and connects to the database of each. */
  public static String of(List<Statement> statements) {
    List<String> parts = parts(statements);
    return parts.isEmpty()
        ? "(see regent explain for the statement)"
        : String.join("", parts).strip();
  }

  /** Whether {@link #of} leaves out none of these statements. */
  public static boolean fits(List<Statement> statements) {
    return parts(statements).size() == statements.size();
  }

  private static List<String> parts(List<Statement> statements) {
    List<String> parts = new ArrayList<>();
    int length = 0;
    String current = "";
    for (Statement each : statements) {
      boolean moves = !each.database().isEmpty() && !each.database().equals(current);
      String part = (moves ? connect(each.database()) : "") + each.sql() + "; ";
      // A name with a control character cannot be printed.
      if (length + part.length() <= MAX_LENGTH && PlainText.of(part).equals(part)) {
        parts.add(part);
        length += part.length();
        current = moves ? each.database() : current;
      }
    }
    return parts;
  }

  /** Quotes as pg_dump does, because psql takes a name such as host=x for a connection string. */
  private static String connect(String database) {
    return "\\connect %s \\\\ "
        .formatted(
            database.matches("[a-z_][a-z0-9_]*")
                ? database
                : "-reuse-previous=on "
                    + Quoted.identifier("dbname=" + Quoted.withBackslashes(database)));
  }
}
