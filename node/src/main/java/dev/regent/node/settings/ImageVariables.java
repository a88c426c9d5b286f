package dev.regent.node.settings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The environment variables of the official PostgreSQL image that describe a new database cluster.
 *
 * @see <a href="https://hub.docker.com/_/postgres">The official image</a>
 */
public final class ImageVariables {
  public static final String SUPERUSER = "postgres";

  private static final String USER = "POSTGRES_USER";
  private static final String PASSWORD = "POSTGRES_PASSWORD";
  private static final String FROM_FILE = "_FILE";

  /**
   * Matches one word of a command line. A word may consist of unquoted characters and quoted parts,
   * with no space between them.
   */
  private static final Pattern WORD = Pattern.compile("(?:[^\\s'\"]|'[^']*'|\"[^\"]*\")++");

  private static final Pattern QUOTED = Pattern.compile("'([^']*)'|\"([^\"]*)\"");

  private final Map<String, String> environment;

  /** Reads the variables from this environment. An empty variable counts as unset. */
  public ImageVariables(Map<String, String> environment) {
    this.environment = new HashMap<>(environment);
    this.environment.values().removeIf(String::isEmpty);
  }

  /** The superuser to create. */
  public String user() throws IOException {
    return value(USER).orElse(SUPERUSER);
  }

  /** The password of {@link #user}. It is required unless that user is {@code postgres}. */
  public Optional<String> password() throws IOException {
    Optional<String> password = value(PASSWORD);
    if (password.isEmpty() && !user().equals(SUPERUSER)) {
      throw new IOException(USER + " is set without a password: also set " + PASSWORD);
    }
    return password;
  }

  /** The database to create. */
  public String database() throws IOException {
    return value("POSTGRES_DB").orElse(user());
  }

  /** The additional arguments for initdb, split into words as a shell would split them. */
  public List<String> initdbArguments() throws IOException {
    String line = value("POSTGRES_INITDB_ARGS").orElse("");
    if (!WORD.matcher(line).replaceAll("").isBlank()) {
      throw new IOException("POSTGRES_INITDB_ARGS has a quote that is not closed: correct it");
    }
    return WORD.matcher(line)
        .results()
        .map(word -> QUOTED.matcher(word.group()).replaceAll("$1$2"))
        .toList();
  }

  /** All variables whose names begin with {@code POSTGRES_}, including the operator's own. */
  public Map<String, String> all() {
    Map<String, String> all = new HashMap<>(environment);
    all.keySet().removeIf(name -> !name.matches("POSTGRES_\\w+"));
    return all;
  }

  /** Describes the variables that are set but have no effect, each with its replacement. */
  public List<String> unsupported() {
    return new TreeMap<>(
            Map.of(
                "POSTGRES_HOST_AUTH_METHOD", "use regent.postgres.hba instead",
                "POSTGRES_INITDB_WALDIR",
                    "stop the member and replace pg_wal with a symbolic link instead"))
        .entrySet().stream()
            .filter(variable -> environment.containsKey(variable.getKey()))
            .map(
                variable ->
                    "%s has no effect: %s".formatted(variable.getKey(), variable.getValue()))
            .toList();
  }

  /** Describes the arguments for initdb whose effect Regent's generated files override. */
  public List<String> overriddenArguments() throws IOException {
    List<String> arguments = initdbArguments();
    List<String> warnings = new ArrayList<>();
    if (arguments.stream().anyMatch(argument -> argument.matches("-c.*|--set(=.*)?"))) {
      warnings.add(
          "POSTGRES_INITDB_ARGS sets parameters with -c or --set. They have no effect if Regent"
              + " sets them too: use regent.postgres.settings instead");
    }
    if (arguments.stream().anyMatch(argument -> argument.matches("-A.*|--auth.*"))) {
      warnings.add(
          "the authentication method in POSTGRES_INITDB_ARGS has no effect, because Regent"
              + " generates pg_hba.conf: use regent.postgres.hba instead");
    }
    return warnings;
  }

  /**
   * Whether {@code postgres} may log in from other machines, as in the official image. It may if
   * the operator has chosen a password for that role.
   */
  boolean admitSuperuser() {
    try {
      return (environment.containsKey(PASSWORD) || environment.containsKey(PASSWORD + FROM_FILE))
          && user().equals(SUPERUSER);
    } catch (IOException e) {
      return false; // The password may belong to another role.
    }
  }

  /** Reads a variable, or the file that its counterpart with the suffix {@code _FILE} names. */
  private Optional<String> value(String name) throws IOException {
    String file = environment.get(name + FROM_FILE);
    if (file == null) {
      return Optional.ofNullable(environment.get(name));
    }
    if (environment.containsKey(name)) {
      throw new IOException("both %1$s and %1$s_FILE are set: remove one of them".formatted(name));
    }
    try {
      return Optional.of(Files.readString(Path.of(file)).replaceFirst("[\r\n]+$", ""))
          .filter(text -> !text.isEmpty());
    } catch (IOException e) {
      throw new IOException(
          "cannot read %s, which %s_FILE names: mount the file, readable for the node's user"
              .formatted(file, name),
          e);
    }
  }
}
