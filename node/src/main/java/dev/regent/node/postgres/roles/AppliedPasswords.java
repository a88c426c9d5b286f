package dev.regent.node.postgres.roles;

import static dev.regent.node.postgres.config.HostAuthentication.MEMBERS_DATABASE;

import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records which password the files of {@link #ROLES} had when they last matched the database, as
 * SCRAM verifiers in the members' database. If a file still has that password and the role has
 * another, the role's password was set with SQL, and belongs to the operator.
 */
public final class AppliedPasswords {
  /** The roles that no member logs in with, and whose passwords operators may set themselves. */
  public static final List<String> ROLES = List.of("postgres", "app");

  /** Selects the roles and their verifiers, but only on the primary. */
  public static final String STORED =
      "select rolname, left(rolpassword, 1000) from pg_authid"
          + " where rolname in ('postgres', 'app') and not pg_is_in_recovery()";

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String TABLE = "public.applied_passwords";

  private final Secrets secrets;
  private final Sessions sessions;
  private final WithdrawnPasswords withdrawn;

  /** The verifier and the password of each role that {@link #update} has last compared. */
  private final Map<String, String> compared = new HashMap<>();

  public AppliedPasswords(Secrets secrets, Sessions sessions) {
    this.secrets = secrets;
    this.sessions = sessions;
    this.withdrawn = new WithdrawnPasswords(sessions);
  }

  /** Whether the role's file still has the password that was applied last. */
  public boolean isFileUnchanged(String role) throws SQLException, IOException {
    String password = secrets.password(Secrets.fileOf(role));
    return of(role).filter(verifier -> ScramVerifier.fits(verifier, password)).isPresent();
  }

  /**
   * Records the files that match the database, and withdraws their former passwords. A database of
   * Regent 0.6.0 or earlier has no record, and begins with the files as they are. Not thread-safe.
   *
   * @param roles the rows of {@link #STORED}
   */
  public void update(List<List<String>> roles, OwnTransactions transactions)
      throws SQLException, IOException {
    if (roles.isEmpty()) {
      compared.clear();
    }
    for (List<String> row : roles) {
      String role = row.getFirst();
      String password;
      try {
        password = secrets.password(Secrets.fileOf(role));
      } catch (IOException e) {
        continue; // A member needs these files only for a password change.
      }
      String stored = row.getLast();
      String both = stored + password.hashCode();
      if (!both.equals(compared.get(role))) {
        update(role, password, stored, transactions);
        compared.put(role, both);
      }
    }
  }

  private void update(String role, String password, String stored, OwnTransactions transactions)
      throws SQLException, IOException {
    Optional<String> former = of(role);
    if (former.filter(verifier -> ScramVerifier.fits(verifier, password)).isPresent()) {
      return;
    }
    boolean isFirst = former.isEmpty() && !withdrawn.contains(role, password);
    if ((isFirst || ScramVerifier.fits(stored, password)) && withdrawn.hasDatabase()) {
      List<String> statements = new ArrayList<>(List.of(WithdrawnPasswords.LOCK));
      former.ifPresent(verifier -> statements.addAll(WithdrawnPasswords.recording(role, verifier)));
      statements.addAll(recording(role, password));
      try (Session members = sessions.open(MEMBERS_DATABASE, TIMEOUT)) {
        transactions.run(members, statements);
      }
    }
  }

  /** Returns the statements that record a password. They must run in the members' database. */
  static List<String> recording(String role, String password) {
    return List.of(
        "create table if not exists %s (role text, verifier text)".formatted(TABLE),
        "delete from %s where role = '%s'".formatted(TABLE, role),
        "insert into %s values ('%s', '%s')".formatted(TABLE, role, ScramVerifier.of(password)));
  }

  private Optional<String> of(String role) throws SQLException {
    return withdrawn.verifiers(TABLE, role).stream().filter(ScramVerifier::isVerifier).findFirst();
  }
}
