package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.postgres.roles.ScramVerifier;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;

/** Opens a session of the pooler's own, which trusts the same authority as PgBouncer. */
record DirectLogin(EffectiveSettings effective, String role, String password) {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /**
   * A role can give these settings values of any length, which PostgreSQL would send at each login:
   * in a warning, in an error, or as a reported parameter.
   */
  private static final String OVERRIDES =
      "-c client_min_messages=error -c local_preload_libraries= -c search_path=pg_catalog";

  /** Logs in to PostgreSQL. */
  Connection open(String address, String database, String sslMode) throws SQLException {
    return open(address, database, sslMode, overrides());
  }

  /** Logs in to PostgreSQL only if it asks for the password itself, as it does for LDAP. */
  Connection openIfAskedForPassword(String address, String database, String sslMode)
      throws SQLException {
    Properties properties = overrides();
    properties.setProperty("requireAuth", "password");
    return open(address, database, sslMode, properties);
  }

  private static Properties overrides() {
    Properties properties = new Properties();
    properties.setProperty("options", OVERRIDES);
    return properties;
  }

  /** Logs in to PgBouncer, which rejects such options. */
  Connection openPooled(String address, String database) throws SQLException {
    return open(address, database, "prefer", new Properties());
  }

  private Connection open(String address, String database, String sslMode, Properties properties)
      throws SQLException {
    properties.setProperty("user", role);
    properties.setProperty("password", password);
    properties.setProperty("ApplicationName", "regent pooler");
    properties.setProperty("sslmode", sslMode);
    if (!effective.authority().isEmpty()) {
      properties.setProperty("sslrootcert", effective.authority());
    }
    properties.setProperty("sslcert", ""); // Otherwise the driver would search for a certificate.
    properties.setProperty("sslkey", "");
    properties.setProperty("scramMaxIterations", Integer.toString(ScramVerifier.MAX_ITERATIONS));
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("preferQueryMode", "simple");
    properties.setProperty("assumeMinServerVersion", "15");
    properties.setProperty("connectTimeout", Long.toString(TIMEOUT.toSeconds()));
    properties.setProperty("socketTimeout", Long.toString(TIMEOUT.toSeconds()));
    String url =
        "jdbc:postgresql://%s/%s"
            .formatted(address, URLEncoder.encode(database, StandardCharsets.UTF_8));
    return DriverManager.getConnection(url, properties);
  }
}
