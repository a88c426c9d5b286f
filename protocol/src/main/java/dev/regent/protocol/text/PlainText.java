package dev.regent.protocol.text;

import java.util.regex.Pattern;

/**
 * Sanitizes untrusted text for a terminal, a log or the web UI. A line break in a table name cannot
 * forge a log line, and control characters cannot move the cursor or reverse the text.
 */
public final class PlainText {
  /** The lookbehind tries each run of spaces only once, which keeps the search linear. */
  private static final Pattern BREAK =
      Pattern.compile("(?:(?<!\\s)\\s*)?[\\r\\n\u2028\u2029]+\\s*");

  /** Control characters and invisible characters, except those that join letters. */
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}&&[^\u200c\u200d]]");

  private static final String REPLACEMENT = "\uFFFD";

  private PlainText() {}

  /** Puts the text on one line, and replaces control characters. */
  public static String of(String text) {
    String line = BREAK.matcher(text).replaceAll(" | ").replace('\t', ' ');
    return CONTROL.matcher(line).replaceAll(REPLACEMENT);
  }

  /**
   * Like {@link #of(String)}, but truncates the text to {@code most} characters and appends the
   * number of omitted characters.
   */
  public static String of(String text, int most) {
    if (text.length() <= most) {
      return of(text);
    }
    int end = Character.isHighSurrogate(text.charAt(most - 1)) ? most - 1 : most;
    return of(text.substring(0, end)) + cut(text.length() - end, "characters");
  }

  /** Returns the note that replaces the truncated part. */
  static String cut(long length, String unit) {
    return " … (%d %s more)".formatted(length, unit);
  }
}
