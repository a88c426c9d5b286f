package dev.regent.node.postgres.sql;

import dev.regent.node.certificates.Credentials;
import dev.regent.node.certificates.SpareCredentials;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.Tls;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Opens sessions with the local server and with other members' servers. A local session connects
 * over this node's private Unix socket as a superuser, without a password. Its commits never wait
 * for standbys.
 *
 * <p>Every session reads through {@link BoundedReplies}. None may run a statement that can execute
 * a client's code, such as {@code ANALYZE} or a query on a user's table.
 */
public final class Sessions {
  public static final String APPLICATION_NAME = "regent";

  /** The {@code application_name} of sessions that work in one of the users' databases. */
  public static final String MAINTENANCE_NAME = "regent_maintenance";

  /** Overrides the server, database and role settings that could make a login or a query fail. */
  private static final String OVERRIDES =
      "-c synchronous_commit=local -c role=none"
          + " -c default_transaction_read_only=off -c default_transaction_deferrable=off"
          + " -c default_transaction_isolation=read\\ committed -c statement_timeout=0"
          + " -c lock_timeout=0 -c idle_session_timeout=0"
          + " -c idle_in_transaction_session_timeout=0";

  private static final String SEARCH_PATH = " -c search_path=pg_catalog";
  private static final String OPTIONS = OVERRIDES + SEARCH_PATH;

  /**
   * Resets the per-role and per-database settings that the session options do not already override.
   */
  private static final String RESET_OTHER_SETTINGS =
      "select set_config(name, boot_val, false) from pg_settings"
          + " where source in ('global', 'database', 'user', 'database user')"
          + " and boot_val is not null";

  /**
   * Adds options that only a superuser may set. For example, they keep a missing preload library
   * from failing every login.
   */
  private static final String SUPERUSERS_OPTIONS =
      OVERRIDES
          + " -c session_preload_libraries= -c local_preload_libraries= -c update_process_title=on"
          // Regent's own queries are too frequent to log.
          + " -c log_statement=none -c log_min_duration_statement=-1";

  /** The first version with login triggers and {@code transaction_timeout}. */
  private static final int LOGIN_TRIGGERS_SINCE = 17;

  /** Additional session options for PostgreSQL 17 and later. */
  private static final String NEWER_OPTIONS = " -c transaction_timeout=0 -c event_triggers=off";

  /**
   * The SQLSTATE if no line of pg_hba.conf matches, or the role does not exist or may not log in.
   */
  public static final String REFUSED = "28000";

  /** The SQLSTATE if the role may log in, but is not a superuser. */
  private static final String NOT_SUPERUSER = "42501";

  /**
   * The SQLSTATE if a connection limit is reached. Regent's role can reach such a limit if it is no
   * longer a superuser.
   */
  private static final String TOO_MANY_CONNECTIONS = "53300";

  /** The SQLSTATEs after which the login is retried with the other superuser role. */
  private static final Set<String> ANOTHER_ROLE =
      Set.of(REFUSED, NOT_SUPERUSER, TOO_MANY_CONNECTIONS);

  /** The driver's property for the database's name. */
  private static final String DATABASE = "PGDBNAME";

  private static final String POSTGRES = "postgres";

  /** The SQLSTATEs if the database does not exist or accepts no connections. */
  private static final Set<String> CLOSED = Set.of("3D000", "55000");

  /** The SQLSTATE of a server that is starting or shutting down. */
  private static final String UNAVAILABLE = "57P03";

  private final PostgresSettings settings;
  private final Supplier<PostgresSettings> currentSettings;
  private final Path socket;
  private final Databases databases;
  private final Secrets secrets;

  /** The backend PIDs of this node's own sessions. */
  private final Set<Long> processes = ConcurrentHashMap.newKeySet();

  /** The number of logins to the local server that are in progress. */
  private final AtomicInteger logins = new AtomicInteger();

