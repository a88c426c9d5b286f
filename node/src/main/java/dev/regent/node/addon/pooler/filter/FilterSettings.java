package dev.regent.node.addon.pooler.filter;

import java.io.IOException;
import java.io.Reader;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where the filter connects, and what it lets through. {@code regent pooler} writes these settings
 * to a file, which the filter reads for each new connection. Do not rename the file's keys: after a
 * package upgrade, a filter of the earlier release may still be running and reading the file.
 *
 * @param address the last known address of the host, so that connecting needs no name server
 * @param sslMode PgBouncer's {@code server_tls_sslmode}
 * @param authority PgBouncer's {@code server_tls_ca_file}; empty for the system's authorities
 * @param allowed the parameters that clients may set, in lower case
 * @param sessionUsers the users in session mode, whose statements are not filtered
 */
public record FilterSettings(
    String host,
    String address,
    int port,
    String sslMode,
    String authority,
    Keepalive keepalive,
    Set<String> allowed,
    Set<String> sessionUsers) {
  /** The name of the settings file in the filter's directory. */
  public static final String FILE = "settings";

  /**
   * The name of the filter's socket. PgBouncer is configured with port 5432, from which it derives
   * this name.
   */
  public static final String SOCKET = ".s.PGSQL.5432";

  /**
   * PgBouncer's TCP keepalive settings. The times are in seconds, and zero means the system's
   * default.
   */
  public record Keepalive(int idle, int interval, int count) {}

  public FilterSettings {
    allowed = Set.copyOf(allowed);
    sessionUsers = Set.copyOf(sessionUsers);
  }

  static FilterSettings read(Path folder) throws IOException {
    Properties file = new Properties();
    try (Reader reader = Files.newBufferedReader(folder.resolve(FILE))) {
      file.load(reader);
    }
    return new FilterSettings(
        file.getProperty("host", ""),
        file.getProperty("address", file.getProperty("host", "")),
        number(file, "port"),
        file.getProperty("sslmode", ""),
        file.getProperty("authority", ""),
        new Keepalive(number(file, "keepidle"), number(file, "keepintvl"), number(file, "keepcnt")),
        Set.of(file.getProperty("allowed", "").split(",", -1)),
        Stream.of(file.getProperty("sessionusers", "").split(",", -1))
            .filter(name -> !name.isEmpty())
            .map(name -> URLDecoder.decode(name, StandardCharsets.UTF_8))
            .collect(Collectors.toSet()));
  }

  private static int number(Properties file, String key) {
    return Integer.parseInt(file.getProperty(key, "0"));
  }

  /** Returns the content of the settings file. */
  public String render() {
    return """
        host=%s
        address=%s
        port=%d
        sslmode=%s
        authority=%s
        keepidle=%d
        keepintvl=%d
        keepcnt=%d
        allowed=%s
        sessionusers=%s
        """
        .formatted(
            host,
            address,
            port,
            sslMode,
            authority.replace("\\", "\\\\"),
            keepalive.idle(),
            keepalive.interval(),
            keepalive.count(),
            String.join(",", allowed.stream().sorted().toList()),
            sessionUsers.stream()
                .sorted()
                .map(name -> URLEncoder.encode(name, StandardCharsets.UTF_8))
                .collect(Collectors.joining(",")));
  }
}
