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
 * Maintains the role and the views through which poolers learn the clients' passwords, if the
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

  /**
   * Shows a verifier only if the role may log in with it, and cannot act as a superuser or copy the
   * cluster. The fingerprint shows a change of any other password, and reveals nothing about it. A
   * hash of an unsalted MD5 hash could be attacked, so the row's version takes its place.
   */
  private static final String ROLES =
      """
      create or replace view public.regent_roles with (security_barrier) as
        with recursive privileged(oid) as (
          select oid from pg_catalog.pg_authid
           where rolsuper or rolname in ('pg_execute_server_program', 'pg_read_server_files', 'pg_write_server_files')
          union select member from pg_catalog.pg_auth_members join privileged on roleid = privileged.oid)
        select rolname::text, is_allowed,
               case when is_allowed and is_scram and not rolreplication and oid not in (table privileged)
                    then left(rolpassword, %d) end as verifier,
               case when not is_allowed then null
                    when is_scram then encode(sha256(convert_to(rolpassword, 'SQL_ASCII')), 'hex')
                    else xmin::text end as fingerprint
          from pg_catalog.pg_authid, lateral (select
               rolcanlogin and coalesce(rolvaliduntil, 'infinity') > now() and (rolsuper or rolconnlimit <> 0),
               strpos(rolpassword, 'SCRAM-SHA-256$') > 0) as state(is_allowed, is_scram)
         where not starts_with(rolname, 'pg_') and rolname not in ('regent', 'replicator', 'rewind', '%s')
         order by oid"""
          .formatted(ScramVerifier.MAX_LENGTH + 1, POOLER);

  /**
   * The view that poolers of version 0.6.0 read. They remove a role that is not allowed from
   * PgBouncer's file, which admits it with an empty password. Such a role therefore appears as
   * allowed, with a verifier that no password matches.
   */
  private static final String LOGINS =
      """
      create or replace view public.regent_logins with (security_barrier) as
        select r.rolname, true as is_allowed,
               case when length(verifier) <= %d and verifier ~ '^%s$' then verifier
                    when not is_allowed or strpos(a.rolpassword, 'SCRAM-SHA-256$') > 0 then '%s'
               end collate "C" as rolpassword
          from public.regent_roles r join pg_catalog.pg_authid a on a.rolname = r.rolname
         where not rolsuper and not rolreplication"""
          .formatted(ScramVerifier.MAX_LENGTH, ScramVerifier.FORMAT, ScramVerifier.unmatchable());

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
    if (matching.equals(List.of(verifier, password))) {
      return;
    }
    boolean fits = ScramVerifier.fits(verifier, password);
    try (Session there = sessions.open(MEMBERS_DATABASE, TIMEOUT)) {
      if (fits && there.isTrue("select to_regclass('public.regent_roles') is not null")) {
        matching = List.of(verifier, password);
        return;
      }
      String verb =
          there.isTrue("select to_regrole('%s') is null".formatted(POOLER)) ? "create" : "alter";
      ownTransactions.run(
          there,
          List.of(
              "%s role %s login password '%s'".formatted(verb, POOLER, ScramVerifier.of(password)),
              "grant connect on database %s to %s".formatted(MEMBERS_DATABASE, POOLER),
              ROLES,
              LOGINS,
              "grant select on public.regent_roles, public.regent_logins to " + POOLER));
    }
  }
}
