package dev.regent.node.postgres.roles;

import static dev.regent.node.postgres.config.HostAuthentication.MEMBERS_DATABASE;

import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.programs.SingleUser;
import dev.regent.node.postgres.sorting.TextIndexes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the roles, privileges and databases that Regent needs. Idempotent. */
public record RolesAndDatabases(Secrets secrets, SingleUser server) {
  private static final Logger LOG = LoggerFactory.getLogger(RolesAndDatabases.class);

  private static final String POSTGRES = "postgres";
  private static final String APP = "app";

  /** A database that exists in every database cluster. */
  private static final String TEMPLATE = "template1";

  private static final String ROLES =
      "select rolname from pg_catalog.pg_authid where rolname in ('postgres', 'replicator',"
          + " 'rewind', 'app')";
  private static final String DATABASES =
      "select datname from pg_catalog.pg_database where datname in ('postgres', 'app', '"
          + MEMBERS_DATABASE
          + "')";

  /**
   * Selects template1 if its collation version is outdated. PostgreSQL refuses to create a database
   * from such a template.
   */
  private static final String OUTDATED_COLLATION =
      "select 1 as outdated from pg_database where datname = 'template1' and datcollversion"
          + " is distinct from pg_catalog.pg_database_collation_actual_version(oid)";

  /**
   * Selects, for each of these roles that exists, a statement that restores its current attributes
   * and password.
   */
  private static final String FORMER_ROLES =
      """
      select format('alter role %I ', rolname)
          || case when rolsuper then '' else 'no' end || 'superuser '
          || case when rolreplication then '' else 'no' end || 'replication '
          || case when rolcanlogin then '' else 'no' end || 'login '
          || format('connection limit %s valid until %L password %L', rolconnlimit,
            coalesce(rolvaliduntil, 'infinity'), rolpassword) as statement
      from pg_catalog.pg_authid where rolname in ('postgres', 'replicator', 'rewind', 'app')\
      """
          .replace('\n', ' ');

  /**
   * Skips the OIDs of system objects, which single-user mode would otherwise assign. {@code
   * pg_upgrade} silently leaves out the rows of a table with such an OID.
   */
  private static final String SKIP_SYSTEM_OIDS =
      "select count(pg_nextoid('pg_class', 'oid', 'pg_class_oid_index')) from"
          + " generate_series(pg_nextoid('pg_class', 'oid', 'pg_class_oid_index')::bigint, 16383)";

