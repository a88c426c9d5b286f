package dev.regent.node.postgres.programs;

import dev.regent.node.runtime.Program;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Derives the environment of PostgreSQL's programs from the node's environment. The programs
 * inherit most variables, as they would without Regent, because {@code archive_command} and
 * extensions often read their credentials from the environment.
 */
public final class ServerEnvironment {
  private static final Pattern WITHHELD =
      Pattern.compile(
          String.join(
              "|",
              // These configure Regent or the official image, and may contain passwords.
              "REGENT_.*|POSTGRES_.*",
              // These libpq variables would change the connections between members.
              "(?!PGDATA$|PGPASSFILE$)PG[A-Z]+|PGCONNECT_TIMEOUT",
              // PostgreSQL would report its own state to systemd as that of Regent's service.
              "NOTIFY_SOCKET|WATCHDOG_.*",
              // The launcher sets this for the JVM. It would slow down extensions that use threads.
              "MALLOC_ARENA_MAX",
              // Regent parses the programs' output, which must be neither colored nor translated.
              "PG_COLOR|LANGUAGE"));

  private ServerEnvironment() {}

  /** Describes an unprivileged program that runs with this environment. */
  public static Program program(List<String> words) {
    return Program.of(words).unprivileged().environment(ServerEnvironment::adjust);
  }

  /** Changes a copy of the node's environment in place. */
  static void adjust(Map<String, String> environment) {
    environment.keySet().removeIf(WITHHELD.asMatchPredicate());
    // After a switch from root to another user, HOME may still be root's home directory. libpq
    // cannot read it, and would fail on every TLS connection.
    environment.computeIfPresent("HOME", (name, home) -> new File(home).canExecute() ? home : null);
    environment.put("LC_ALL", "C");
    // A new database cluster gets the time zone that the operator chose, never the machine's.
    environment.putIfAbsent("TZ", "UTC");
  }
}
