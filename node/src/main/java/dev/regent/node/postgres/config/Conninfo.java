package dev.regent.node.postgres.config;

import static dev.regent.node.postgres.config.HostAuthentication.MEMBERS_DATABASE;

import dev.regent.node.network.tls.Credentials;
import dev.regent.node.postgres.api.Upstream;
import dev.regent.node.settings.Tls;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * Builds connection strings to another member for PostgreSQL's programs. They contain no password.
 */
public final class Conninfo {
  private static final String TIMEOUT =
      " connect_timeout=2 keepalives=1 keepalives_idle=2 keepalives_interval=1 keepalives_count=3"
          + " tcp_user_timeout=3000 gssencmode=disable";

  /**
   * Sets how long the WAL sender waits for an unresponsive member. The timeout is set per
   * connection, so that logical subscribers keep the server's own {@code wal_sender_timeout}.
   */
  private static final String SENDER = " options='-c wal_sender_timeout=4s'";

  private final Secrets secrets;

  private final Tls tls;
  private final BooleanSupplier hasOperatorCertificate;

  /** Creates connection strings for servers that present their member's certificate. */
  public Conninfo(Secrets secrets, Tls tls) {
    this(secrets, tls, () -> false);
  }

  /**
   * Creates connection strings that follow the current settings.
   *
   * @param hasOperatorCertificate whether the servers present the operator's own certificate
   */
  public Conninfo(Secrets secrets, Tls tls, BooleanSupplier hasOperatorCertificate) {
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
            + quoted(tls.folder().resolve(Credentials.AUTHORITY).toString());
  }

  /** A connection string for streaming and base backups. */
  public String of(Upstream upstream, String applicationName) throws IOException {
    return as("replicator", upstream, applicationName) + SENDER;
  }

  /**
   * A connection string for a standby that also synchronizes logical replication slots. Slot
   * synchronization requires a database name in {@code primary_conninfo}.
   */
  public String copyingSlots(Upstream upstream, String applicationName) throws IOException {
    return of(upstream, applicationName) + RuntimeSettings.DATABASE + quoted(MEMBERS_DATABASE);
  }

  /** A connection string for {@code pg_rewind}. */
  public String ofRewind(Upstream upstream, String database, String applicationName)
      throws IOException {
    return as("rewind", upstream, applicationName) + RuntimeSettings.DATABASE + quoted(database);
  }

  private String as(String role, Upstream upstream, String applicationName) throws IOException {
    return "host=%s port=%d user=%s passfile=%s application_name=%s"
            .formatted(
                quoted(upstream.host()),
                upstream.port(),
                role,
                quoted(secrets.passwordFile().toString()),
                quoted(applicationName))
        + TIMEOUT
        + encryption();
  }

  private static String quoted(String value) {
    return "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}
