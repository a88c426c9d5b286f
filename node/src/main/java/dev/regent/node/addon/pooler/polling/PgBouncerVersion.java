package dev.regent.node.addon.pooler.polling;

import java.io.IOException;
import java.util.Optional;
import java.util.regex.Pattern;

/** A version of PgBouncer, and the features of it that Regent depends on. */
public record PgBouncerVersion(int major, int minor) {
  private static final Pattern PRINTED =
      Pattern.compile("(?i)pgbouncer\\D*(\\d{1,4})\\.(\\d{1,4})");

  /** What to do about a {@link #limitation}. */
  public static final String REMEDY = "install PgBouncer 1.24 or later, or use regent proxy";

  /** Parses the output of {@code pgbouncer --version}. */
  public static PgBouncerVersion parse(String output) throws IOException {
    return find(output)
        .orElseThrow(
            () -> new IOException("pgbouncer --version printed no version: " + output.strip()));
  }

  /** Finds a text such as {@code PgBouncer 1.24}. */
  static Optional<PgBouncerVersion> find(String text) {
    return PRINTED
        .matcher(text)
        .results()
        .findFirst()
        .map(
            it ->
                new PgBouncerVersion(Integer.parseInt(it.group(1)), Integer.parseInt(it.group(2))));
  }

  /** Whether this version restores {@code IntervalStyle} for each client by default. */
  public boolean tracksIntervalStyle() {
    return major > 1 || minor >= 20;
  }

  /**
   * Whether prepared statements work through this version in transaction mode. Version 1.21
   * introduced support for them, but loses track of them at {@code DISCARD ALL}, which the pooler
   * runs after every transaction.
   */
  public boolean tracksPreparedStatements() {
    return major > 1 || minor >= 22;
  }

  /**
   * Whether a client without a password may be able to hang this version if {@code
   * ignore_startup_parameters} is set (CVE-2026-107349). Version 1.26.1 has the fix.
   */
  public boolean hangsOnIgnoredParameters() {
    return major == 1 && minor >= 20 && minor <= 26;
  }

  /** Returns a warning if this version cannot do everything that the manual describes. */
  public Optional<String> limitation() {
    if (major > 1 || minor >= 24) {
      return Optional.empty();
    }
    return Optional.of(
        "PgBouncer %d.%d is too old: %sif the primary's machine fails silently, all clients of a database are disconnected"
            .formatted(
                major,
                minor,
                tracksPreparedStatements()
                    ? ""
                    : "prepared statements fail (pgjdbc and psycopg use them by default), and "));
  }
}
