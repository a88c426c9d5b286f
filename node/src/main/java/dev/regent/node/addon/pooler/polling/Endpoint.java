package dev.regent.node.addon.pooler.polling;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a member's PostgreSQL and of its health checks.
 *
 * @param host a host name or an IP address, without brackets
 */
public record Endpoint(String host, int postgresPort, int managementPort) {
  private static final Pattern FORMAT =
      Pattern.compile("(?:\\[([^\\]\\s]+)]|([^\\s:/\\[\\]]+))(?::(\\d{1,5})(?::(\\d{1,5}))?)?");

  private static final int POSTGRES_PORT = 5432;
  private static final int MANAGEMENT_PORT = 7626;

  /**
   * Parses {@code HOST}, {@code HOST:PORT} or {@code HOST:PORT:STATUS-PORT}.
   *
   * @throws IllegalArgumentException if the text has none of these forms
   */
  public static Endpoint parse(String written) {
    Matcher parts = FORMAT.matcher(written.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "\"%s\" is not a member address: write HOST, HOST:PORT or HOST:PORT:STATUS-PORT, with an IPv6 address in brackets"
              .formatted(written));
    }
    return new Endpoint(
        parts.group(1) == null ? parts.group(2) : parts.group(1),
        parts.group(3) == null ? POSTGRES_PORT : Integer.parseInt(parts.group(3)),
        parts.group(4) == null ? MANAGEMENT_PORT : Integer.parseInt(parts.group(4)));
  }

  /** Looks up the IP address of a host name. */
  @FunctionalInterface
  interface Resolver {
    InetAddress resolve(String host) throws UnknownHostException;
  }

  /**
   * Returns the URI of a health check. Java's HTTP client rejects host names with an underscore,
   * which containers often have, so such a name is replaced with its IP address.
   */
  URI healthCheck(String request, Resolver resolver) throws UnknownHostException {
    Endpoint reachable =
        host.contains("_")
            ? new Endpoint(resolver.resolve(host).getHostAddress(), postgresPort, managementPort)
            : this;
    return URI.create("http://%s:%d/%s".formatted(reachable.hostInUri(), managementPort, request));
  }

  /** Returns the host, in brackets if it is an IPv6 address. */
  String hostInUri() {
    return host.contains(":") ? "[" + host + "]" : host;
  }

  @Override
  public String toString() {
    return hostInUri() + ":" + postgresPort;
  }
}
