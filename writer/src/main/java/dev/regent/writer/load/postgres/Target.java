package dev.regent.writer.load.postgres;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import org.postgresql.Driver;

/**
 * The cluster's addresses and how to log in.
 *
 * @param passwordFile the file with the password, which is read again for every session
 * @param options further pgjdbc connection properties, such as {@code sslmode}
 */
public record Target(
    List<Address> hosts,
    String database,
    String user,
    Path passwordFile,
    Map<String, String> options) {

  /** Connection properties that this program sets itself: the host, and how long to wait for it. */
  private static final Set<String> OWN =
      Set.of(
          "PGHOST",
          "PGPORT",
          "PGDBNAME",
          "user",
          "targetServerType",
          "loadBalanceHosts",
          "hostRecheckSeconds",
          "connectTimeout",
          "socketTimeout",
          "loginTimeout");

  /**
   * Returns this target with the hosts, database, user and options of a pgjdbc URL. The URL's
   * options for host selection are ignored. Writers do not use pgjdbc's host search, which tries
   * hosts sequentially, has timeouts in whole seconds, and caches server roles for ten seconds.
   * Readers use it with options of their own.
   *
   * @throws IllegalArgumentException if the URL is not a pgjdbc URL or contains a password
   */
  public Target withUrl(String url) {
    Properties parsed = url.startsWith("jdbc:postgresql:") ? Driver.parseURL(url, null) : null;
    if (parsed == null) {
      throw new IllegalArgumentException(
          "'" + url + "' is not jdbc:postgresql://host:port,…/database");
    }
    if (parsed.containsKey("password")) {
      throw new IllegalArgumentException("a URL must not carry a password; use --password-file");
    }
    String[] hostNames = parsed.getProperty("PGHOST", "localhost").split(",", -1);
    String[] ports = parsed.getProperty("PGPORT", "5432").split(",", -1);
    StringBuilder hosts = new StringBuilder();
    for (int i = 0; i < hostNames.length; i++) {
      hosts.append(i == 0 ? "" : ",").append(hostNames[i]).append(':').append(ports[i]);
    }
    Map<String, String> options = new TreeMap<>();
    for (String name : parsed.stringPropertyNames()) {
      if (!OWN.contains(name)) {
        options.put(name, parsed.getProperty(name));
      }
    }
    return new Target(
        Address.parseAll(hosts.toString()),
        parsed.getProperty("PGDBNAME", database),
        parsed.getProperty("user", user),
        passwordFile,
        options);
  }
}
