package dev.regent.node.settings;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Checks lines of {@code pg_ident.conf}. PostgreSQL ignores the whole file if one line is invalid,
 * and Regent could then no longer log in.
 */
final class IdentLine {
  private static final String FIELD = "(?:\"[^\"\n]+\"|[^\\s\"#,])++";

  /**
   * Matches a line, unless it uses the map {@code regent}, which is Regent's own, or is an include
   * directive, which would read other files.
   */
  private static final Pattern LINE =
      Pattern.compile(
          "(?!(?:regent|include|include_dir|include_if_exists)\\h)[\\w.-]+\\h+(%1$s)\\h+(%1$s)(?<!\\\\)\\h*"
              .formatted(FIELD));

  private IdentLine() {}

  static boolean isValid(String line) {
    Matcher fields = LINE.matcher(line);
    return fields.matches() && isValidName(fields.group(1)) && isValidName(fields.group(2));
  }

  /**
   * Checks a user name. PostgreSQL reads a name that begins with a slash as a regular expression,
   * and a name that begins with an at sign as a file to include.
   */
  private static boolean isValidName(String field) {
    String name = field.replace("\"", "");
    if (!name.startsWith("/")) {
      return !field.startsWith("@");
    }
    try {
      var unused = Pattern.compile(name.substring(1));
      return true;
    } catch (PatternSyntaxException e) {
      return false;
    }
  }
}
