package dev.regent.node.settings.cluster;

import dev.regent.node.settings.Setting;
import dev.regent.node.settings.syntax.ValueLimits;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides which settings may be cluster settings. Operators on other machines and all members,
 * including arbiters, may change them. None of these may thereby run a program on a data member,
 * choose a file there, or log in without a password. Each member also applies these rules to the
 * settings that it receives.
 */
public final class AllowedSettings {
  private static final String USE_FILE = Setting.Scope.USE_FILE;

  private record Rule(Pattern names, String reason) {
    Rule(String names, String reason) {
      this(Pattern.compile(names), reason);
    }
  }

  /** The PostgreSQL parameters that are excluded, besides those that Regent sets itself. */
  private static final List<Rule> POSTGRES_RULES =
      List.of(
          new Rule(
              "synchronous_commit", "is set by Regent: set replication.synchronous-commit instead"),
          new Rule(
              ".*_command|.*_library|.*_path(?<!^search_path)|jit_provider"
                  + "|(?!(shared|session)_preload_).*_libraries",
              "makes PostgreSQL run a program or load code" + USE_FILE),
          new Rule(
              ".*(file|filename|file_mode|_dir|_directory|_directories)|unix_socket_.*",
              "names or exposes a file on each member's machine" + USE_FILE),
          new Rule(
              "listen_addresses|cluster_name|bonjour_name",
              "depends on each member's machine" + USE_FILE),
          new Rule(".*conninfo", "may contain a password, and is set by Regent"));

  /** The extensions whose parameters neither run code nor hold secrets. */
  private static final Pattern HARMLESS_EXTENSION =
      Pattern.compile("(auto_explain|pg_stat_statements|pg_prewarm|pgaudit)\\.\\w+");

  /** Library names without a path, which PostgreSQL looks up among its installed libraries. */
  private static final Pattern INSTALLED_LIBRARIES = Pattern.compile("[\\w, -]*");

  /**
   * A pg_hba.conf line that rejects or asks for a password. Quotes, comments and included files are
   * excluded, because they could make PostgreSQL read another method than this pattern does.
   */
  private static final Pattern PASSWORD_LINE =
      Pattern.compile(
          "host\\w*(\\h+[\\w,.+-]+){2}\\h+[\\w.:/-]+(\\h+[\\da-fA-F]*[.:][\\da-fA-F.:]*)?"
              + "\\h+(scram-sha-256|md5|reject)(\\h+clientcert=[a-z-]+)?\\h*");

  private AllowedSettings() {}

  /** Returns why the key cannot be a cluster setting, whatever its value. */
  public static Optional<String> objection(String key) {
    return SettingKeys.unknown(key)
        .or(
            () ->
                key.startsWith(SettingKeys.POSTGRES)
                    ? ofPostgres(key.substring(SettingKeys.POSTGRES.length()))
                    : Setting.of(key).scope().objection().map(reason -> key + " " + reason));
  }

  /**
   * Returns why the key cannot have this value as a cluster setting. Whether the value is valid is
   * checked elsewhere.
   */
  public static Optional<String> objection(String key, String value) {
    if (!key.matches("[a-z0-9_.-]{1,120}")) {
      return Optional.of("the name of a setting has only letters, digits, '.', '_' and '-'");
    }
    return objection(key).or(() -> ofValue(key, value));
  }

  private static Optional<String> ofPostgres(String name) {
    if (!name.contains(".")) {
      return POSTGRES_RULES.stream()
          .filter(rule -> rule.names().matcher(name).matches())
          .findFirst()
          .map(rule -> name + " " + rule.reason());
    }
    if (HARMLESS_EXTENSION.matcher(name).matches()) {
      return Optional.empty();
    }
    String suggestion = SettingKeys.suggestion(name);
    return Optional.of(
        suggestion.isEmpty()
            ? name + " is a custom parameter, which may run code or contain a secret" + USE_FILE
            : name + " is not a setting" + suggestion);
  }

  private static Optional<String> ofValue(String key, String value) {
    if (value.length() > ValueLimits.MAX_LENGTH) {
      return Optional.of(ValueLimits.TOO_LONG);
    }
    if (value.chars().anyMatch(Character::isISOControl)) {
      return Optional.of(
          "the value must be one line without tabs or other control characters. In single quotes,"
              + " write a backslash twice");
    }
    if (key.endsWith("_preload_libraries") && !INSTALLED_LIBRARIES.matcher(value).matches()) {
      return Optional.of(
          "only the names of installed libraries are allowed, without paths or quotes: set any"
              + " other value in application.conf");
    }
    if (!SettingKeys.isList(key)) {
      return Optional.empty();
    }
    Optional<List<String>> list = SettingKeys.list(value);
    if (list.isEmpty()) {
      return Optional.of(
          (ValueLimits.isTooDeep(value) ? ValueLimits.TOO_DEEP + ": " : "")
              + "a list of strings in JSON is expected, such as [\"a\", \"b\"]");
    }
    return key.equals("postgres.hba")
            && !list.get().stream().allMatch(line -> PASSWORD_LINE.matcher(line).matches())
        ? Optional.of(
            "each line must have the form host DATABASE USER ADDRESS METHOD, with the method"
                + " scram-sha-256, md5 or reject and without quotes, @ or comments. Other lines"
                + " may admit a client without a password or contain a secret: set them in"
                + " application.conf")
        : Optional.empty();
  }
}