  private volatile boolean stopping;
  private volatile Deadline pause = Deadline.after(Duration.ZERO);

  /** The role of the last session with the local server. */
  private volatile String supervisor = HostAuthentication.SUPERVISOR;

  /** The database of the last session with the local server. */
  private volatile String database = POSTGRES;

  private volatile LoginProblem trouble = LoginProblem.NONE;
  private volatile Supplier<LoginDelay> delays = () -> LoginDelay.UNKNOWN;

  /** Reads the database names without a session. */
  public interface Databases {
    List<String> read() throws IOException;
  }

  /**
   * Creates the factory without opening a session.
   *
   * @param databases the local databases, which are tried if {@code postgres} is not available
   */
  public Sessions(PostgresSettings settings, Path socket, Databases databases, Secrets secrets) {
    this(() -> settings, socket, databases, secrets);
  }

  /** Creates a factory that follows reloads of the settings. */
  public Sessions(
      Supplier<PostgresSettings> currentSettings,
      Path socket,
      Databases databases,
      Secrets secrets) {
    this.currentSettings = currentSettings;
    this.settings = currentSettings.get();
    this.socket = socket;
    this.databases = databases;
    this.secrets = secrets;
  }

  /**
   * Stops opening sessions with the local server, because it is shutting down and further attempts
   * would delay that.
   */
  public void serverStops() {
    stopping = true;
  }

  /**
   * Refuses to open local sessions for the given time, because the server may be shut down soon.
   */
  public void pauseLogins(Duration moment) {
    pause = Deadline.after(moment);
  }

  /** Ends the pause that {@link #pauseLogins} began, because a request needs a session. */
  public void resumeLogins() {
    pause = Deadline.after(Duration.ZERO);
  }

  /** Allows sessions again, because a new server is starting. */
  public void serverStarts() {
    stopping = false;
    trouble = LoginProblem.NONE;
    resumeLogins();
  }

  /**
   * Opens a session with the local server. The timeout applies to each answer, and is rounded up to
   * whole seconds.
   */
  public Session open(Duration timeout) throws SQLException {
    Properties properties = ofSuperuser(timeout);
    try {
      Session session = withoutOtherSettings(asSupervisor(properties));
      trouble = LoginProblem.NONE;
      return session;
    } catch (SQLException e) {
      if (!isPaused()) {
        trouble = trouble.failed(e, delays);
      }
      throw e;
    }
  }

  private static Session withoutOtherSettings(Session session) throws SQLException {
    try {
      session.ask(RESET_OTHER_SETTINGS, ResultSet::next);
      return session;
    } catch (SQLException e) {
      session.close();
      throw e;
    }
  }

  /** Sets the source that is asked when logins have timed out for a while. */
  public void explainTimeoutsWith(Supplier<LoginDelay> source) {
    delays = source;
  }

  /** Returns why this node cannot log in to the local server, and the remedy; empty if it can. */
  public Optional<Finding> loginProblem() {
    return trouble.caveat();
  }

  /**
   * Whether clients cannot log in either, because a catalog is locked, all connection slots are in
   * use, or no database accepts connections.
   */
  public boolean refusesLogins() {
    return trouble.isOfAllClients();
  }

  private boolean isPaused() {
    return stopping || !pause.hasPassed();
  }

  /**
   * Opens a session with this database of the local server. The session has its own {@code
   * application_name}, so that it is not mistaken for one that has fallen back to this database.
   */
  public Session open(String database, Duration timeout) throws SQLException {
    Properties properties = ofSuperuser(timeout);
    properties.setProperty(DATABASE, database);
    properties.setProperty("ApplicationName", MAINTENANCE_NAME);
    return withoutOtherSettings(local(supervisor, properties));
  }

