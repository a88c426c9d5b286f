package dev.regent.node.cli.view;

import dev.regent.node.settings.ConnectionTimeouts;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Connection URLs that list all data members, so that the client's driver finds the primary. The
 * timeouts in these URLs must never end a healthy connection, even one that is slow or waits for a
 * lock.
 *
 * @param hosts the servers' addresses, each as {@code host:port}
 * @param user the user name, not URL-encoded
 * @param database the database name, not URL-encoded
 * @param encrypted whether the cluster uses TLS
 * @param authority the client's path to {@code authority.crt}, for verifying the server; empty to
 *     encrypt without verification
 * @param proxied whether the only host is {@code regent proxy}, which holds new connections for up
 *     to 30 s during a failover
 * @param userTimeoutSeconds libpq's {@code tcp_user_timeout}; 0 to leave it out
 * @param keepalive the TCP keepalives, for drivers that can set them
 * @see <a href="https://jdbc.postgresql.org/documentation/use/#connection-fail-over">pgjdbc</a>
 * @see <a href="https://www.postgresql.org/docs/17/libpq-connect.html">libpq</a>
 */
record ConnectionUrls(
    List<String> hosts,
    String user,
    String database,
    boolean encrypted,
    String authority,
    boolean proxied,
    int userTimeoutSeconds,
    ConnectionTimeouts.Keepalive keepalive) {
  /**
   * The connect timeout for clients of {@code regent proxy}, in seconds. It exceeds the 30 s for
   * which the proxy holds a new connection during a failover.
   */
  static final int PROXY_WAIT = 35;

  ConnectionUrls {
    hosts = List.copyOf(hosts);
  }

  /**
   * Returns the JDBC URL. It tells the driver not to cache the hosts' roles, and to try the next
   * host after one second without an answer.
   *
   * <p>The URL sets no {@code socketTimeout}, which would abort long statements. {@code
   * loginTimeout} is generous, because it includes the JVM's own work for TLS and SCRAM, which
   * takes seconds in a container with little CPU.
   */
  String jdbc() {
    if (proxied) {
      return "jdbc:postgresql://%s/%s?tcpKeepAlive=true&sslResponseTimeout=%d"
              .formatted(hosts.getFirst(), escaped(database), PROXY_WAIT * 1000)
          + encryption();
    }
    return "jdbc:postgresql://%s/%s".formatted(String.join(",", hosts), escaped(database))
        + "?targetServerType=primary&connectTimeout=1&loginTimeout=30"
        + "&tcpKeepAlive=true&hostRecheckSeconds=0"
        + (encrypted ? "&sslResponseTimeout=1000" : "")
        + encryption();
  }

  /**
   * Returns the libpq URL. Its keepalives detect a dead machine, but outlast the lease and the hold
   * time.
   *
   * <p>By default the URL sets no {@code tcp_user_timeout}. Linux applies that timeout even if the
   * server is healthy and has only stopped reading, so it could abort a COPY that waits for a lock.
   */
  String libpq() {
    return "postgresql://%s@%s/%s?%s"
        .formatted(escaped(user), String.join(",", hosts), escaped(database), libpqParameters());
  }

  String libpqParameters() {
    return hostSelection()
        + "&"
        + keepalive.libpq("&")
        + (userTimeoutSeconds == 0 ? "" : "&tcp_user_timeout=" + userTimeoutSeconds * 1000)
        + encryption();
  }

  /**
   * Returns a libpq URL without keepalive parameters. It is meant for drivers that understand
   * libpq's host lists but not its keepalive parameters, which they would send to the server as
   * settings.
   */
  String plain() {
    return "postgresql://%s@%s/%s?%s"
            .formatted(escaped(user), String.join(",", hosts), escaped(database), hostSelection())
        + encryption();
  }

  /**
   * Returns the URL for node-postgres, which accepts only one host, and verifies the server even
   * with {@code sslmode=require}.
   */
  Optional<String> nodePostgres() {
    return proxied
        ? Optional.of(plain().replace("&sslmode=require", "&sslmode=no-verify"))
        : Optional.empty();
  }

  /**
   * Returns the URL for Postgres.js. Version 3 would send {@code sslrootcert} to the server as a
   * setting, so the client gets the certificate from {@code NODE_EXTRA_CA_CERTS}. With {@code
   * read-write}, it would also accept a standby.
   */
  String postgresJs() {
    return plain().replace("=read-write&", "=primary&").replaceFirst("&sslrootcert=.*", "");
  }

  private String hostSelection() {
    return proxied
        ? "connect_timeout=" + PROXY_WAIT
        : "target_session_attrs=read-write&connect_timeout=2";
  }

  /** The parameters for TLS, which all URLs have in common. */
  private String encryption() {
    if (!encrypted) {
      return "";
    }
    return authority.isEmpty()
        ? "&sslmode=require"
        : "&sslmode=verify-full&sslrootcert=" + escaped(authority).replace("%2F", "/");
  }

  static String escaped(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
