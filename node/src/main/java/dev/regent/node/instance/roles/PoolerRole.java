package dev.regent.node.instance.roles;

import static dev.regent.node.postgres.config.HostAuthentication.MEMBERS_DATABASE;
import static dev.regent.node.postgres.config.HostAuthentication.POOLER;

import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.roles.ScramVerifier;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * Maintains the role and the view through which poolers learn the clients' passwords, if the
 * secrets directory has a password for that role. Not thread-safe.
 */
public final class PoolerRole {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Selects the role's verifier if it can log in, and null on a standby. */
  private static final String VERIFIER =
      """
      select case when not pg_is_in_recovery() then coalesce((select rolpassword from pg_authid
        where rolname = '%s' and rolcanlogin and has_database_privilege(oid, '%s', 'connect')), 'none') end"""
          .formatted(POOLER, MEMBERS_DATABASE);

  /** The verifiers of privileged roles never leave the database servers. */
  private static final String VIEW =
      """
      create or replace view public.regent_logins with (security_barrier) as
        select rolname::text, rolcanlogin and coalesce(rolvaliduntil, 'infinity') > now() as is_allowed, rolpassword
          from pg_catalog.pg_authid
         where not rolsuper and not rolreplication and rolname !~ '^(pg_.*|rewind|%s)$'"""
          .formatted(POOLER);

  private final Secrets secrets;
  private final Sessions sessions;
  private final OwnTransactions ownTransactions;

  /** The verifier and the password that are known to match, because a check takes milliseconds. */
  private List<String> matching = List.of();

  public PoolerRole(Secrets secrets, Sessions sessions, OwnTransactions ownTransactions) {
    this.secrets = secrets;
    this.sessions = sessions;
    this.ownTransactions = ownTransactions;
  }

  /** Creates or repairs the role on a primary. */
  public void keep(PersistentSession session)
      throws SQLException, IOException, InterruptedException {
    String verifier = secrets.has(POOLER) ? session.text(VERIFIER) : "";
    if (verifier.isEmpty()) {
      return;
    }
    String password = secrets.password(POOLER);
    if (matching.equals(List.of(verifier, password)) || ScramVerifier.fits(verifier, password)) {
      matching = List.of(verifier, password);
      return;
    }
    try (Session there = sessions.open(MEMBERS_DATABASE, TIMEOUT)) {
      String verb =
          there.isTrue("select to_regrole('%s') is null".formatted(POOLER)) ? "create" : "alter";
      ownTransactions.run(
          there,
          List.of(
              "%s role %s login password '%s'".formatted(verb, POOLER, ScramVerifier.of(password)),
              "grant connect on database %s to %s".formatted(MEMBERS_DATABASE, POOLER),
              VIEW,
              "grant select on public.regent_logins to " + POOLER));
    }
  }
}
