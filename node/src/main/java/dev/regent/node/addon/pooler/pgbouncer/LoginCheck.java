package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Tests whether clients can connect through this pooler, by logging in with the passwords in the
 * pooler's password files. Each role also logs in to PostgreSQL directly, because a pooled server
 * connection keeps working after the role's password was changed.
 *
 * @param passwords the password of each role
 */
record LoginCheck(
    PoolerSettings settings,
    EffectiveSettings effective,
    Map<String, String> passwords,
    Endpoint primary) {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int MAX_ROLES = 20;
  private static final String WRONG_PASSWORD = "28P01";
  private static final String NO_SUCH_DATABASE = "3D000";

  /** Returns the first problem, or empty if every role that can be tested gets through. */
  Optional<String> run() {
    List<Map<String, String>> pools;
    try (Console console = Console.open(settings.socket(), TIMEOUT)) {
      pools = console.show("POOLS", TIMEOUT);
    } catch (IOException e) {
      return Optional.of("PgBouncer does not answer: " + e.getMessage());
    }
    return passwords.keySet().stream()
        // Skip password files that contain a SCRAM verifier, because a login needs the password
        // itself.
        .filter(role -> !passwordOf(role).startsWith("SCRAM-SHA-256$"))
        .limit(MAX_ROLES)
        .map(
            role ->
                CompletableFuture.supplyAsync(
                    () -> problemOf(role, databasesOf(role, pools)),
                    Threads.platformPerTask("login check")))
        .toList() // Start all logins before waiting for any.
        .stream()
        .flatMap(result -> result.join().stream())
        .findFirst();
  }

  private String passwordOf(String role) {
    return passwords.getOrDefault(role, "");
  }

  /**
   * Returns the databases to try: first those for which PgBouncer has a pool of this role, then the
   * database with the role's name, and then {@code postgres}.
   */
  private static List<String> databasesOf(String role, List<Map<String, String>> pools) {
    return Stream.concat(
            pools.stream()
                .filter(pool -> role.equals(pool.get("user")))
                .map(pool -> pool.getOrDefault("database", "")),
            Stream.of(role, "postgres"))
        .distinct()
        .toList();
  }

  private Optional<String> problemOf(String role, List<String> databases) {
    List<String> reasons = new ArrayList<>();
    for (String database : databases) {
      try {
        if (effective.otherServerTlsSetting().isEmpty()) {
          query(primary.toString(), database, role, effective.sslMode());
        }
        query(ownAddress(), database, role, "prefer");
        return Optional.empty();
      } catch (SQLException e) {
        if (!NO_SUCH_DATABASE.equals(e.getSQLState()) || database.equals(databases.getLast())) {
          reasons.add(Session.reason(e));
        }
        if (WRONG_PASSWORD.equals(e.getSQLState())) {
          break;
        }
      }
    }
    return Optional.of("the role %s cannot log in: %s".formatted(role, reasons.getFirst()));
  }

  private String ownAddress() {
    String first = effective.get("listen_addr").replaceFirst("[,\\s].*", "");
    return new Endpoint(first.equals("*") ? "localhost" : first, settings.port(), 0).toString();
  }

  private void query(String address, String database, String role, String sslMode)
      throws SQLException {
    try (Connection connection =
            new DirectLogin(effective, role, passwordOf(role)).open(address, database, sslMode);
        Statement statement = connection.createStatement()) {
      statement.execute("select 1");
    }
  }
}
