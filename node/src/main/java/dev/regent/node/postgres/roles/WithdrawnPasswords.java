package dev.regent.node.postgres.roles;

import static dev.regent.node.postgres.config.HostAuthentication.MEMBERS_DATABASE;

import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The passwords that Regent has replaced, as SCRAM verifiers in the members' database. Replication
 * carries them to every data member. A member whose secrets directory is outdated therefore knows
 * that when it becomes the primary, and does not put an old password back.
 *
 * <p>The table is created by the first password change, and only superusers can read it.
 */
public record WithdrawnPasswords(Sessions sessions) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String TABLE = "public.withdrawn_passwords";

  /** Databases of earlier releases lack the members' database until a primary creates it. */
  private static final String HAS_DATABASE =
      "select exists(select from pg_database where datname = '%s' and datallowconn)"
          .formatted(MEMBERS_DATABASE);

  /** Serializes the node's own changes and those of {@code regent passwords}. */
  static final String LOCK = "select pg_advisory_xact_lock(0)";

  /** Returns the verifiers of a role's withdrawn passwords. */
  public List<String> of(String role) throws SQLException {
    return verifiers(TABLE, role);
  }

  /** Reads a table of the members' database that may not exist yet. */
  List<String> verifiers(String table, String role) throws SQLException {
    Optional<Session> opened = open();
    if (opened.isEmpty()) {
      return List.of();
    }
    try (Session session = opened.get()) {
      if (!session.isTrue("select to_regclass('%s') is not null".formatted(table))) {
        return List.of();
      }
      return session
          .ask(
              "select verifier from %s where role = ?".formatted(table),
              Session.Reader::texts,
              role)
          .stream()
          .map(List::getFirst)
          .toList();
    }
  }

  /** Whether this password of the role has been replaced before. */
  public boolean contains(String role, String password) throws SQLException {
    return of(role).stream().anyMatch(verifier -> ScramVerifier.fits(verifier, password));
  }

  /** Records that this password of the role is in use again, so that Regent may restore it. */
  void forget(String role, String password) throws SQLException {
    for (String verifier : of(role)) {
      if (ScramVerifier.fits(verifier, password)) {
        try (Session session = sessions.open(MEMBERS_DATABASE, TIMEOUT)) {
          session.run(
              "delete from %s where role = '%s' and verifier = '%s'"
                  .formatted(TABLE, role, verifier));
        }
      }
    }
  }

  /**
   * Runs the statement that changes a role's password, and records the previous password in the
   * same transaction.
   *
   * @param verifier the role's current entry in {@code pg_authid}
   */
  public void replace(String role, String verifier, String statement) throws SQLException {
    Optional<Session> opened = ScramVerifier.isVerifier(verifier) ? open() : Optional.empty();
    try (Session session = opened.isPresent() ? opened.get() : sessions.open(TIMEOUT)) {
      session.run(
          opened.isPresent()
              ? String.join(
                  ";",
                  "begin",
                  LOCK,
                  String.join(";", recording(role, verifier)),
                  statement,
                  "commit")
              : statement);
    }
  }

  /** Returns the statements that withdraw a password. They need the {@link #LOCK}. */
  static List<String> recording(String role, String verifier) {
    return List.of(
        "create table if not exists %s (role text, verifier text, withdrawn timestamptz)"
            .formatted(TABLE),
        "insert into %s values ('%s', '%s', now())".formatted(TABLE, role, verifier));
  }

  boolean hasDatabase() throws SQLException {
    try (Session session = sessions.open(TIMEOUT)) {
      return session.isTrue(HAS_DATABASE);
    }
  }

  private Optional<Session> open() throws SQLException {
    return hasDatabase() ? Optional.of(sessions.open(MEMBERS_DATABASE, TIMEOUT)) : Optional.empty();
  }
}
