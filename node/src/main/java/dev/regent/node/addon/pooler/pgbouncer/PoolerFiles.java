package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.addon.pooler.polling.PgBouncerVersion;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.GeneratedFile;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.runtime.AddressBook;
import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Generates PgBouncer's configuration from the files in the pooler's directory. */
final class PoolerFiles {
  private static final String FLOAT_DIGITS = "extra_float_digits";

  private static final String DEFAULTS =
      """
      auth_type = scram-sha-256
      pool_mode = transaction
      ; Without this, the next client would inherit settings, locks and unnamed prepared statements.
      server_reset_query = DISCARD ALL
      server_reset_query_always = 1
      max_client_conn = 1000
      log_connections = 0
      log_disconnections = 0
      log_stats = 0
      server_connect_timeout = 2
      server_login_retry = 0.1
      """;

  final DatabaseRoles roles;
  final AuthFile users;
  final PoolerEdits edits;
  private final PoolerSettings settings;
  private final PgBouncerVersion version;

  private OperatorSettings operator = OperatorSettings.NONE;
  private ConnectionTimeouts.Keepalive keepalive = ConnectionTimeouts.DEFAULT.sessions();
  private boolean overridesResetQuery;
  private boolean tracksFloatDigits;
  private OperatorSettings lastChecked = OperatorSettings.NONE;
  private Optional<String> lastErrors = Optional.empty();
  private List<String> written = List.of();
  private Optional<Endpoint> lastServer = Optional.empty();
  private volatile EffectiveSettings effective = EffectiveSettings.of("");

  /** The address of {@link #lastServer} in the files. */
  private String lastAddress = "";

  PoolerFiles(PoolerSettings settings, PgBouncerVersion version, Consumer<String> log) {
    this.roles = new DatabaseRoles(settings);
    this.users = new AuthFile(settings, roles);
    this.edits = new PoolerEdits(settings, log);
    this.settings = settings;
    this.version = version;
    this.tracksFloatDigits = version.hangsOnIgnoredParameters();
  }

  /**
   * Continues with the state of a PgBouncer that is already running. Call this once, between {@link
   * #use} and the first {@link #update}.
   *
   * @return whether there is such a PgBouncer
   */
  boolean takeOver() throws IOException {
    EffectiveSettings wanted = EffectiveSettings.of(configuration(operator, overridesResetQuery));
    tracksFloatDigits &= wanted.asRunning(settings).trackedParameters().contains(FLOAT_DIGITS);
    return users.takeOver(followsRoles(), operator);
  }

  /** Whether the pooler has the password with which it reads the primary's roles. */
  boolean followsRoles() throws IOException {
    return readPasswords().byRole().containsKey(HostAuthentication.POOLER);
  }

  /** Starts to read the primary's roles, which a later {@link #update} applies. */
  void refreshRoles(Endpoint primary) throws IOException {
    roles.refresh(primary, effective, readPasswords().byRole(), users.entries());
  }

  /**
   * Writes the files that point PgBouncer at the primary. If the statement filter is enabled,
   * PgBouncer connects through the filter, except for databases in session mode.
   */
  void writeServer(Endpoint server) throws IOException {
    String address = AddressBook.ofProcess().addressOrName(server.host());
    // PgBouncer verifies the certificate by the host that it connects to.
    String direct =
        connectionString(
            effective.sslMode().equals("verify-full")
                ? server
                : new Endpoint(address, server.postgresPort(), server.managementPort()));
    String destination = usesFilter() ? writeFilterSettings(server, address) : direct;
    StringBuilder text =
        new StringBuilder(
            "; The primary is at %s\n[databases]\n* = %s\n"
                .formatted(connectionString(server), destination));
    for (PoolEntry database : operator.databases()) {
      text.append(database.line(operator.hasOnlySessions(database) ? direct : destination));
    }
    edits.replace(settings.server(), text.toString());
    lastServer = Optional.of(server);
    lastAddress = address;
  }

