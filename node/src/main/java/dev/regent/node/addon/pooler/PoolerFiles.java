package dev.regent.node.addon.pooler;

import dev.regent.node.disk.Durable;
import dev.regent.protocol.text.PasswordText;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Generates PgBouncer's configuration from the files in the pooler's directory. */
final class PoolerFiles {
  /** The password files of Regent's own roles may be in the same directory. They are skipped. */
  private static final Set<String> INTERNAL_ROLES = Set.of("superuser", "replicator", "rewind");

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
      ; These detect a dead server within seconds. tcp_user_timeout is not set, because it would
      ; also disconnect a healthy peer that stops reading.
      server_connect_timeout = 2
      server_login_retry = 0.1
      tcp_keepidle = 1
      tcp_keepintvl = 1
      tcp_keepcnt = 3
      """;

  private final PoolerSettings settings;
  private final PgBouncerVersion version;
  private OperatorSettings operator = OperatorSettings.NONE;
  private OperatorSettings lastChecked = OperatorSettings.NONE;
  private Optional<String> lastErrors = Optional.empty();
  private List<String> written = List.of();

  PoolerFiles(PoolerSettings settings, PgBouncerVersion version) {
    this.settings = settings;
    this.version = version;
  }

  /** Writes the file that points PgBouncer at the primary. */
  void writeServer(Endpoint server) throws IOException {
    Files.writeString(settings.server(), databases(server));
  }

  /**
   * Whether the file from {@link #writeServer} names a different server. An earlier {@code regent
   * pooler} process may have written the file.
   */
  boolean pointsElsewhereThan(Endpoint server) throws IOException {
    return Files.exists(settings.server())
        && !Files.readString(settings.server()).equals(databases(server));
  }

  private static String databases(Endpoint server) {
    return "[databases]\n* = host=%s port=%d\n".formatted(server.host(), server.postgresPort());
  }

  OperatorSettings readOperatorSettings() throws IOException {
    return OperatorSettings.read(settings.operatorFiles());
  }

  /** Uses these settings from the next {@link #update} on. */
  void use(OperatorSettings next) {
    operator = next;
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
      Durable.write(
          trial, configuration(next) + "listen_addr =\nunix_socket_dir =\npidfile =\nlogfile =\n");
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
   * Writes the configuration and the passwords if they or the certificates have changed.
   *
   * @return whether PgBouncer must reload, which it never does automatically
   */
  boolean update() throws IOException {
    String configuration = configuration(operator);
    String users = users();
    List<String> state =
        List.of(
            configuration,
            users,
            modified("authority.crt"),
            modified("member.crt"),
            modified("member.key"));
    if (state.equals(written)) {
      return false;
    }
    Durable.write(settings.users(), users);
    Durable.write(settings.configuration(), configuration);
    written = state;
    return true;
  }

  boolean hasNoUsers() throws IOException {
    return users().isEmpty();
  }

  Path passwords() {
    return settings.folder().resolve("passwords");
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
  private String configuration(OperatorSettings own) {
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
        + (version.tracksPreparedStatements() ? "max_prepared_statements = 200\n" : "")
        + encryption()
        + own.main()
        + """
        ; Regent finds the admin console by these two, so only its options --run and --port set them.
        unix_socket_dir = %s
        listen_port = %d
        """
            .formatted(settings.run(), settings.port());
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
    if (!Files.isDirectory(passwords())) {
      return "";
    }
    StringBuilder users = new StringBuilder();
    for (Path file : sorted(passwords())) {
      String role = String.valueOf(file.getFileName());
      if (!INTERNAL_ROLES.contains(role) && !role.startsWith(".")) {
        users.append(quoted(role)).append(' ').append(quoted(password(file))).append('\n');
      }
    }
    return users.toString();
  }

  private static String password(Path file) throws IOException {
    try {
      return PasswordText.of(Files.readString(file));
    } catch (CharacterCodingException e) {
      throw new IOException(file + " is not UTF-8: save it as UTF-8", e);
    }
  }

  private static List<Path> sorted(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private static String quoted(String text) {
    return '"' + text.replace("\"", "\"\"") + '"';
  }
}
