package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.postgres.roles.ScramVerifier;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Applies the checks that PgBouncer skips once a role has a pool. PostgreSQL itself decides on a
 * pool's first login, but later clients get a server connection that is already open. Only {@link
 * #isOutdated} and {@link #needsPassword} may be called concurrently.
 */
final class OpenPools {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Selects the pairs of a role and a database for which PostgreSQL would reject a login. */
  private static final String DENIED =
      """
      select n from unnest(?::text[], ?::text[]) with ordinality as pool(role, database, n)
        join pg_roles r on r.rolname = pool.role join pg_database d on d.datname = pool.database
       where not d.datallowconn or not has_database_privilege(r.oid, d.oid, 'connect')
          or d.datconnlimit = 0 and not r.rolsuper""";

  private final PoolerSettings settings;
  private final Map<String, Test> tests = new ConcurrentHashMap<>();
  private final Map<Login, Boolean> askedForPassword = new ConcurrentHashMap<>();
  private Set<Pool> closed = Set.of();

  /** A pool. Clients call the database by its alias, which is usually its name. */
  private record Pool(String role, String alias, String database) {}

  /** A login with the content of the role's password file. */
  private record Login(String role, String database, String password) {}

  /** The result of a test of a password file, which holds until either password changes. */
  private record Test(Roles.Role role, String password, boolean isRejected) {}

  OpenPools(PoolerSettings settings) {
    this.settings = settings;
  }

  PoolerSettings settings() {
    return settings;
  }

  /** Whether PostgreSQL has rejected this content of the role's password file. */
  boolean isOutdated(String role, String password) {
    Test test = tests.get(role);
    return test != null && test.isRejected() && test.password().equals(password);
  }

  /** Whether PostgreSQL has asked for the role's password itself, which only its file has. */
  boolean needsPassword(String role) {
    return askedForPassword.entrySet().stream()
        .anyMatch(it -> it.getValue() && it.getKey().role().equals(role));
  }

  /**
   * Checks each pool. Blocks.
   *
   * @param loaded the entries that PgBouncer has loaded from its password file
   */
  void check(Connection primary, Roles roles, LoginCheck logins, Map<String, String> loaded)
      throws SQLException {
    try (Console console = Console.open(settings.socket(), TIMEOUT)) {
      List<Pool> pools = list(console);
      closeDenied(primary, console, pools);
      tests.keySet().retainAll(logins.passwords().keySet());
      learnMethods(roles, logins, pools);
      for (Pool pool : pools) {
        roles
            .get(pool.role())
            .filter(role -> role.isAllowed() && logins.hasPlainPassword(pool.role()))
            .ifPresent(role -> test(pool, role, logins, loaded.getOrDefault(pool.role(), "")));
      }
    } catch (IOException e) {
      // PgBouncer is not running, so it has no pools.
    }
  }

  /**
   * Tries each role that has both a verifier and a file, once for each of its databases. The
   * database with the role's name is tried in advance, because most rules apply to all databases.
   */
  private void learnMethods(Roles roles, LoginCheck logins, List<Pool> pools) {
    Set<Login> current = new HashSet<>();
    for (String role : logins.passwords().keySet()) {
      if (logins.hasPlainPassword(role)
          && roles.get(role).filter(it -> it.isAllowed() && !it.verifier().isEmpty()).isPresent()) {
        current.add(new Login(role, role, logins.passwordOf(role)));
        pools.stream()
            .filter(pool -> pool.role().equals(role))
            .forEach(
                pool -> current.add(new Login(role, pool.database(), logins.passwordOf(role))));
      }
    }
    for (Login login : current) {
      if (!askedForPassword.containsKey(login)) {
        Optional<Boolean> answer = logins.isAskedForPassword(login.role(), login.database());
        if (answer.isEmpty()) {
          return; // Each further attempt would wait for its timeout too.
        }
        askedForPassword.put(login, answer.get());
      }
    }
    askedForPassword.keySet().retainAll(current);
  }

  /** Returns the pools that lead to the primary as the client's own role. */
  private static List<Pool> list(Console console) throws IOException {
    Map<String, String> databases = new HashMap<>();
    for (Map<String, String> row : console.show("DATABASES", TIMEOUT)) {
      if (row.getOrDefault("force_user", "").isEmpty()) {
        databases.put(row.getOrDefault("name", ""), row.getOrDefault("database", ""));
      }
    }
    return console.show("POOLS", TIMEOUT).stream()
        .filter(row -> databases.containsKey(row.get("database")))
        .map(
            row ->
                new Pool(
                    row.getOrDefault("user", ""),
                    row.getOrDefault("database", ""),
                    databases.getOrDefault(row.get("database"), "")))
        .toList();
  }

  /**
   * Replaces a database's server connections when a role loses the right to connect, so that
   * PostgreSQL decides on the next login. PgBouncer has no such command for a single pool.
   */
  private void closeDenied(Connection primary, Console console, List<Pool> pools)
      throws SQLException, IOException {
    Set<Pool> denied = new HashSet<>();
    try (PreparedStatement query = primary.prepareStatement(DENIED)) {
      query.setObject(1, pools.stream().map(Pool::role).toArray(String[]::new));
      query.setObject(2, pools.stream().map(Pool::database).toArray(String[]::new));
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          denied.add(pools.get(rows.getInt(1) - 1));
        }
      }
    }
    for (Pool pool : denied) {
      if (!closed.contains(pool) && hasServed(console, pool)) {
        console.execute("RECONNECT " + Quoted.identifier(pool.alias()), TIMEOUT);
      }
    }
    closed = denied;
  }

  /** A rejected attempt also creates a pool, and must not disturb the database's other roles. */
  private static boolean hasServed(Console console, Pool pool) throws IOException {
    return console.show("SERVERS", TIMEOUT).stream()
        .filter(row -> !"new".equals(row.get("state")))
        .anyMatch(
            row -> pool.role().equals(row.get("user")) && pool.alias().equals(row.get("database")));
  }

  private void test(Pool pool, Roles.Role role, LoginCheck logins, String loaded) {
    String password = logins.passwordOf(pool.role());
    Test last = tests.get(pool.role());
    if (last != null && last.role().equals(role) && last.password().equals(password)) {
      return;
    }
    if (role.verifier().isEmpty() || needsPassword(pool.role())) {
      logins
          .isRejectedByPrimary(pool.role(), pool.database())
          .ifPresent(isRejected -> tests.put(pool.role(), new Test(role, password, isRejected)));
    } else if (!ScramVerifier.fits(role.verifier(), password)) {
      tests.put(pool.role(), new Test(role, password, true));
    } else if (loaded.equals(role.verifier()) || loaded.equals(password)) {
      // PgBouncer logs in to the server with the keys of the latest client login. Without this
      // login, clients that stay connected across a password change would get no new connection.
      logins.logInToPooler(pool.role(), pool.alias());
      tests.put(pool.role(), new Test(role, password, false));
    }
  }
}