  /**
   * Returns the environment with which a client program logs in to the local server as a superuser.
   * The server ends the program's statement when the program exits.
   */
  public Map<String, String> clientEnvironment(String applicationName) throws SQLException {
    requireRunning();
    // PostgreSQL rejects this setting on some systems.
    boolean isLinux = System.getProperty("os.name", "").equals("Linux");
    return Map.of(
        "PGHOST",
        socket.resolveSibling("").toString(),
        "PGPORT",
        Integer.toString(settings.port()),
        "PGUSER",
        supervisor,
        "PGAPPNAME",
        applicationName,
        "PGCLIENTENCODING",
        "SQL_ASCII",
        "PGOPTIONS",
        superusersOptions()
            + " -c exit_on_error=off"
            + (isLinux ? " -c client_connection_check_interval=100ms" : ""));
  }

  private void requireRunning() throws SQLException {
    if (isPaused()) {
      throw new SQLException("PostgreSQL is being stopped", UNAVAILABLE);
    }
  }

  /** The database to which {@link #open(Duration)} connects. */
  public String usualDatabase() {
    return database;
  }

  /** Logs in with these values of settings that the node's other sessions override. */
  public void logInWith(Map<String, String> values, Duration timeout) throws SQLException {
    Properties properties = properties(timeout);
    StringBuilder options = new StringBuilder(superusersOptions());
    values.forEach(
        (name, value) ->
            options.append(" -c %s=%s".formatted(name, value.replaceAll("[\\s\\\\]", "\\\\$0"))));
    properties.setProperty("options", options.toString());
    asSupervisor(properties).close();
  }

  /** Opens a session with the local server that accepts replication commands. */
  public Session openReplicating(Duration timeout) throws SQLException {
    Properties properties = ofSuperuser(timeout);
    properties.setProperty("replication", "database");
    properties.setProperty("preferQueryMode", "simple");
    return asSupervisor(properties);
  }

  private Properties ofSuperuser(Duration timeout) {
    Properties properties = properties(timeout);
    properties.setProperty("options", superusersOptions());
    return properties;
  }

  private String superusersOptions() {
    // An invalid setting of a database causes a warning of any length at each login.
    return overrides(settings.dataDirectory()) + SEARCH_PATH + " -c client_min_messages=error";
  }

  /**
   * Returns the options that protect a superuser's session from the settings for applications,
   * except for {@code search_path}. They depend on the data directory's version, because older
   * versions reject unknown settings.
   */
  public static String overrides(Path dataDirectory) {
    // Without a readable PG_VERSION, no server is running.
    return VersionFile.findMajor(dataDirectory).orElse(0) < LOGIN_TRIGGERS_SINCE
        ? SUPERUSERS_OPTIONS
        : SUPERUSERS_OPTIONS + NEWER_OPTIONS;
  }

  /**
   * Makes the next login try the role {@code regent} first again, because that role may have been
   * created or repaired.
   */
  public void preferOwnRole() {
    supervisor = HostAuthentication.SUPERVISOR;
  }

  /**
   * Makes the next login use the database {@code postgres} again, after that database was found to
   * accept connections.
   */
  public void preferUsualDatabase() {
    database = POSTGRES;
  }

  /**
   * Opens a local session with any database that accepts connections, because an administrator may
   * have dropped, renamed or closed some of them.
   */
  private Session asSupervisor(Properties properties) throws SQLException {
    properties.setProperty(DATABASE, database);
    try {
      return withRoleFallback(properties);
    } catch (SQLException e) {
      if (!CLOSED.contains(e.getSQLState()) && !DatabaseDefinition.hasRejected(e)) {
        throw e;
      }
      for (String other : others(e)) {
        try {
          properties.setProperty(DATABASE, other);
          Session session = withRoleFallback(properties);
          database = other;
          return session;
        } catch (SQLException another) {
          e.addSuppressed(another);
        }
      }
      throw e;
    }
  }

  private List<String> others(SQLException cause) {
    try {
      return databases.read().stream().filter(name -> !name.equals(database)).toList();
    } catch (IOException | PostgresException e) {
      cause.addSuppressed(e);
      return List.of();
    }
  }

