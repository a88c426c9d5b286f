package dev.regent.node.cli.view;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Connection URLs that list all data members, so that the client's driver finds the primary. No
 * timeout in them may end a healthy connection, even if it is slow or blocked by a lock.
 *
 * @param hosts each as {@code host:port}
 * @param database the database name, not URL-encoded, like the user name
 * @param encrypted whether the cluster uses TLS
 * @param authority the client's path to {@code authority.crt}, for verifying the server; empty to
 *     encrypt without verification
 * @param proxied whether the only host is {@code regent proxy}, which holds new connections for up
 *     to 30 s during a failover
 * @see <a href="https://jdbc.postgresql.org/documentation/use/#connection-fail-over">pgjdbc</a>
 * @see <a href="https://www.postgresql.org/docs/17/libpq-connect.html">libpq</a>
 */
record ConnectionUrls(
    List<String> hosts,
    String user,
    String database,
    boolean encrypted,
    String authority,
    boolean proxied) {
  ConnectionUrls {
    hosts = List.copyOf(hosts);
  }

  /**
   * The driver does not cache the hosts' roles, and tries the next host after one second without an
   * answer. There is no {@code socketTimeout}, which would abort long statements. {@code
   * loginTimeout} is generous, because it includes the JVM's own work for TLS and SCRAM, which
   * takes seconds in a container with little CPU.
   */
  String jdbc() {
    if (proxied) {
      return "jdbc:postgresql://%s/%s?tcpKeepAlive=true&sslResponseTimeout=35000"
              .formatted(hosts.getFirst(), escaped(database))
          + encryption();
    }
    return "jdbc:postgresql://%s/%s".formatted(String.join(",", hosts), escaped(database))
        + "?targetServerType=primary&connectTimeout=1&loginTimeout=30"
        + "&tcpKeepAlive=true&hostRecheckSeconds=0"
        + (encrypted ? "&sslResponseTimeout=1000" : "")
        + encryption();
  }

  /**
   * Keepalives detect a dead machine within seconds. There is no {@code tcp_user_timeout}, because
   * Linux also applies it to a healthy server that stops reading, such as a COPY that waits for a
   * lock.
   */
  String libpq() {
    return "postgresql://%s@%s/%s?%s"
        .formatted(escaped(user), String.join(",", hosts), escaped(database), libpqParameters());
  }

  String libpqParameters() {
    return (proxied ? "connect_timeout=35" : "target_session_attrs=read-write&connect_timeout=2")
        + "&keepalives_idle=2&keepalives_interval=1&keepalives_count=3"
        + encryption();
  }

  /** For drivers that parse libpq's host lists but send unknown parameters to the server. */
  String plain() {
    return "postgresql://%s@%s/%s?target_session_attrs=read-write&connect_timeout=2"
            .formatted(escaped(user), String.join(",", hosts), escaped(database))
        + encryption();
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
