package dev.regent.node.postgres.config;

import static dev.regent.node.postgres.config.HostAuthentication.MEMBERS_DATABASE;
import static dev.regent.node.settings.ConnectionTimeouts.OF_MEMBERS_SESSIONS;

import dev.regent.node.certificates.Credentials;
import dev.regent.node.certificates.SpareCredentials;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.AddressBook;
import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.node.settings.Tls;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Builds connection strings to another member for PostgreSQL's programs. They contain no password.
 */
public final class Conninfo {
  private final Secrets secrets;

  private final Tls tls;
  private final BooleanSupplier hasOperatorCertificate;
  private final Supplier<ConnectionTimeouts> timeouts;

  /**
   * Creates connection strings that follow the current settings.
   *
   * @param hasOperatorCertificate whether the servers present the operator's own certificate
   */
  public Conninfo(
      Secrets secrets,
      Tls tls,
      BooleanSupplier hasOperatorCertificate,
      Supplier<ConnectionTimeouts> timeouts) {
    this.timeouts = timeouts;
    this.secrets = secrets;
    this.tls = tls;
    this.hasOperatorCertificate = hasOperatorCertificate;
  }

  /**
   * Returns the TLS parameters that verify the other server; empty without TLS.
   *
   * <p>If the server presents its member's certificate, that certificate is verified against the
   * cluster's CA. If the server presents the operator's own certificate, which that CA did not
   * issue, SCRAM channel binding is required instead. With channel binding, the server proves that
   * it knows the role's password verifier.
   */
  public String encryption() {
    if (!tls.enabled()) {
      return "";
    }
    // libpq verifies the certificate whenever the sslrootcert file exists, even with
    // sslmode=require. To prevent that verification, sslrootcert names a file that cannot exist.
    return hasOperatorCertificate.getAsBoolean()
        ? " sslmode=require channel_binding=require sslrootcert=/dev/null/none"
        : " sslmode=verify-full sslrootcert="
            + Quoted.withBackslashes(
                SpareCredentials.folderInUse(tls).resolve(Credentials.AUTHORITY).toString());
  }

  /**
   * Returns the parameters that {@code regent reload} can change. A standby must reconnect when
   * they have changed.
   */
  public String reloadable() {
    ConnectionTimeouts now = timeouts.get();
    return " connect_timeout=2 keepalives=1 "
        + now.replication().libpq(" ")
        + " tcp_user_timeout="
        + now.replicationUserTimeoutSeconds() * 1000
        + " gssencmode=disable"
        + encryption();
  }

  /**
   * A connection string for streaming and base backups. It sets {@code wal_sender_timeout} for this
   * connection only, so that logical subscribers keep the server's own value.
   */
  public String of(Upstream upstream, String applicationName) throws IOException {
    return as("replicator", upstream, applicationName)
        + " options='%s -c wal_sender_timeout=%ds'"
            .formatted(OF_MEMBERS_SESSIONS, timeouts.get().walTimeoutSeconds());
  }

  /**
   * A connection string for a standby that also synchronizes logical replication slots. Slot
   * synchronization requires a database name in {@code primary_conninfo}.
   */
  public String copyingSlots(Upstream upstream, String applicationName) throws IOException {
    return of(upstream, applicationName)
        + RuntimeSettings.DATABASE
        + Quoted.withBackslashes(MEMBERS_DATABASE);
  }

  /**
   * A connection string for {@code pg_rewind} and {@code psql}. Their sessions are idle during
   * crash recovery, and while files are compared.
   */
  public String ofRewind(Upstream upstream, String database, String applicationName)
      throws IOException {
    return as("rewind", upstream, applicationName)
        + " options="
        + Quoted.withBackslashes(
            OF_MEMBERS_SESSIONS + " -c idle_session_timeout=0 -c statement_timeout=0")
        + RuntimeSettings.DATABASE
        + Quoted.withBackslashes(database);
  }

  private String as(String role, Upstream upstream, String applicationName) throws IOException {
    return "%s port=%d user=%s passfile=%s application_name=%s"
            .formatted(
                location(upstream),
                upstream.port(),
                role,
                Quoted.withBackslashes(secrets.refreshPasswordFile().toString()),
                Quoted.withBackslashes(applicationName))
        + reloadable();
  }

  /**
   * With {@code hostaddr}, libpq needs no name server, and verifies the certificate by the name.
   */
  private static String location(Upstream upstream) {
    List<String> addresses = upstream.addresses();
    if (AddressBook.isAddress(upstream.host()) || addresses.isEmpty()) {
      return "host=" + Quoted.withBackslashes(upstream.host());
    }
    return "hostaddr=%s host=%s"
        .formatted(
            Quoted.withBackslashes(String.join(",", addresses)),
            Quoted.withBackslashes(
                String.join(",", Collections.nCopies(addresses.size(), upstream.host()))));
  }
}
