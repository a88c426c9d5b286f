package dev.regent.node.postgres.roles;

import static dev.regent.node.postgres.config.HostAuthentication.MEMBERS_DATABASE;

import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The database and the privileges that other members need to read this member's data directory.
 * Clients do not use that database. The role {@code replicator} inherits the privileges from the
 * role {@code rewind}.
 */
public final class RewindRights {
  /** The functions that pg_rewind needs. The last two are for a base backup over SQL. */
  private static final String[] FUNCTIONS = {
    "pg_ls_dir(text, boolean, boolean)",
    "pg_stat_file(text, boolean)",
    "pg_read_binary_file(text)",
    "pg_read_binary_file(text, bigint, bigint, boolean)",
    "pg_backup_start(text, boolean)",
    "pg_backup_stop(boolean)"
  };

  private static final String CHECKPOINT = "pg_checkpoint";
  private static final String ON_CHECKPOINT = "grant %s to rewind".formatted(CHECKPOINT);

  /** The first version in which connections can be reserved for a role. */
  private static final int RESERVED_CONNECTIONS_SINCE = 16;

  /** The first version with {@code transaction_timeout}. */
  private static final int WITH_TRANSACTION_TIMEOUT = 17;

  /**
   * The statement that creates the members' database. It copies template0, because clients may have
   * changed privileges in template1. The new database is marked as a template, so that it cannot be
   * dropped by accident.
   */
  public static final String CREATE_DATABASE =
      "create database %s template template0 is_template true".formatted(MEMBERS_DATABASE);

  /** Checks that the privileges that {@link #grants} gives are still in place. */
  public static final String IS_INTACT =
      """
      select exists(select from pg_database
            where datname = '%s' and datallowconn and datconnlimit < 0 and datacl is not null
              and has_database_privilege('rewind', oid, 'connect')
              and has_database_privilege('replicator', oid, 'connect'))
          and pg_has_role('replicator', 'rewind', 'usage')
          and (select bool_and(pg_has_role('rewind', oid, 'usage')) from pg_roles
            where rolname in ('pg_checkpoint', 'pg_read_all_stats', 'pg_use_reserved_connections'))
          and (current_setting('server_version_num')::int < %d0000 or exists(select from pg_roles
            where rolname = 'rewind' and 'transaction_timeout=0' = any(rolconfig)))
      """
          .formatted(MEMBERS_DATABASE, WITH_TRANSACTION_TIMEOUT);

  private RewindRights() {}

  /** The statements that grant the rights in this database. */
  public static List<String> grants(int majorVersion) {
    List<String> grants =
        new ArrayList<>(Stream.of(FUNCTIONS).map(RewindRights::onFunction).toList());
    grants.add(ON_CHECKPOINT);
    grants.add("grant pg_read_all_stats to rewind"); // Needed to read the size of each database.
    if (majorVersion >= RESERVED_CONNECTIONS_SINCE) {
      grants.add("grant pg_use_reserved_connections to rewind");
    }
    if (majorVersion >= WITH_TRANSACTION_TIMEOUT) {
      grants.add("alter role rewind set transaction_timeout = 0");
      grants.add("alter role replicator set transaction_timeout = 0");
    }
    grants.add("grant rewind to replicator");
    grants.add(
        "alter database %s allow_connections true connection limit -1".formatted(MEMBERS_DATABASE));
    grants.add("revoke all on database %s from public".formatted(MEMBERS_DATABASE));
    grants.add("grant connect on database %s to rewind, replicator".formatted(MEMBERS_DATABASE));
    return grants;
  }

  /**
   * Checks the privileges of the session's role. If any are missing, throws an exception whose
   * message lists the GRANT statements to run.
   */
  public static void check(Session session, Upstream primary) throws SQLException {
    if (session.inRecovery()) {
      throw new PostgresException(primary.member() + " is not a primary: it is in recovery");
    }
    List<String> missing = new ArrayList<>();
    for (String function : FUNCTIONS) {
      if (!session.isTrue("select has_function_privilege('%s', 'execute')".formatted(function))) {
        missing.add(onFunction(function));
      }
    }
    if (!session.isTrue("select pg_has_role('%s', 'usage')".formatted(CHECKPOINT))) {
      missing.add(ON_CHECKPOINT);
    }
    if (!missing.isEmpty()) {
      throw new PostgresException(
          "the role rewind on %s lacks privileges. As superuser, run in the database %s: %s"
              .formatted(
                  primary.member(),
                  session.text("select current_database()"),
                  String.join("; ", missing)));
    }
  }

  private static String onFunction(String function) {
    return "grant execute on function %s to rewind".formatted(function);
  }
}
