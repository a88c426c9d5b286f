package dev.regent.node.instance.roles;

import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.roles.AppliedPasswords;
import dev.regent.node.postgres.roles.ScramVerifier;
import dev.regent.node.postgres.roles.WithdrawnPasswords;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the files in the secrets directory whose passwords are not the database's. */
public record PasswordCheck(Secrets secrets, Sessions sessions) {
  /** The doctor should not wait long for a primary that is down. */
  private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(1);

  private static final String INVALID_PASSWORD = "28P01";

  /** Selects the verifiers, but only if this server's catalog is as current as the primary's. */
  private static final String STORED =
      """
      select rolname, rolpassword from pg_authid
        where rolname in ('postgres', 'replicator', 'rewind', 'app')
          and (not pg_is_in_recovery() or current_setting('recovery_min_apply_delay') = '0'
            and exists(select from pg_stat_wal_receiver where status = 'streaming'))
        order by 1""";

  /** Queries the local server. */
  public interface Catalog {
    /** Returns no rows if the server is not running. */
    List<List<String>> ask(String query) throws SQLException, IOException, InterruptedException;
  }

  /**
   * Compares the files with this member's catalog. A member that has missed a change of the
   * replication password has an outdated catalog too, so it tries to log in at the primary instead.
   * Blocks.
   *
   * @param primary the primary, if it is another member
   */
  public List<Finding> findings(Catalog catalog, Optional<Upstream> primary)
      throws InterruptedException {
    List<String> roles =
        differing(catalog)
            .orElseGet(
                () ->
                    primary.filter(this::rejects).isPresent() ? List.of("replicator") : List.of());
    if (roles.isEmpty()) {
      return List.of();
    }
    return List.of(
        Finding.warning(
            ProblemCode.PASSWORDS_DIFFER,
            "these files in the secrets directory do not have the database's passwords: "
                + roles.stream().map(Secrets::fileOf).collect(Collectors.joining(", ")),
            "copy the current files from another data member. If this member has the new"
                + " passwords, put them on every data member and run regent passwords on the"
                + " primary. If all data members have these passwords, run regent passwords"
                + " --allow-withdrawn on the primary"));
  }

  /** Returns the roles whose passwords differ, or empty if this member's catalog cannot tell. */
  private Optional<List<String>> differing(Catalog catalog) throws InterruptedException {
    try {
      List<List<String>> rows = catalog.ask(STORED);
      if (rows.isEmpty()) {
        return Optional.empty();
      }
      List<String> roles = new ArrayList<>();
      for (List<String> row : rows) {
        if (differs(row.get(0), row.get(1))) {
          roles.add(row.get(0));
        }
      }
      return Optional.of(roles);
    } catch (SQLException | IOException e) {
      return Optional.empty(); // Other checks report a server that does not answer.
    }
  }

  /**
   * The roles {@code postgres} and {@code app} count only once Regent has changed their password,
   * and only if their file is not the one that was applied last, because operators may manage them
   * with {@code ALTER ROLE} instead.
   */
  private boolean differs(String role, String stored) throws SQLException {
    try {
      return ScramVerifier.isVerifier(stored)
          && !ScramVerifier.fits(stored, secrets.password(Secrets.fileOf(role)))
          && (HostAuthentication.MEMBERS.contains(role)
              || (!new WithdrawnPasswords(sessions).of(role).isEmpty()
                  && !new AppliedPasswords(secrets, sessions).isFileUnchanged(role)));
    } catch (IOException e) {
      return false; // A missing file cannot put a wrong password into the database.
    }
  }

  private boolean rejects(Upstream primary) {
    try {
      sessions.replicator(primary, LOGIN_TIMEOUT).close();
      return false;
    } catch (SQLException e) {
      return INVALID_PASSWORD.equals(e.getSQLState());
    } catch (IOException e) {
      return false;
    }
  }
}
