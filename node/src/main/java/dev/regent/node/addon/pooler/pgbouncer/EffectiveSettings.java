package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.addon.pooler.filter.FilterSettings;
import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.addon.pooler.polling.PgBouncerVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings of a generated PgBouncer configuration, and what follows from them for the statement
 * filter.
 *
 * @param values the last value of each setting, from any section
 */
record EffectiveSettings(Map<String, String> values) {
  private static final Pattern SETTING = Pattern.compile("(\\w+)\\s*=\\s*(.*?)\\s*");
  private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");
  private static final String SSL_MODE = "server_tls_sslmode";
  private static final String AUTHORITY = "server_tls_ca_file";
  private static final String TRACKED = "track_extra_parameters";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * The parameters that clients may always set. PgBouncer itself restores the first five whenever a
   * client gets a server connection. The others are lost after the transaction. They are allowed
   * because drivers set them on their own, as asyncpg does with {@code jit}, and because losing
   * them does not change query results.
   */
  private static final List<String> ALWAYS_ALLOWED =
      List.of(
          "application_name",
          "client_encoding",
          "datestyle",
          "standard_conforming_strings",
          "timezone",
          "client_min_messages",
          "extra_float_digits",
          "jit");

  static EffectiveSettings of(String configuration) {
    Map<String, String> values = new HashMap<>();
    for (String line : configuration.lines().toList()) {
      Matcher setting = SETTING.matcher(line);
      if (setting.matches()) {
        values.put(setting.group(1).toLowerCase(Locale.ROOT), setting.group(2));
      }
    }
    return new EffectiveSettings(values);
  }

  String get(String name) {
    return values.getOrDefault(name, "");
  }

  String sslMode() {
    return get(SSL_MODE).toLowerCase(Locale.ROOT);
  }

  String authority() {
    return get(AUTHORITY);
  }

  /**
   * Returns the name of a configured {@code server_tls} setting that PgBouncer supports but the
   * statement filter does not.
   */
  Optional<String> otherServerTlsSetting() {
    return values.keySet().stream()
        .filter(
            name -> name.startsWith("server_tls") && !Set.of(SSL_MODE, AUTHORITY).contains(name))
        .sorted()
        .findFirst();
  }

  /** Whether clients log in with SCRAM, whose keys PgBouncer can use for the server's login. */
  boolean usesVerifiers() {
    return get("auth_type").equalsIgnoreCase("scram-sha-256");
  }

  /** Whether the operator admits this name to the admin console. */
  boolean isConsoleUser(String name) {
    return Stream.of("admin_users", "stats_users")
        .flatMap(setting -> SEPARATOR.splitAsStream(get(setting)))
        .anyMatch(name::equals);
  }

  List<String> trackedParameters() {
    return SEPARATOR.splitAsStream(get(TRACKED)).filter(name -> !name.isEmpty()).toList();
  }

  /** Whether pools use session mode unless their database or user sets another mode. */
  boolean defaultsToSessions() {
    return get("pool_mode").equalsIgnoreCase("session");
  }

  /** Whether the operator has turned off the reset after each transaction. */
  boolean isResetOff() {
    return get("server_reset_query_always").matches("0+");
  }

  /** Returns the operator's setting that turns the statement filter off. */
  Optional<String> settingWithoutFilter() {
    if (defaultsToSessions()) {
      return Optional.of("pool_mode = session");
    }
    if (isResetOff()) {
      return Optional.of("server_reset_query_always = 0");
    }
    return otherServerTlsSetting();
  }

  /**
   * Returns these settings with the parameters that the running PgBouncer tracks. It reads that
   * list only at its start, and the filter must not allow a parameter that would be lost.
   */
  EffectiveSettings asRunning(PoolerSettings pooler) {
    Map<String, String> running = new HashMap<>(values);
    try (Console console = Console.open(pooler.socket(), TIMEOUT)) {
      console.show("CONFIG", TIMEOUT).stream()
          .filter(row -> TRACKED.equals(row.get("key")))
          .forEach(row -> running.put(TRACKED, row.getOrDefault("value", "")));
    } catch (IOException e) {
      // PgBouncer is not running, and will start with the configured list.
    }
    return new EffectiveSettings(running);
  }

  FilterSettings filterSettings(
      Endpoint server, String address, PgBouncerVersion version, Set<String> sessionUsers) {
    Set<String> allowed = new HashSet<>(ALWAYS_ALLOWED);
    Stream.of(
            get("ignore_startup_parameters"),
            values.getOrDefault(TRACKED, version.tracksIntervalStyle() ? "IntervalStyle" : ""))
        .flatMap(SEPARATOR::splitAsStream)
        .filter(name -> !name.isEmpty())
        .forEach(name -> allowed.add(name.toLowerCase(Locale.ROOT)));
    return new FilterSettings(
        server.host(),
        address,
        server.postgresPort(),
        sslMode(),
        authority(),
        new FilterSettings.Keepalive(
            number("tcp_keepidle"), number("tcp_keepintvl"), number("tcp_keepcnt")),
        allowed,
        sessionUsers);
  }

  private int number(String name) {
    return get(name).matches("\\d{1,9}") ? Integer.parseInt(get(name)) : 0;
  }
}
