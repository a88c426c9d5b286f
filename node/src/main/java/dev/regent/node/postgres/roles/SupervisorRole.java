package dev.regent.node.postgres.roles;

import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the role with which a node connects to its own server. The primary creates it, and
 * repairs it if it was locked, renamed or dropped. Standbys receive it by replication.
 *
 * @param session kept open, because an existing session still works after the role was locked
 */
public record SupervisorRole(Sessions sessions, PersistentSession session) {
  private static final Logger LOG = LoggerFactory.getLogger(SupervisorRole.class);

  private static final String USABLE =
      "select from pg_roles where rolname = 'regent' and rolsuper and rolcanlogin";

  private static final String ELSEWHERE = "select current_database() <> 'postgres'";

  /**
   * Checks that the role is a superuser that can log in, and that it owns a schema in the database
   * {@code postgres}. PostgreSQL refuses to drop a role that owns a schema.
   */
  private static final String IS_INTACT =
      "select pg_is_in_recovery() or (exists(%s) and ((%s) or exists(select from pg_namespace"
              .formatted(USABLE, ELSEWHERE)
          + " where nspname = 'regent' and pg_get_userbyid(nspowner) = 'regent')))";

  /** Makes the role the owner of a schema, so that it cannot simply be dropped. */
  private static final List<String> OWNED =
      List.of("create schema if not exists regent", "alter schema regent owner to regent");

  private static final String EXISTS =
      "select exists(select from pg_roles where rolname = 'regent')";

  /**
   * Selects the name of the superuser that initdb created. That role cannot be dropped, but it can
   * be renamed.
   */
  private static final String FIRST_SUPERUSER =
      "select quote_ident(rolname) from pg_roles where oid = 10";

  private static final String POWERLESS =
      "select not rolsuper from pg_roles where rolname = current_user";

  /**
   * The first version in which a login trigger can reject every session, and {@code
   * transaction_timeout} can interrupt a checkpoint.
   */
  private static final int LOGIN_TRIGGERS_SINCE = 17;

  /** If the database has been dropped, a client can create an unusable one of the same name. */
  private static final String OPEN =
      "select from pg_database where datname = 'postgres' and datallowconn"
          + " and datdba in (select oid from pg_roles where rolsuper)";

  /**
   * Terminates this node's idle sessions that use a fallback role or database, once the role {@code
   * regent} or the database {@code postgres} is available again. A session with a fallback role
   * would lose its privileges if that role were dropped. A session in a fallback database would
   * prevent that database from being dropped.
   */
  private static final String MOVE =
      "select pg_terminate_backend(pid) from pg_stat_activity where application_name = '%s'"
              .formatted(Sessions.APPLICATION_NAME)
          + " and client_port = -1 and state = 'idle'"
          // Short sessions are left to finish.
          + " and backend_start not between now() - interval '3 s' and clock_timestamp()"
          + " and pid <> pg_backend_pid() and (usename is distinct from 'regent' and exists(%s)"
              .formatted(USABLE)
          + " or datname <> 'postgres' and exists(%s))".formatted(OPEN);

  private static final String MOVED =
      "select (session_user = 'regent' or not exists(%s))".formatted(USABLE)
          + " and (current_database() = 'postgres' or not exists(%s))".formatted(OPEN);

  /**
   * Checks and repairs the role. A standby cannot repair it, and has to wait for the primary to do
   * so.
   */
  public void keep() throws SQLException, IOException, InterruptedException {
    sessions.preferOwnRole();
    if (session.isTrue("select exists(%s)".formatted(OPEN))) {
      sessions.preferUsualDatabase();
    }
    if (!session.isTrue(IS_INTACT)) {
      repair();
    }
    session.ask(MOVE, ResultSet::next);
    if (!session.isTrue(MOVED)) {
      session.drop();
    }
  }

  private void repair() throws SQLException, IOException, InterruptedException {
    boolean exists = session.isTrue(EXISTS);
    String first = session.text(FIRST_SUPERUSER);
    int version = session.use(Session::majorVersion);
    List<String> repair = new ArrayList<>();
    if (session.isTrue(POWERLESS)) {
      repair.add("set role " + first);
    }
    repair.addAll(statements(exists, first, version));
    if (session.isTrue(ELSEWHERE)) {
      repair.removeAll(OWNED);
    }
    repair.add("reset role");
    session.run(String.join(";", repair));
    if (exists) {
      LOG.warn(
          "the role regent, which this node uses to log in to PostgreSQL, had been changed. Regent "
              + "restored its SUPERUSER and LOGIN attributes");
    } else {
      LOG.info("created the missing role regent, which this node uses to log in to PostgreSQL");
    }
  }

  /**
   * The statements that create or repair the role.
   *
   * @param first the superuser that initdb created
   */
  static List<String> statements(boolean exists, String first, int majorVersion) {
    List<String> statements = new ArrayList<>();
    statements.add(
        (exists ? "alter" : "create") + " role regent superuser login connection limit -1");
    statements.add("grant pg_monitor to regent");
    if (!first.equals(HostAuthentication.SUPERVISOR)) {
      // As a member of the bootstrap superuser's role, regent can make itself a superuser again.
      statements.add("grant %s to regent".formatted(first));
    }
    if (majorVersion >= LOGIN_TRIGGERS_SINCE) {
      statements.add("alter role regent set event_triggers = off");
      statements.add("alter role regent set transaction_timeout = 0");
    }
    statements.addAll(OWNED);
    return statements;
  }
}
