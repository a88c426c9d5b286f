package dev.regent.playground;

import java.util.HashMap;
import java.util.Map;

/**
 * One way in which an application reaches the primary.
 *
 * @param name {@code direct}, {@code proxy} or {@code pooler}
 * @param port the port on 127.0.0.1, for applications that accept no URL; 0 for {@code direct}
 * @param urls the URLs of the database {@code app}, by the variable that passes them to a script
 */
record Address(String name, int port, Map<String, String> urls) {
  /** The same address with another database in its URLs. */
  Address of(String database) {
    Map<String, String> changed = new HashMap<>(urls);
    changed.replaceAll((variable, url) -> url.replace("/app?", "/" + database + "?"));
    return new Address(name, port, changed);
  }

  String jdbc() {
    return urls.getOrDefault("JDBC_URL", "");
  }
}
