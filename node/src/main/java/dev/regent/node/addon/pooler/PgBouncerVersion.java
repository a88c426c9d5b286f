package dev.regent.node.addon.pooler;

import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A version of PgBouncer, and the features of it that Regent depends on. */
record PgBouncerVersion(int major, int minor) {
  private static final Pattern PRINTED =
      Pattern.compile("(?i)pgbouncer\\D*(\\d{1,4})\\.(\\d{1,4})");

  /** Parses the output of {@code pgbouncer --version}. */
  static PgBouncerVersion parse(String output) throws IOException {
    Matcher version = PRINTED.matcher(output);
    if (!version.find()) {
      throw new IOException("pgbouncer --version printed no version: " + output.strip());
    }
    return new PgBouncerVersion(
        Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2)));
  }

  /**
   * Whether prepared statements work through this version. Version 1.21 also tracks them, but loses
   * track of them at {@code DISCARD ALL}.
   */
  boolean tracksPreparedStatements() {
    return major > 1 || minor >= 22;
  }

  /** Returns a warning if this version cannot do everything that the manual describes. */
  Optional<String> limitation() {
    if (major > 1 || minor >= 24) {
      return Optional.empty();
    }
    return Optional.of(
        "PgBouncer %d.%d is too old: %sif the primary's machine fails silently, all clients of a database are disconnected. Install PgBouncer 1.24 or later, or use regent proxy"
            .formatted(
                major,
                minor,
                tracksPreparedStatements()
                    ? ""
                    : "prepared statements fail (pgjdbc and psycopg use them by default), and "));
  }
}