  /**
   * Writes the filter's settings, and returns a connection string for the filter's socket. The path
   * in the string contains a hash of the settings. When the settings change, PgBouncer therefore
   * sees a different host at the next reload, and replaces its server connections.
   */
  private String writeFilterSettings(Endpoint server, String address) throws IOException {
    String text =
        effective
            .asRunning(settings)
            .filterSettings(server, address, version, operator.sessionUsers())
            .render();
    OwnerOnly.makeFolder(settings.filter());
    edits.replace(settings.filterSettings(), text);
    Path alias = settings.filter().resolve(Integer.toHexString(text.hashCode()));
    if (!Files.isSymbolicLink(alias)) {
      Files.createSymbolicLink(alias, Path.of("."));
    }
    return "host=%s port=5432".formatted(Quoted.literal(alias.toString()));
  }

  /**
   * Whether the file from {@link #writeServer} names a different server. An earlier {@code regent
   * pooler} process may have written the file.
   */
  boolean pointsElsewhereThan(Endpoint server) throws IOException {
    return Files.exists(settings.server())
        && !Files.readString(settings.server()).contains(" " + connectionString(server) + "\n");
  }

  private static String connectionString(Endpoint server) {
    return "host=%s port=%d".formatted(server.host(), server.postgresPort());
  }

  /** Whether PgBouncer connects through the statement filter. */
  boolean usesFilter() {
    return effective.settingWithoutFilter().isEmpty();
  }

  /** Returns the operator's setting because of which clients share sessions without the filter. */
  Optional<String> settingWithUnfilteredSharing() {
    return effective.defaultsToSessions() && !operator.hasSharingEntry()
        ? Optional.empty()
        : effective.settingWithoutFilter();
  }

  /** Whether the operator has set a {@code server_reset_query} that Regent replaces. */
  boolean overridesResetQuery() {
    return overridesResetQuery;
  }

  /**
   * Any other reset query would let one client's state reach another client. The operator must
   * therefore turn the reset off explicitly, or use only session pools.
   */
  private static boolean needsResetOverride(OperatorSettings own) {
    EffectiveSettings wanted = EffectiveSettings.of(DEFAULTS + own.main());
    return !wanted.isResetOff()
        && (!wanted.defaultsToSessions() || own.hasSharingEntry())
        && !wanted.get("server_reset_query").matches("(?i)discard\\s+all\\s*;?");
  }

  /** Returns the settings of the last {@link #update}. Any thread may call this. */
  EffectiveSettings effective() {
    return effective;
  }

  OperatorSettings readOperatorSettings() throws IOException {
    return OperatorSettings.read(settings.operatorFiles());
  }

  /** Uses these settings from the next {@link #update} on. */
  void use(OperatorSettings next) {
    operator = next;
    overridesResetQuery = needsResetOverride(next);
  }

  /** Uses these timeouts from the next {@link #update} on, unless the operator has set others. */
  void setTimeouts(ConnectionTimeouts timeouts) {
    keepalive = timeouts.sessions();
  }

  /**
   * Like {@link #use}, but throws if PgBouncer rejects the settings. A running PgBouncer would
   * apply such a file only up to the invalid line, and would stop reloading passwords.
   */
  void useIfValid(OperatorSettings next, PgBouncerProgram program)
      throws IOException, InterruptedException {
    if (next.equals(operator)) {
      return;
    }
    if (!next.equals(lastChecked) || lastErrors.isEmpty()) {
      Path trial = settings.trialConfiguration();
      String databases =
          next.databases().stream()
              .map(it -> it.line("host=localhost"))
              .collect(Collectors.joining());
      Durable.write(
          trial,
          configuration(next, needsResetOverride(next))
              + "listen_addr =\nunix_socket_dir =\npidfile =\nlogfile =\n[databases]\n"
              + databases);
      try {
        lastErrors = program.errorsIn(trial);
        lastChecked = next;
      } finally {
        Files.delete(trial);
      }
    }
    if (lastErrors.isPresent()) {
      throw new IOException("correct your pgbouncer.ini: " + lastErrors.get());
    }
    use(next);
  }

