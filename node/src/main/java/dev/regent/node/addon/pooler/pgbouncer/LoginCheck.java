package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.roles.ScramVerifier;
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

  /** A failed connection, exhausted resources, and a server that is starting or stopping. */
  private static final String NO_ANSWER = "0800[136]|5[37].*";

  private static final String NO_SUCH_DATABASE = "3D000";

  /**
   * Returns the first problem, or empty if every role that can be tested gets through.
   *
   * @param roles shows which files are not in use, because the primary's data takes precedence
   */
  Optional<String> run(Roles roles) {
    List<Map<String, String>> pools;
    try (Console console = Console.open(settings.socket(), TIMEOUT)) {
      pools = console.show("POOLS", TIMEOUT);
    } catch (IOException e) {
      return Optional.of("PgBouncer does not answer: " + e.getMessage());
    }
    return passwords.keySet().stream()
        .filter(role -> hasPlainPassword(role) && !role.equals(HostAuthentication.POOLER))
        .filter(role -> roles.get(role).map(Roles.Role::isAllowed).orElse(!roles.isComplete()))
        .filter(role -> !isSuperseded(role, roles.verifierOf(role)))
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

  private boolean isSuperseded(String role, String verifier) {
    return !verifier.isEmpty() && !ScramVerifier.fits(verifier, passwordOf(role));
  }

  /** A login needs the password itself, so a file with a verifier or a hash cannot be tested. */
  boolean hasPlainPassword(String role) {
    return !passwordOf(role).matches("|SCRAM-SHA-256\\$.*|md5[0-9a-f]{32}");
  }

  /** Whether PostgreSQL rejects the password in the role's file; empty if it does not answer. */
  Optional<Boolean> isRejectedByPrimary(String role, String database) {
    try {
      query(login(role).open(primary.toString(), database, effective.sslMode()));
      return Optional.of(false);
    } catch (SQLException e) {
      String state = String.valueOf(e.getSQLState());
      if (state.matches(NO_ANSWER)) {
        return Optional.empty();
      }
      // The driver itself gives up if the role's verifier is malformed.
      return Optional.of(state.equals(WRONG_PASSWORD) || state.startsWith("08"));
    }
  }

  /**
   * Whether {@code pg_hba.conf} makes PostgreSQL ask for the role's password itself, so that a
   * verifier is of no use to PgBouncer. The result is empty if PostgreSQL does not answer.
   */
  Optional<Boolean> isAskedForPassword(String role, String database) {
    try {
      login(role).openIfAskedForPassword(primary.toString(), database, effective.sslMode()).close();
      return Optional.of(true);
    } catch (SQLException e) {
      String state = String.valueOf(e.getSQLState());
      return state.matches(NO_ANSWER)
          ? Optional.empty()
          : Optional.of(state.equals(NO_SUCH_DATABASE));
    }
  }

  /** Logs in to PgBouncer with the role's password file, whatever the outcome. */
  void logInToPooler(String role, String database) {
    try {
      query(login(role).openPooled(ownAddress(), database));
    } catch (SQLException e) {
      // The next client's login has the same effect.
    }
  }

  String passwordOf(String role) {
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
          query(login(role).open(primary.toString(), database, effective.sslMode()));
        }
        query(login(role).openPooled(ownAddress(), database));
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

  private DirectLogin login(String role) {
    return new DirectLogin(effective, role, passwordOf(role));
  }

  private static void query(Connection connection) throws SQLException {
    try (connection;
        Statement statement = connection.createStatement()) {
      statement.execute("select 1");
    }
  }
}
