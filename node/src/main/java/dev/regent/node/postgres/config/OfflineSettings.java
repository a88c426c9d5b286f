package dev.regent.node.postgres.config;

import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.settings.SecretSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads settings from a directory's configuration files with {@code postgres -C}, without starting
 * a server. The values are cached, so the files must not change meanwhile.
 */
public final class OfflineSettings implements SettingSource {
  /** The settings that name libraries which each new session loads. */
  public static final List<String> SESSION_LIBRARIES =
      List.of("session_preload_libraries", "local_preload_libraries");

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Matches log messages, which are mixed with the output. */
  private static final Pattern LOG_LINE =
      Pattern.compile("(LOG|WARNING|NOTICE|HINT|DETAIL|CONTEXT):  ");

  /**
   * The data directory to use when no configuration file may be read. It must not contain a {@code
   * postgresql.auto.conf}, because PostgreSQL always reads that file if it exists.
   */
  private static final Path NOWHERE = Path.of("/");

  private static final List<String> WITHOUT_FILE = List.of("config_file=/dev/null");

  private final Commands commands;
  private final Path directory;
  private final Map<List<String>, String> asked = new HashMap<>();

  public OfflineSettings(Commands commands, Path directory) {
    this.commands = commands;
    this.directory = directory;
  }

  /**
   * The value of a setting, in its own unit.
   *
   * @throws PostgresException if the files cannot be read; the message says why
   */
  @Override
  public String value(String name) throws IOException, InterruptedException {
    return ask(name, List.of());
  }

  /**
   * How many megabytes of shared memory a server would use. PostgreSQL loads all preloaded
   * libraries to compute that.
   */
  public long sharedMemory() throws IOException, InterruptedException {
    String answer =
        ask(
            "shared_memory_size",
            List.of(
                // SSL is turned off, because the paths of the certificate files may be relative to
                // the real data directory.
                "ssl=off",
                "shared_preload_libraries="
                    + Stream.of(
                            value("shared_preload_libraries"), value("session_preload_libraries"))
                        .filter(libraries -> !libraries.isBlank())
                        .collect(Collectors.joining(","))));
    return Long.parseLong(
        // Libraries may have written messages before the value.
        answer.substring(answer.lastIndexOf('\n') + 1));
  }

  /** The built-in default of a setting. */
  String builtIn(String name) throws IOException, InterruptedException {
    return ask(NOWHERE, name, WITHOUT_FILE);
  }

  /**
   * Converts a value to PostgreSQL's own notation. A value that may hold a secret is returned
   * unchecked, because all users of the machine can read a program's arguments.
   */
  String written(String name, String value) throws IOException, InterruptedException {
    return SecretSettings.mayHoldSecret("postgres.settings." + name, value)
        ? value
        : ask(NOWHERE, name, List.of(WITHOUT_FILE.getFirst(), name + "=" + value));
  }

  /**
   * Checks that PostgreSQL knows the setting and accepts the value.
   *
   * @throws PostgresException with PostgreSQL's error message
   */
  public void require(String name, String value) throws IOException, InterruptedException {
    written(name, value);
  }

  /** Whether the configuration files change this setting from its built-in default. */
  @Override
  public boolean isSet(String name) throws IOException, InterruptedException {
    return isMentioned(name) && !value(name).equals(builtIn(name));
  }

  /**
   * Whether {@code postgresql.conf} mentions the setting or includes other files. For most settings
   * this check saves a run of {@code postgres -C}.
   */
  private boolean isMentioned(String name) throws IOException {
    String text = FormerConfiguration.read(directory.resolve(FormerConfiguration.MAIN));
    return Pattern.compile("(?im)^\\h*(include|%s\\b)".formatted(name)).matcher(text).find();
  }

  private String ask(String name, List<String> options) throws IOException, InterruptedException {
    return ask(directory, name, options);
  }

  private String ask(Path place, String name, List<String> options)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("postgres", "-D", place.toString()));
    options.forEach(option -> command.addAll(List.of("-c", option)));
    command.addAll(List.of("-C", name));
    String known = asked.get(command);
    if (known == null) {
      known =
          commands
              .run(TIMEOUT, command)
              .lines()
              .filter(line -> !LOG_LINE.matcher(line).find())
              .collect(Collectors.joining("\n"));
      asked.put(command, known);
    }
    return known;
  }

  /**
   * Returns the settings that name TLS files by a relative path, with absolute paths in their
   * place.
   *
   * @param data the directory to which the paths are relative
   */
  public Map<String, String> tlsFilesIn(Path data) throws IOException, InterruptedException {
    Map<String, String> files = new HashMap<>();
    for (String name :
        List.of("cert_file", "key_file", "ca_file", "crl_file", "crl_dir", "dh_params_file")) {
      // The first two have a relative path as their default.
      boolean isDefault =
          Set.of("cert_file", "key_file").contains(name) && !isMentioned("ssl_" + name);
      String path = isDefault || mayDiffer("ssl_" + name, "'/") ? value("ssl_" + name) : "";
      if (!path.isEmpty()) {
        files.put("ssl_" + name, data.resolve(path).toString());
      }
    }
    return files;
  }

  /** Whether the logging collector is on. */
  public boolean collectsLog() throws IOException, InterruptedException {
    return mayDiffer("logging_collector", "'off'") && value("logging_collector").equals("on");
  }

  /** Whether the files may give the setting a value that does not begin with this text. */
  private boolean mayDiffer(String name, String start) throws IOException {
    return isMentioned(name + "\\b(?! = %s)".formatted(start));
  }

  /** Returns the libraries that each new session loads, by setting; empty if there are none. */
  public Map<String, String> sessionLibraries() throws IOException, InterruptedException {
    Map<String, String> libraries = new HashMap<>();
    for (String name : SESSION_LIBRARIES) {
      if (isMentioned(name) && !value(name).isBlank()) {
        libraries.put(name, value(name));
      }
    }
    return libraries;
  }
}
