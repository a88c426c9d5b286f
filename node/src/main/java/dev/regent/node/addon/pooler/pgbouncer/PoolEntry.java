package dev.regent.node.addon.pooler.pgbouncer;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of PgBouncer's section {@code [databases]} or {@code [users]}.
 *
 * @param key the name of the database or user, with its quotes if it has any
 * @param options the text after the equals sign
 */
record PoolEntry(String key, String options) {
  private static final Pattern LINE =
      Pattern.compile("((?:\"[^\"]*\")+|[^\\s=;#\"]+)\\s*=\\s*(.*)");
  private static final Pattern OPTION = Pattern.compile("(\\w+)\\s*=\\s*((?:'[^']*')+|\\S*)");

  /** Returns empty for a comment, a blank line or an invalid line. */
  static Optional<PoolEntry> parse(String line) {
    Matcher parts = LINE.matcher(line);
    return parts.matches()
        ? Optional.of(new PoolEntry(parts.group(1), parts.group(2)))
        : Optional.empty();
  }

  String name() {
    return key.startsWith("\"") ? key.substring(1, key.length() - 1).replace("\"\"", "\"") : key;
  }

  /** Whether this database entry leaves the choice of the server to Regent. */
  boolean followsPrimary() {
    Map<String, String> values = values();
    return !values.containsKey("host") && !values.containsKey("port");
  }

  boolean hasFixedUser() {
    return values().containsKey("user");
  }

  boolean hasSessionMode() {
    return poolMode().equals("session");
  }

  /** Whether this entry sets a mode in which clients share server sessions. */
  boolean hasSharingMode() {
    return !poolMode().isEmpty() && !hasSessionMode();
  }

  /** Returns the line of a database entry that connects to this host and port. */
  String line(String destination) {
    return "%s = %s %s".formatted(key, destination, options).strip() + "\n";
  }

  private String poolMode() {
    return values().getOrDefault("pool_mode", "").replace("'", "").toLowerCase(Locale.ROOT);
  }

  private Map<String, String> values() {
    Map<String, String> values = new HashMap<>();
    OPTION.matcher(options).results().forEach(it -> values.put(it.group(1), it.group(2)));
    return values;
  }
}
