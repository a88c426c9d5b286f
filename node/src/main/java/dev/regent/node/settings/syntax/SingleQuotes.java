package dev.regent.node.settings.syntax;

import java.io.File;
import java.util.regex.Pattern;

/** Reads single-quoted values as {@code postgresql.conf} does. HOCON keeps the quotes. */
public final class SingleQuotes {
  /** A quoted value. A quote inside it is doubled or escaped with a backslash. */
  public static final String VALUE = "'(?:[^'\\\\]|''|\\\\.)*+'";

  private static final Pattern QUOTED = Pattern.compile(VALUE, Pattern.DOTALL);

  private SingleQuotes() {}

  /** Returns the value without its enclosing quotes, or unchanged if it has none. */
  public static String removed(String value) {
    String text = value.strip();
    return QUOTED.matcher(text).matches()
        ? text.substring(1, text.length() - 1).replace("''", "'").replaceAll("\\\\(['\\\\])", "$1")
        : value;
  }

  /**
   * Adds quotes if the value would otherwise be taken for a quoted one. Undoes {@link #removed}.
   */
  public static String addedIfNeeded(String value) {
    return value.strip().startsWith("'") ? Quoted.escapedLiteral(value) : value;
  }

  /**
   * Like {@link #removed}, for a shell command. The quotes stay if they enclose the path of a
   * program, because the shell needs them if that path contains a space.
   */
  public static String removedFromCommand(String command) {
    String unquoted = removed(command);
    return new File(unquoted).isFile() ? command : unquoted;
  }
}
