package dev.regent.node.http.health;

import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The parameter {@code lag} of a health check: bytes, or a number with PostgreSQL's units. */
final class LagLimit {
  private static final Pattern SIZE =
      Pattern.compile("\\s*+([0-9]+(?:\\.[0-9]+)?)\\s*+(B|kB|MB|GB|TB)?\\s*+");

  private static final Map<String, Long> UNITS =
      Map.of("B", 1L, "kB", 1L << 10, "MB", 1L << 20, "GB", 1L << 30, "TB", 1L << 40);

  private LagLimit() {}

  /**
   * Returns the limit, or empty if the parameter is missing or invalid. An invalid value is no
   * error, because Patroni ignores it too.
   */
  static OptionalLong of(Map<String, String> query) {
    Matcher size = SIZE.matcher(query.getOrDefault("lag", ""));
    if (!size.matches()) {
      return OptionalLong.empty();
    }
    long unit = UNITS.getOrDefault(String.valueOf(size.group(2)), 1L);
    return OptionalLong.of(Math.round(Double.parseDouble(size.group(1)) * unit));
  }
}