  /**
   * Creates Regent's roles and databases in a new database cluster. The superuser and its password
   * already exist, because initdb creates them.
   */
  public void fresh(Path directory, int majorVersion) throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>(SupervisorRole.statements(false, POSTGRES, majorVersion));
    for (String name : List.of("replicator", "rewind", APP)) {
      lines.add(newRole(name));
    }
    lines.add(newDatabase(APP));
    lines.add(RewindRights.CREATE_DATABASE);
    server.run(directory, POSTGRES, lines);
    prepareMembersDatabase(directory, majorVersion);
  }

  /**
   * Returns the statements that undo {@link #adopted}, even if it was interrupted. Call this before
   * the adoption.
   */
  public List<String> undoing(Path directory) throws IOException, InterruptedException {
    String output = server.run(directory, TEMPLATE, List.of(ROLES, DATABASES, FORMER_ROLES));
    List<String> roles = SingleUser.values(output, "rolname");
    List<String> databases = SingleUser.values(output, "datname");
    List<String> statements = new ArrayList<>();
    for (String name : List.of(APP, MEMBERS_DATABASE, POSTGRES)) {
      if (!databases.contains(name)) {
        statements.add(
            "update pg_catalog.pg_database set datistemplate = false where datname = '%s'"
                .formatted(name));
        statements.add("drop database if exists " + name);
      }
    }
    if (databases.contains(MEMBERS_DATABASE)) {
      statements.add(TextIndexes.DONE);
    }
    for (String name : List.of(APP, "replicator", "rewind", POSTGRES)) {
      if (!roles.contains(name)) {
        statements.add("drop role if exists " + name);
      }
    }
    statements.addAll(SingleUser.values(output, "statement"));
    return statements;
  }

  /** Runs the statements that {@link #undoing} returned. */
  public void undo(Path directory, List<String> statements)
      throws IOException, InterruptedException {
    server.run(directory, TEMPLATE, statements);
  }

  /**
   * Creates Regent's roles and databases in an adopted database cluster. Existing objects are kept,
   * but the roles {@code postgres}, {@code replicator}, {@code rewind} and {@code app} get their
   * passwords from the secrets directory. The existing superuser may have any name; the role {@code
   * postgres} becomes a superuser as well.
   */
  public void adopted(Path directory, int majorVersion) throws IOException, InterruptedException {
    String output = server.run(directory, TEMPLATE, List.of(ROLES, DATABASES, OUTDATED_COLLATION));
    List<String> roles = SingleUser.values(output, "rolname");
    List<String> databases = SingleUser.values(output, "datname");
    String template = SingleUser.values(output, "outdated").isEmpty() ? "" : " template template0";
    if (!databases.contains(POSTGRES)) {
      server.run(directory, TEMPLATE, List.of("create database " + POSTGRES + template));
    }
    List<String> lines = new ArrayList<>();
    for (String name : List.of(POSTGRES, "replicator", "rewind", APP)) {
      if (roles.contains(name)) {
        LOG.warn(
            "the role {} existed already: its password is now the one in the secrets folder", name);
      }
      lines.add(role(name, roles.contains(name)));
    }
    if (!databases.contains(APP)) {
      lines.add(newDatabase(APP) + template);
    }
    if (!databases.contains(MEMBERS_DATABASE)) {
      lines.add(RewindRights.CREATE_DATABASE);
    }
    lines.add(TextIndexes.REQUEST);
    server.run(directory, POSTGRES, lines);
    prepareMembersDatabase(directory, majorVersion);
  }

  private void prepareMembersDatabase(Path directory, int majorVersion)
      throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>(RewindRights.grants(majorVersion));
    lines.add(SKIP_SYSTEM_OIDS);
    for (String name : AppliedPasswords.ROLES) {
      lines.addAll(AppliedPasswords.recording(name, secrets.password(Secrets.fileOf(name))));
    }
    server.run(directory, MEMBERS_DATABASE, lines);
  }

  /**
   * Gives these roles of a restored database the passwords from the secrets directory. A missing
   * role is created, except for {@code app}, which Regent does not need.
   */
  public void setPasswords(Path directory, List<String> names)
      throws IOException, InterruptedException {
    List<String> existing = server.ask(directory, TEMPLATE, ROLES);
    List<String> lines = new ArrayList<>();
    for (String name : names) {
      if (!name.equals(APP)) {
        lines.add(role(name, existing.contains(name)));
      } else if (existing.contains(name)) {
        lines.add(password(name));
      }
    }
    server.run(directory, TEMPLATE, lines);
  }

  /**
   * Returns the statement that gives one of the four roles its attributes and the password from the
   * secrets directory.
   *
   * @param exists whether the role exists; otherwise the statement creates it
   */
  public String role(String name, boolean exists) throws IOException {
    return exists ? knownRole(name) : newRole(name);
  }

  /**
   * Returns the statement that changes an existing role's password. Only the members' own roles
   * also get their attributes, so that a role that the operator has locked stays locked.
   */
  String password(String name) throws IOException {
    return AppliedPasswords.ROLES.contains(name)
        ? "alter role %s password '%s'"
            .formatted(name, ScramVerifier.of(secrets.password(Secrets.fileOf(name))))
        : knownRole(name);
  }

  /** Like {@link #role}, for a member's role, but the statement does not set a password. */
  public static String roleWithoutPassword(String name, boolean exists) {
    return "%s role %s %slogin connection limit -1 valid until 'infinity'"
        .formatted(exists ? "alter" : "create", name, right(name));
  }

  private String newRole(String name) throws IOException {
    return "create role %s %s".formatted(name, attributes(name));
  }

  /**
   * Returns the statement that updates an existing role. It also removes the role's connection
   * limit and expiry date, except for the role {@code app}.
   */
  private String knownRole(String name) throws IOException {
    String freed = name.equals(APP) ? "" : " connection limit -1 valid until 'infinity'";
    return "alter role %s %s%s".formatted(name, attributes(name), freed);
  }

  private String attributes(String name) throws IOException {
    return "%slogin password '%s'"
        .formatted(right(name), ScramVerifier.of(secrets.password(Secrets.fileOf(name))));
  }

  private static String right(String name) {
    return switch (name) {
      case POSTGRES -> "superuser ";
      case "replicator" -> "replication ";
      default -> "";
    };
  }

  private static String newDatabase(String name) {
    return "create database %s owner app".formatted(name);
  }
}
