package dev.regent.node.instance.roles;

import static dev.regent.node.postgres.config.HostAuthentication.MEMBERS_DATABASE;

import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.roles.RewindRights;
import dev.regent.node.postgres.roles.RolesAndDatabases;
import dev.regent.node.postgres.roles.ScramVerifier;
import dev.regent.node.postgres.roles.WithdrawnPasswords;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the roles that the other data members log in with. On the primary, it restores the
 * roles' privileges and resets their passwords to those in the secrets directory. A changed
 * password or a missing privilege would disconnect every standby. A password that was withdrawn is
 * set again only by {@code regent passwords --allow-withdrawn}.
 */
public final class MemberRoles {
  private static final Logger LOG = LoggerFactory.getLogger(MemberRoles.class);

  private static final String SOUND =
      """
      select rolname, coalesce(rolpassword, ''),
        rolcanlogin and rolconnlimit < 0 and coalesce(rolvaliduntil, 'infinity') = 'infinity'
          and (rolreplication or rolname = 'rewind')
      from pg_authid where rolname in ('replicator', 'rewind')
      """;

  private static final String HAS_DATABASE =
      "select exists(select from pg_database where datname = '%s')".formatted(MEMBERS_DATABASE);

  /** A longer timeout, because creating the database writes some megabytes. */
  private static final Duration REPAIR_TIMEOUT = Duration.ofMinutes(1);

  private final Secrets secrets;
  private final RolesAndDatabases rolesAndDatabases;
  private final PersistentSession session;
  private final Sessions sessions;
  private final OwnTransactions ownTransactions;

  /**
   * The combinations of verifier and password that are known to match, by role. They are cached,
   * because each check takes milliseconds of processor time.
   */
  private final Map<String, String> known = new HashMap<>();

  /**
   * The hash code of the password that last matched the database, by role. If the file still has
   * that password, a difference was caused by {@code ALTER ROLE} and not by a password change.
   */
  private final Map<String, Integer> lastMatching = new HashMap<>();

  /** Like {@link #known}, for the files that were found to have a withdrawn password. */
  private final Map<String, String> outdated = new HashMap<>();

  private final WithdrawnPasswords withdrawn;

  public MemberRoles(
      Secrets secrets,
      RolesAndDatabases rolesAndDatabases,
      PersistentSession session,
      Sessions sessions,
      OwnTransactions ownTransactions) {
    this.sessions = sessions;
    this.withdrawn = new WithdrawnPasswords(sessions);
    this.ownTransactions = ownTransactions;
    this.secrets = secrets;
    this.rolesAndDatabases = rolesAndDatabases;
    this.session = session;
  }

  private record Role(String stored, boolean sound) {
    static final Role MISSING = new Role("", false);
  }

  /** Checks and repairs the roles. On a standby it only refreshes the password file. */
  public void keep() throws SQLException, IOException, InterruptedException {
    secrets.refreshPasswordFile();
    if (session.use(Session::inRecovery)) {
      lastMatching.clear();
      return;
    }
    Map<String, Role> roles = session.ask(SOUND, MemberRoles::read);
    for (String name : HostAuthentication.MEMBERS) {
      repair(name, roles.getOrDefault(name, Role.MISSING), roles.containsKey(name));
    }
    if (!session.isTrue(RewindRights.IS_INTACT)) {
      grantPrivileges();
    }
  }

  private void repair(String name, Role role, boolean exists)
      throws SQLException, IOException, InterruptedException {
    String password = secrets.password(name);
    boolean fits = fits(name, role.stored(), password);
    boolean isFileUnchanged = Integer.valueOf(password.hashCode()).equals(lastMatching.get(name));
    if (fits) {
      lastMatching.put(name, password.hashCode());
      outdated.remove(name);
    }
    if (fits && role.sound()) {
      return;
    }
    if (!fits && checkWithdrawn(name, role.stored(), password)) {
      if (!role.sound()) {
        session.run(RolesAndDatabases.roleWithoutPassword(name, exists));
      }
      return;
    }
    if (fits || isFileUnchanged) {
      session.run(rolesAndDatabases.role(name, exists));
      LOG.warn(
          "the role {} had been changed so that members could not log in. Regent "
              + "restored its attributes and the password from the secrets folder",
          name);
    } else {
      withdrawn.replace(name, role.stored(), rolesAndDatabases.role(name, exists));
      LOG.warn(
          "the secrets folder has a different password for the role {} than the database had."
              + " Regent has set the password from the folder",
          name);
    }
    lastMatching.put(name, password.hashCode());
  }

  private boolean checkWithdrawn(String name, String stored, String password) throws SQLException {
    String both = stored + password.hashCode();
    if (both.equals(outdated.get(name))) {
      return true;
    }
    if (!withdrawn.contains(name, password)) {
      return false;
    }
    outdated.put(name, both);
    LOG.warn(
        "the file {} in the secrets directory has a password that was withdrawn, so the role keeps"
            + " its current password. Copy the current file from another data member. If all data"
            + " members have this password, run regent passwords --allow-withdrawn on the primary",
        name);
    return true;
  }

  private void grantPrivileges() throws SQLException, IOException {
    boolean missing;
    try (Session local = sessions.open(REPAIR_TIMEOUT)) {
      missing = !local.isTrue(HAS_DATABASE);
      if (missing) {
        local.run(RewindRights.CREATE_DATABASE);
      }
    }
    try (Session there = sessions.open(MEMBERS_DATABASE, REPAIR_TIMEOUT)) {
      ownTransactions.run(there, RewindRights.grants(there.majorVersion()));
    }
    if (missing) {
      LOG.info(
          "created the database {}, through which members read the data directory",
          MEMBERS_DATABASE);
    } else {
      LOG.warn(
          "the roles replicator and rewind lacked privileges that are needed to clone "
              + "or rewind a member. Regent granted them again");
    }
  }

  private boolean fits(String name, String stored, String password) {
    String both = stored + password.hashCode();
    if (both.equals(known.get(name))) {
      return true;
    }
    boolean fits = ScramVerifier.fits(stored, password);
    if (fits) {
      known.put(name, both);
    }
    return fits;
  }

  private static Map<String, Role> read(ResultSet rows) throws SQLException {
    Map<String, Role> roles = new HashMap<>();
    while (rows.next()) {
      roles.put(rows.getString(1), new Role(rows.getString(2), rows.getBoolean(3)));
    }
    return roles;
  }
}