  /**
   * Opens a local session, and falls back to the other superuser role if the login is rejected.
   * Regent's own role may be locked, or missing because the database is not adopted yet.
   */
  private Session withRoleFallback(Properties properties) throws SQLException {
    String usual = supervisor;
    try {
      return local(usual, properties);
    } catch (SQLException e) {
      if (!ANOTHER_ROLE.contains(String.valueOf(e.getSQLState()))) {
        throw e;
      }
      String other =
          HostAuthentication.SUPERVISORS.stream()
              .filter(role -> !role.equals(usual))
              .findFirst()
              .orElseThrow();
      Session session;
      try {
        session = local(other, properties);
      } catch (SQLException another) {
        e.addSuppressed(another);
        throw e;
      }
      supervisor = other;
      return session;
    }
  }

  private Session local(String user, Properties properties) throws SQLException {
    requireRunning();
    properties.setProperty("user", user);
    // Without a password the driver would search for a password file.
    properties.setProperty("password", "");
    properties.setProperty("sslmode", "disable");
    properties.setProperty("socketFactory", LocalSocketFactory.class.getName());
    properties.setProperty("socketFactoryArg", socket.toString());
    logins.incrementAndGet();
    try {
      // The address appears in the driver's messages only.
      Connection connection = connection("127.0.0.1", settings.port(), properties);
      long process = Session.processOf(connection);
      processes.add(process);
      return new Session(connection, () -> processes.remove(process));
    } finally {
      logins.decrementAndGet();
    }
  }

  /**
   * Whether this process of the local server may be the backend of one of this node's sessions.
   * While a login is in progress, returns true for every process, because the PID of the new
   * backend is not known yet.
   */
  public boolean mayServe(ProcessHandle process) {
    return logins.get() > 0 || processes.contains(process.pid());
  }

  /**
   * The end of another server's WAL. On a standby it is the later of the received and the replayed
   * position. Uses the replication protocol, because no SQL function returns timeline and position
   * together.
   */
  public Position position(Upstream upstream, Duration timeout) throws SQLException, IOException {
    try (Session session = replicator(upstream, timeout)) {
      return identify(session);
    }
  }

  /** The end of this server's WAL, like {@link #position(Upstream, Duration)}. */
  public Position ownPosition(Duration timeout) throws SQLException {
    try (Session session = openReplicating(timeout)) {
      return identify(session);
    }
  }

  /** Returns the end of the WAL of the server behind a replication session. */
  public static Position identify(Session replication) throws SQLException {
    return replication.ask(
        "IDENTIFY_SYSTEM",
        rows -> {
          rows.next();
          return new Position(rows.getInt("timeline"), Lsn.parse(rows.getString("xlogpos")));
        });
  }

  /** A replication session with another member's server. */
  public Session replicator(Upstream upstream, Duration timeout) throws SQLException, IOException {
    return remote(upstream, replicating("true", timeout));
  }

  /**
   * Opens a session for the queries before a clone. It uses a replication connection, because
   * clients may have used up the ordinary connection slots.
   */
  public Session forCloneChecks(Upstream source, String name, Duration timeout)
      throws SQLException, IOException {
    Properties properties = replicating("database", timeout);
    properties.setProperty("ApplicationName", name);
    properties.setProperty(DATABASE, HostAuthentication.MEMBERS_DATABASE);
    try {
      return remote(source, properties);
    } catch (SQLException e) {
      if (!isWithoutMembersDatabase(e)) {
        throw e;
      }
      return rewind(source, name, timeout);
    }
  }

  private Properties replicating(String kind, Duration timeout) throws IOException {
    Properties properties = properties(timeout);
    properties.setProperty("user", "replicator");
    properties.setProperty("password", secrets.password("replicator"));
    properties.setProperty("replication", kind);
    properties.setProperty("preferQueryMode", "simple");
    return properties;
  }

