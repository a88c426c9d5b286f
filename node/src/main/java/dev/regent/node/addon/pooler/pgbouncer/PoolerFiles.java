package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.addon.pooler.polling.PgBouncerVersion;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.runtime.AddressBook;
import dev.regent.node.runtime.SecretFile;
import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Generates PgBouncer's configuration from the files in the pooler's directory. */
final class PoolerFiles {
  /** The directory may be a member's, whose own secrets are not passwords of applications. */
  private static final Set<String> MEMBER_SECRETS =
      Set.of("superuser", "replicator", "rewind", "backup-passphrase", "s3-key", "s3-secret");

  private static final String DEFAULTS =
      """
      auth_type = scram-sha-256
      pool_mode = transaction
      ; Without this, the next client would inherit settings, locks and unnamed prepared statements.
      server_reset_query = DISCARD ALL
      server_reset_query_always = 1
      max_client_conn = 1000
      ignore_startup_parameters = extra_float_digits
      log_connections = 0
      log_disconnections = 0
      log_stats = 0
      server_connect_timeout = 2
      server_login_retry = 0.1
      """;

  final DatabaseRoles roles = new DatabaseRoles();
  final PoolerEdits edits;
  private final PoolerSettings settings;
  private final PgBouncerVersion version;

  private OperatorSettings operator = OperatorSettings.NONE;
  private ConnectionTimeouts.Keepalive keepalive = ConnectionTimeouts.DEFAULT.sessions();
  private boolean overridesResetQuery;
  private OperatorSettings lastChecked = OperatorSettings.NONE;
  private Optional<String> lastErrors = Optional.empty();
  private List<String> written = List.of();
  private Optional<Endpoint> lastServer = Optional.empty();
  private volatile EffectiveSettings effective = EffectiveSettings.of("");

  /** The address of {@link #lastServer} in the files. */
  private String lastAddress = "";

  PoolerFiles(PoolerSettings settings, PgBouncerVersion version, Consumer<String> log) {
    this.edits = new PoolerEdits(settings, log);
    this.settings = settings;
    this.version = version;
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
    String users = users();
    List<String> state =
        List.of(
            configuration,
            users,
            operator.databases().toString(),
            modified("authority.crt"),
            modified("member.crt"),
            modified("member.key"));
    boolean hasMoved =
        lastServer
            .filter(it -> !AddressBook.ofProcess().addressOrName(it.host()).equals(lastAddress))
            .isPresent();
    if (state.equals(written) && !hasMoved) {
      return false;
    }
    edits.replace(settings.users(), users);
    edits.replace(settings.configuration(), configuration);
    effective = EffectiveSettings.of(configuration);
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
        + own.main()
        + (overridesReset ? "server_reset_query = DISCARD ALL\n" : "")
        + """
        ; Regent finds the admin console by these two, so only its options --run and --port set them.
        unix_socket_dir = %s
        listen_port = %d
        """
            .formatted(settings.run(), settings.port());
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

  private String users() throws IOException {
    StringBuilder users = new StringBuilder();
    roles
        .merge(readPasswords().byRole())
        .forEach(
            (role, password) ->
                users.append(Quoted.identifier(role) + " " + Quoted.identifier(password) + "\n"));
    return users.toString();
  }

  /**
   * The content of the password files.
   *
   * @param byRole the usable passwords, in the order of the names
   * @param rejected why the other files cannot be used; empty if there are none
   */
  record Passwords(Map<String, String> byRole, String rejected) {}

  /** Reads the password files. Any thread may call this. */
  Passwords readPasswords() throws IOException {
    Map<String, String> all = new LinkedHashMap<>();
    StringJoiner rejected = new StringJoiner("; ");
    for (Path file :
        Files.isDirectory(settings.passwords()) ? sorted(settings.passwords()) : List.<Path>of()) {
      String role = String.valueOf(file.getFileName());
      if (!MEMBER_SECRETS.contains(role) && !role.startsWith(".")) {
        String password = SecretFile.text(file); // With auth_type = trust, it may be empty.
        if (password.lines().count() > 1) {
          rejected.add(
              "the role %s cannot log in, because %s"
                  .formatted(role, SecretFile.notOneLine(file).getMessage()));
        } else {
          all.put(role, password);
        }
      }
    }
    return new Passwords(all, rejected.toString());
  }

  private static List<Path> sorted(Path folder) throws IOException {
    return Folders.list(folder).stream().filter(Files::isRegularFile).sorted().toList();
  }
}
