package dev.regent.node.addon.pooler.pgbouncer;

import static dev.regent.node.postgres.config.HostAuthentication.MEMBERS_DATABASE;
import static dev.regent.node.postgres.config.HostAuthentication.POOLER;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.postgres.roles.ScramVerifier;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.runtime.Threads;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Follows the roles of the primary, so that PgBouncer's password file has their current verifiers.
 * PgBouncer's {@code auth_query} cannot do that: it ignores roles that also have a password file,
 * and needs version 1.19 to query another database than the client's.
 */
final class DatabaseRoles {
  private static final Executor THREADS = Threads.virtualPerTask("pooler's roles");
  private static final String SCRAM = "SCRAM-SHA-256$";

  /** The verifier is empty unless the role has a SCRAM password. */
  record Role(boolean isAllowed, String verifier) {}

  /** The last result stays in force while the primary does not answer. */
  private volatile Map<String, Role> roles = Map.of();

  private volatile String problem = "";
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
  private @Nullable Connection connection;
  private List<Object> connectedWith = List.of();

  /** Remembers which verifiers and passwords match, because a check takes milliseconds. */
  private Map<List<String>, Boolean> matches = Map.of();

  /** Reads the roles again in the background, unless the password of {@code POOLER} is missing. */
  void refresh(Endpoint primary, EffectiveSettings settings, Optional<String> password) {
    if (running.isDone()) {
      running = CompletableFuture.runAsync(() -> read(primary, settings, password), THREADS);
    }
  }

  /** Returns why the last attempt to read the roles has failed. */
  Optional<String> problem() {
    return Optional.of(problem).filter(it -> !it.isEmpty());
  }

  /**
   * Returns the password or verifier of each role that may log in. A password file stays in use if
   * the database has no other SCRAM password for its role.
   */
  synchronized Map<String, String> merge(Map<String, String> files) {
    Map<String, String> all = new TreeMap<>(files);
    all.remove(POOLER);
    Map<List<String>, Boolean> checked = new HashMap<>();
    roles.forEach(
        (name, role) -> {
          if (!role.isAllowed()) {
            all.remove(name);
          } else if (role.verifier().startsWith(SCRAM)
              && !(files.containsKey(name) && fits(role.verifier(), files.get(name), checked))) {
            all.put(name, role.verifier());
          }
        });
    matches = checked;
    return all;
  }

  private boolean fits(String verifier, String password, Map<List<String>, Boolean> checked) {
    List<String> pair = List.of(verifier, password);
    Boolean known = matches.get(pair);
    boolean fits =
        known != null ? known : password.isEmpty() || ScramVerifier.fits(verifier, password);
    checked.put(pair, fits);
    return fits;
  }

  private void read(Endpoint primary, EffectiveSettings settings, Optional<String> password) {
    List<Object> wanted = List.of(primary, settings.sslMode(), password);
    if (!wanted.equals(connectedWith)) {
      disconnect();
    }
    connectedWith = wanted;
    try {
      roles = password.isEmpty() ? Map.of() : query(primary, settings, password.get());
      problem = "";
    } catch (SQLException e) {
      problem = "the role %s cannot read the other roles: %s".formatted(POOLER, Session.reason(e));
      disconnect();
    }
  }

  private Map<String, Role> query(Endpoint primary, EffectiveSettings settings, String password)
      throws SQLException {
    if (connection == null) {
      connection =
          new DirectLogin(settings, POOLER, password)
              .open(primary.toString(), MEMBERS_DATABASE, settings.sslMode());
    }
    Map<String, Role> found = new HashMap<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "select rolname, is_allowed, coalesce(rolpassword, '') from public.regent_logins")) {
      while (rows.next()) {
        // A line break in a name would let its creator add lines to the password file.
        if (rows.getString(1).chars().noneMatch(Character::isISOControl)) {
          found.put(rows.getString(1), new Role(rows.getBoolean(2), rows.getString(3)));
        }
      }
    }
    return found;
  }

  private void disconnect() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException e) {
      // The connection is already broken.
    }
    connection = null;
  }
}