  /**
   * Whether the login failed because the server lacks the database {@code regent_members}, through
   * which members connect to each other. Older releases of Regent did not create that database.
   */
  private static boolean isWithoutMembersDatabase(SQLException refusal) {
    return Set.of(REFUSED, "3D000").contains(String.valueOf(refusal.getSQLState()));
  }

  /**
   * Opens a session that can read the files of another member's data directory. Values are
   * transferred in binary format.
   */
  public Session rewind(Upstream upstream, String name, Duration timeout)
      throws SQLException, IOException {
    Properties properties = properties(timeout);
    properties.setProperty("user", "rewind");
    properties.setProperty("password", secrets.password("rewind"));
    properties.setProperty("ApplicationName", name);
    properties.setProperty("prepareThreshold", "-1");
    properties.setProperty(DATABASE, HostAuthentication.MEMBERS_DATABASE);
    try {
      return remote(upstream, properties);
    } catch (SQLException e) {
      if (!isWithoutMembersDatabase(e)) {
        throw e;
      }
      properties.setProperty(DATABASE, "postgres");
      return remote(upstream, properties);
    }
  }

  private Session remote(Upstream upstream, Properties properties)
      throws SQLException, IOException {
    properties.setProperty("options", OPTIONS + " " + ConnectionTimeouts.OF_MEMBERS_SESSIONS);
    properties.setProperty("socketFactory", RemoteSocketFactory.class.getName());
    Tls tls = settings.tls();
    if (tls.enabled()) {
      // Conninfo.encryption explains the two ways to verify the server.
      boolean usesChannelBinding = currentSettings.get().clients().certificate().isPresent();
      properties.setProperty("sslmode", usesChannelBinding ? "require" : "verify-full");
      properties.setProperty("channelBinding", usesChannelBinding ? "require" : "prefer");
      properties.setProperty("sslfactory", EncryptedSocketFactory.class.getName());
      properties.setProperty(
          "sslrootcert",
          SpareCredentials.folderInUse(tls).resolve(Credentials.AUTHORITY).toString());
      properties.setProperty("sslcert", ""); // Otherwise the driver would search for a certificate.
      properties.setProperty("sslkey", "");
    }
    // The driver compares IPv6 addresses as text, in their long form.
    String host =
        upstream.host().contains(":")
            ? "[" + InetAddress.getByName(upstream.host()).getHostAddress() + "]"
            : upstream.host();
    Connection connection = connection(host, upstream.port(), properties);
    try {
      BoundedSocket.install(connection);
    } catch (SQLException | IOException e) {
      connection.close();
      throw e;
    }
    return new Session(connection, () -> {});
  }

  /**
   * Tries to log in as {@link HostAuthentication#ANY_CLIENT}, and returns the error, if any. The
   * server asks for a password if client access is open, and answers {@link #REFUSED} if it is
   * blocked.
   */
  public Optional<SQLException> tryClientLogin(Duration timeout) {
    try {
      local(HostAuthentication.ANY_CLIENT, properties(timeout)).close();
      return Optional.empty();
    } catch (SQLException e) {
      return Optional.of(e);
    }
  }

  private static Properties properties(Duration timeout) {
    int seconds = (int) Math.max(1, Math.ceilDiv(timeout.toMillis(), 1000L));
    Properties properties = new Properties();
    properties.setProperty(DATABASE, POSTGRES);
    properties.setProperty("ApplicationName", APPLICATION_NAME);
    properties.setProperty("connectTimeout", Integer.toString(seconds));
    properties.setProperty("socketTimeout", Integer.toString(seconds));
    properties.setProperty("tcpKeepAlive", "true");
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("assumeMinServerVersion", "15");
    return properties;
  }

  private static Connection connection(String host, int port, Properties properties)
      throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://%s:%d/".formatted(host, port), properties);
  }
}
