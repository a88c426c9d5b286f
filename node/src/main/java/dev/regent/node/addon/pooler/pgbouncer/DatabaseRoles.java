package dev.regent.node.addon.pooler.pgbouncer;

import static dev.regent.node.postgres.config.HostAuthentication.MEMBERS_DATABASE;
import static dev.regent.node.postgres.config.HostAuthentication.POOLER;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.runtime.Threads;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Follows the roles of the primary in the background, so that nothing that a role has stored can
 * delay a failover. PgBouncer's {@code auth_query} cannot do that: it ignores roles that also have
 * a password file, and needs version 1.19 to query another database than the client's.
 */
final class DatabaseRoles {
  private static final Executor THREADS = Threads.virtualPerTask("pooler's roles");

  final OpenPools pools;

  /** The last result stays in force while the primary does not answer. */
  private volatile Roles roles = Roles.UNKNOWN;

  private volatile String problem = "";
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
  private @Nullable Connection connection;
  private List<Object> connectedWith = List.of();

  DatabaseRoles(PoolerSettings settings) {
    this.pools = new OpenPools(settings);
  }

  Roles current() {
    return roles;
  }

  /** Uses what the previous pooler process knew, until the primary has answered. */
  void inherit(Roles previous) {
    roles = previous;
  }

  /**
   * Reads the roles again, unless the password of {@code POOLER} is missing.
   *
   * @param loaded the entries that PgBouncer has loaded from its password file
   */
  void refresh(
      Endpoint primary,
      EffectiveSettings settings,
      Map<String, String> files,
      Map<String, String> loaded) {
    if (!isRefreshing()) {
      running = CompletableFuture.runAsync(() -> read(primary, settings, files, loaded), THREADS);
    }
  }

  boolean isRefreshing() {
    return !running.isDone();
  }

  /** Returns why the last attempt to read the roles has failed, or why a role is left out. */
  Optional<String> problem() {
    return Optional.of(problem).filter(it -> !it.isEmpty()).or(roles::problem);
  }

  private void read(
      Endpoint primary,
      EffectiveSettings settings,
      Map<String, String> files,
      Map<String, String> loaded) {
    String password = files.getOrDefault(POOLER, "");
    List<Object> wanted = List.of(primary, settings.sslMode(), password);
    if (!wanted.equals(connectedWith)) {
      disconnect();
    }
    connectedWith = wanted;
    if (password.isEmpty()) {
      roles = Roles.UNKNOWN;
      problem = "";
      return;
    }
    try {
      Connection open = connection;
      if (open == null) {
        open =
            new DirectLogin(settings, POOLER, password)
                .open(primary.toString(), MEMBERS_DATABASE, settings.sslMode());
        connection = open;
      }
      roles = Roles.read(open);
      problem = "";
      pools.check(open, roles, new LoginCheck(pools.settings(), settings, files, primary), loaded);
    } catch (SQLException e) {
      problem = "the role %s cannot read the other roles: %s".formatted(POOLER, Session.reason(e));
      disconnect();
    }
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
