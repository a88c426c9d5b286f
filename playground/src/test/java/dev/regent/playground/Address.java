package dev.regent.playground;

/**
 * One way in which an application reaches the primary.
 *
 * @param name {@code direct}, {@code proxy} or {@code pooler}
 * @param port the port on 127.0.0.1, for applications that accept no URL; 0 for {@code direct}
 * @param libpq the libpq URL of the database {@code app}
 * @param jdbc the JDBC URL of the database {@code app}
 */
record Address(String name, int port, String libpq, String jdbc) {
  /** The same address with another database in its URLs. */
  Address of(String database) {
    String path = "/" + database + "?";
    return new Address(name, port, libpq.replace("/app?", path), jdbc.replace("/app?", path));
  }
}
