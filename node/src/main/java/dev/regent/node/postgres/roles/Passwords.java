package dev.regent.node.postgres.roles;

import dev.regent.node.postgres.catalog.Databases;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.programs.ServerSocketFolder;
import dev.regent.node.postgres.programs.SingleUser;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.sql.WalWrite;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.settings.PostgresSettings;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Sets the passwords of the roles in a running database to those in the secrets folder. */
public final class Passwords {
  /** The SQLSTATE classes of a connection that fails, and of a server that shuts down. */
  private static final String CONNECTION_LOST = "08...|57P..";

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The roles whose passwords are in the secrets folder. */
  public static final List<String> ROLES = List.of("postgres", "replicator", "rewind", "app");

  private static final String STORED =
      "select coalesce(rolpassword, '') from pg_authid where rolname = ?";

  private final Secrets secrets;
  private final RolesAndDatabases rolesAndDatabases;
  private final Sessions sessions;
  private final WithdrawnPasswords withdrawn;
  private final AppliedPasswords applied;

  public Passwords(PostgresSettings settings) {
    secrets = new Secrets(settings.secrets(), settings.dataDirectory());
    rolesAndDatabases =
        new RolesAndDatabases(
            secrets,
            new SingleUser(
                new InstalledVersions(settings.binaries(), settings.dataDirectory()).commands()));
    sessions =
        new Sessions(
            settings,
            new ServerSocketFolder(settings.dataDirectory(), settings.port()).socket,
            () -> Databases.in(settings.dataDirectory()),
            secrets);
    withdrawn = new WithdrawnPasswords(sessions);
    applied = new AppliedPasswords(secrets, sessions);
  }

  /**
   * The result for each role.
   *
   * @param changed the roles whose password was changed
   * @param missing the roles that do not exist
   * @param kept the roles that keep a password that was set with SQL
   */
  public record Outcome(List<String> changed, List<String> missing, List<String> kept) {}

  /**
   * Changes the passwords that differ, except those that were set with SQL after the last change of
   * their file. Existing sessions are not affected. Blocks.
   *
   * @param allowsWithdrawn whether a withdrawn password may be put back
   * @throws PostgresException if the database is a standby, a file has a password that was
   *     withdrawn, or a password cannot be changed
   * @throws IOException if one of the files cannot be used; nothing was changed then
   */
  public Outcome apply(boolean allowsWithdrawn) throws IOException {
    return apply(ROLES, true, allowsWithdrawn);
  }

  /**
   * Like {@link #apply(boolean)} for some of {@link #ROLES}, but also replaces what SQL has set.
   */
  public Outcome apply(List<String> roles, boolean allowsWithdrawn) throws IOException {
    return apply(roles, false, allowsWithdrawn);
  }

  private Outcome apply(List<String> roles, boolean keepsOwn, boolean allowsWithdrawn)
      throws IOException {
    for (String role : roles) {
      secrets.requireExact(Secrets.fileOf(role));
    }
    try {
      return change(roles, keepsOwn, allowsWithdrawn);
    } catch (SQLException e) {
      String advice =
          String.valueOf(e.getSQLState()).matches(CONNECTION_LOST)
              ? " (some passwords may be unchanged: run this command again on the current primary)"
              : "";
      throw new PostgresException("this member's PostgreSQL: " + e.getMessage() + advice, e);
    }
  }

  /**
   * Waits until the current passwords would survive a failover, like a client's commit. {@link
   * #apply} does not wait, because a standby may need the new password before it can connect.
   *
   * @throws PostgresException if the standbys have not confirmed the passwords in time
   */
  public void awaitStandbys(Duration timeout) throws IOException {
    try (Session session = sessions.open(TIMEOUT)) {
      session.timeout(timeout);
      WalWrite.replicate(session);
    } catch (SQLException e) {
      throw new PostgresException(
          "the synchronous standbys have not confirmed the passwords, so a failover may undo the"
              + " change. Check regent status, and run this command again on the current primary",
          e);
    }
  }

  /** Returns the roles whose password in the running database is the one in the secrets folder. */
  public List<String> matching() throws IOException {
    List<String> matching = new ArrayList<>();
    try (Session session = sessions.open(TIMEOUT)) {
      for (String role : ROLES) {
        if (fits(stored(session, role).orElse(""), role)) {
          matching.add(role);
        }
      }
    } catch (SQLException e) {
      throw new PostgresException("this member's PostgreSQL: " + e.getMessage(), e);
    }
    return matching;
  }

  private Outcome change(List<String> asked, boolean keepsOwn, boolean allowsWithdrawn)
      throws IOException, SQLException {
    try (Session session = sessions.open(TIMEOUT)) {
      if (session.inRecovery()) {
        throw new PostgresException("this member is a standby: run this command on the primary");
      }
      List<String> kept = keepsOwn ? setWithSql(session) : List.of();
      List<String> roles = asked.stream().filter(role -> !kept.contains(role)).toList();
      if (!allowsWithdrawn) {
        rejectWithdrawn(session, roles);
      }
      List<String> changed = new ArrayList<>();
      List<String> missing = new ArrayList<>();
      for (String role : roles) {
        Optional<String> stored = stored(session, role);
        if (stored.isEmpty()) {
          missing.add(role);
        } else if (!fits(stored.get(), role)) {
          setPassword(session, role, stored.get());
          changed.add(role);
        }
        if (allowsWithdrawn) {
          withdrawn.forget(role, secrets.password(Secrets.fileOf(role)));
        }
      }
      if (!changed.isEmpty()) {
        applied.update(session.rows(AppliedPasswords.STORED), new OwnTransactions());
      }
      return new Outcome(changed, missing, kept);
    }
  }

  private List<String> setWithSql(Session session) throws IOException, SQLException {
    List<String> roles = new ArrayList<>();
    for (String role : AppliedPasswords.ROLES) {
      Optional<String> stored = stored(session, role);
      if (stored.isPresent() && applied.isFileUnchanged(role) && !fits(stored.get(), role)) {
        roles.add(role);
      }
    }
    return roles;
  }

  private void rejectWithdrawn(Session session, List<String> roles)
      throws IOException, SQLException {
    List<String> files = new ArrayList<>();
    for (String role : roles) {
      String file = Secrets.fileOf(role);
      Optional<String> stored = stored(session, role);
      if (stored.isPresent()
          && !fits(stored.get(), role)
          && withdrawn.contains(role, secrets.password(file))) {
        files.add(file);
      }
    }
    if (!files.isEmpty()) {
      throw new PostgresException(
          ("nothing was changed, because these files in the secrets directory have passwords that"
                  + " were withdrawn: %s. Copy the current files from another data member, or add"
                  + " --allow-withdrawn to use those passwords again")
              .formatted(String.join(", ", files)));
    }
  }

  /**
   * Changes a role's password. An error is ignored if the password is correct afterwards, because
   * the running node may have changed it at the same time.
   */
  private void setPassword(Session session, String role, String previous)
      throws IOException, SQLException {
    try {
      withdrawn.replace(role, previous, rolesAndDatabases.password(role));
    } catch (SQLException e) {
      if (!fits(stored(session, role).orElse(""), role)) {
        throw e;
      }
    }
  }

  private static Optional<String> stored(Session session, String role) throws SQLException {
    return session.ask(
        STORED, rows -> rows.next() ? Optional.of(rows.getString(1)) : Optional.empty(), role);
  }

  private boolean fits(String stored, String role) throws IOException {
    return ScramVerifier.fits(stored, secrets.password(Secrets.fileOf(role)));
  }
}
