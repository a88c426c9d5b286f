package dev.regent.writer.load.postgres;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.postgresql.Driver;

/**
 * Opens pgjdbc sessions. Writers connect to the single host that the {@code PrimaryFinder} chose.
 * Readers use the driver's own search for a standby, as an application would.
 */
public final class JdbcDatabase implements Database {
  /** The time allowed per host: two attempts, each with 1 s to connect and 1 s to respond. */
  private static final Duration READER_DEADLINE = Duration.ofSeconds(4);

  /**
   * The connection options of readers. The driver must not cache the hosts' roles, so that it can
   * use a restarted standby at once. Readers are distributed over the standbys. While the driver
   * searches for a host, the socket timeout is only one second, because a host that accepts
   * connections but does not answer would delay the search. {@code open} then sets the normal
   * timeout.
   */
  private static final Map<String, String> READER =
      Map.of(
          "targetServerType", "preferSecondary",
          "loadBalanceHosts", "true",
          "hostRecheckSeconds", "0",
          "socketTimeout", "1",
          "readOnly", "true",
          "readOnlyMode", "always",
          "ApplicationName", "regent-reader");

  private final Driver driver = new Driver();
  private final Target target;
  private final SocketTimeout socketTimeout;

  /**
   * @param socketTimeout how long a server may be unresponsive; pgjdbc supports whole seconds only
   */
  public JdbcDatabase(Target target, SocketTimeout socketTimeout) {
    this.target = target;
    this.socketTimeout = socketTimeout;
  }

  @Override
  public CompletionStage<Session> connect(Address address, Duration deadline) {
    return connect(address.toString(), Map.of("ApplicationName", "regent-writer"), deadline);
  }

  @Override
  public CompletionStage<Session> connectReader() {
    String hosts = target.hosts().stream().map(Address::toString).collect(Collectors.joining(","));
    return connect(hosts, READER, READER_DEADLINE.multipliedBy(target.hosts().size()));
  }

  private CompletionStage<Session> connect(
      String hosts, Map<String, String> own, Duration deadline) {
    CompletableFuture<Session> attempt =
        Calls.start(() -> new JdbcSession(open(hosts, own), socketTimeout));
    CompletableFuture<Session> timely = Calls.within(deadline, attempt);
    return timely.whenComplete(
        (session, failure) -> {
          if (failure != null) {
            // The connection may still succeed after the deadline, and must be closed then.
            CompletionStage<Void> unused = attempt.thenAccept(Session::close);
          }
        });
  }

  private Connection open(String hosts, Map<String, String> own) throws SQLException {
    Properties properties = new Properties();
    target.options().forEach(properties::setProperty);
    properties.setProperty("user", target.user());
    properties.setProperty("password", password());
    properties.setProperty("connectTimeout", "1");
    properties.setProperty("socketTimeout", Long.toString(socketTimeout.usual().toSeconds()));
    properties.setProperty("tcpKeepAlive", "true");
    own.forEach(properties::setProperty);
    Connection connection = driver.connect(url(hosts), properties);
    if (connection == null) {
      throw new SQLException("pgjdbc does not accept the address " + hosts);
    }
    int millis = (int) Math.min(socketTimeout.usual().toMillis(), Integer.MAX_VALUE);
    connection.setNetworkTimeout(Runnable::run, millis);
    return connection;
  }

  private String url(String hosts) {
    String database = URLEncoder.encode(target.database(), StandardCharsets.UTF_8);
    return "jdbc:postgresql://" + hosts + "/" + database;
  }

  private String password() throws SQLException {
    try {
      // Some editors write a byte order mark at the beginning of a file.
      return Files.readString(target.passwordFile()).replace("\uFEFF", "").strip();
    } catch (IOException e) {
      throw new SQLException("The password file cannot be read: " + e.getMessage(), e);
    }
  }
}