  /**
   * Writes PgBouncer's configuration and password file if their content, the certificates or the
   * primary's address have changed.
   *
   * @return whether PgBouncer must reload, which it never does automatically
   */
  boolean update() throws IOException {
    String configuration = configuration(operator, overridesResetQuery);
    EffectiveSettings next = EffectiveSettings.of(configuration);
    // An edit is replaced at once, because PgBouncer loads it, and a deleted line opens a login.
    boolean isEdited = new GeneratedFile(settings.users()).isEdited();
    if (isEdited) {
      users.keepEditedNames();
    }
    String userList = users.render(readPasswords().byRole(), next, operator);
    List<String> state =
        List.of(
            configuration,
            userList,
            operator.databases().toString(),
            modified("authority.crt"),
            modified("member.crt"),
            modified("member.key"));
    boolean hasMoved =
        lastServer
            .filter(it -> !AddressBook.ofProcess().addressOrName(it.host()).equals(lastAddress))
            .isPresent();
    if (state.equals(written) && !hasMoved && !isEdited) {
      return false;
    }
    edits.replace(settings.users(), userList);
    edits.replace(settings.configuration(), configuration);
    effective = next;
    if (lastServer.isPresent()) {
      writeServer(lastServer.get());
    }
    written = state;
    return true;
  }

  boolean hasNoUsers() throws IOException {
    return readPasswords().byRole().isEmpty();
  }

  private String modified(String tlsFile) {
    try {
      return Files.getLastModifiedTime(tls(tlsFile)).toString();
    } catch (IOException e) {
      return "missing";
    }
  }

  /**
   * Generates PgBouncer's configuration. If a setting appears twice, the last value wins. The text
   * ends inside the section {@code [pgbouncer]}, so a caller can append further settings.
   */
  private String configuration(OperatorSettings own, boolean overridesReset) {
    return """
        ; Generated by `regent pooler`. Do not edit: put your own settings in %s.
        %%include %s
        %s[pgbouncer]
        auth_file = %s
        listen_addr = %s
        """
            .formatted(
                settings.operatorFiles().getLast(),
                settings.server(),
                own.otherSections(),
                settings.users(),
                settings.listen())
        + DEFAULTS
        + keepalives()
        + (version.tracksPreparedStatements() ? "max_prepared_statements = 200\n" : "")
        + encryption()
        + (tracksFloatDigits ? "" : "ignore_startup_parameters = " + FLOAT_DIGITS + "\n")
        + own.main()
        + (tracksFloatDigits ? trackedParameters(own) : "")
        + (overridesReset ? "server_reset_query = DISCARD ALL\n" : "")
        + """
        ; Regent finds the admin console by these two, so only its options --run and --port set them.
        unix_socket_dir = %s
        listen_port = %d
        """
            .formatted(settings.run(), settings.port());
  }

  /**
   * Accepts the startup parameter that some drivers send, without {@code
   * ignore_startup_parameters}. PostgreSQL does not report this parameter, so PgBouncer never sets
   * it.
   */
  private static String trackedParameters(OperatorSettings own) {
    String wanted = "track_extra_parameters = IntervalStyle\n" + own.main();
    Set<String> names = new TreeSet<>(EffectiveSettings.of(wanted).trackedParameters());
    names.add(FLOAT_DIGITS);
    return "track_extra_parameters = " + String.join(", ", names) + "\n";
  }

  private String keepalives() {
    return """
      ; These follow from the primary's timing.lease and timing.hold. tcp_user_timeout is not set,
      ; because it would also disconnect a healthy peer that stops reading.
      tcp_keepidle = %d
      tcp_keepintvl = %d
      tcp_keepcnt = %d
      """
        .formatted(keepalive.idle(), keepalive.interval(), keepalive.count());
  }

  private String encryption() {
    String toServers =
        Files.isReadable(tls("authority.crt"))
            ? "server_tls_sslmode = verify-full\nserver_tls_ca_file = %s\n"
                .formatted(tls("authority.crt"))
            : "server_tls_sslmode = require\n";
    if (!Files.isReadable(tls("member.key"))) {
      return toServers;
    }
    return toServers
        + """
        client_tls_sslmode = allow
        client_tls_cert_file = %s
        client_tls_key_file = %s
        """
            .formatted(tls("member.crt"), tls("member.key"));
  }

  private Path tls(String file) {
    return settings.folder().resolve("tls").resolve(file);
  }

  /** Reads the password files. Any thread may call this. */
  PasswordFiles readPasswords() throws IOException {
    return PasswordFiles.read(settings.passwords());
  }
}
