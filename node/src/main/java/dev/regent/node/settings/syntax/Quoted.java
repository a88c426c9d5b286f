package dev.regent.node.settings.syntax;

/** Encloses a text in quotes, in the syntax of the program that reads it. */
public final class Quoted {
  private Quoted() {}

  /** Returns an SQL identifier. PgBouncer and PostgreSQL's list parameters use the same quotes. */
  public static String identifier(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /** Returns a standard SQL string constant, in which a backslash is an ordinary character. */
  public static String literal(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  /**
   * Returns a value for {@code postgresql.conf}, an argument of a psql command, or the part of an
   * escape string constant that follows the {@code E}.
   */
  public static String escapedLiteral(String text) {
    return literal(text.replace("\\", "\\\\"));
  }

  /** Returns a value for a libpq connection string, or a JavaScript string. */
  public static String withBackslashes(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }

  /** Returns one word for a POSIX shell. */
  public static String shellWord(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }
}
