package dev.regent.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import dev.regent.node.disk.DataLocation;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Every setting below {@code regent} as a string, by key. Regent uses this form to compare two
 * versions of the file, or the files of two members.
 *
 * @param environment the keys that are set by an environment variable or a system property, each
 *     with the name of its source
 */
public record WrittenSettings(Map<String, String> values, Map<String, String> environment) {
  /** The prefix of the keys that configure delayed standbys. */
  public static final String DELAY = "replication.delay.";

  /** The prefix of the keys that configure cascading replication and archive recovery. */
  public static final String UPSTREAM = "replication.upstream.";

  /** The prefix with which the configuration library describes a value from the environment. */
  private static final String VARIABLE = "env var ";

  private static final String OPTION = "system properties";

  /** The prefix of PostgreSQL's own settings, whose names are not case-sensitive. */
  private static final String SERVER = "postgres.settings.";

  /** This key is not reported as overridden, because it is meant to come from the environment. */
  private static final String MEMBER = "member";

  /** The keys whose values are case-insensitive keywords. */
  private static final List<String> KEYWORDS =
      List.of(
          "replication.synchronous-commit",
          "replication.strict",
          "fence.kind",
          "management.reading",
          "tls.enabled");

  public WrittenSettings {
    values = Map.copyOf(values);
    environment = Map.copyOf(environment);
  }

  /** Reads the settings of a configuration. */
  public static WrittenSettings of(Config config) {
    SortedMap<String, String> values = new TreeMap<>();
    SortedMap<String, String> environment = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> entry :
        FormerNames.replaced(config).getConfig("regent").entrySet()) {
      String key = keyOf(entry.getKey());
      ConfigValue value = entry.getValue();
      values.put(key, KEYWORDS.contains(key) ? text(value).toLowerCase(Locale.ROOT) : text(value));
      String origin = value.origin().description();
      if (key.equals(MEMBER)) {
        continue;
      }
      if (origin.startsWith(VARIABLE)) {
        environment.put(key, origin.substring(VARIABLE.length()));
      } else if (origin.equals(OPTION)) {
        environment.put(key, "-Dregent." + key);
      }
    }
    return new WrittenSettings(values, environment);
  }

  /** Returns the key for a path below {@code regent}. */
  public static String keyOf(String path) {
    String key = String.join(".", ConfigUtil.splitPath(path));
    return key.startsWith(SERVER) ? key.toLowerCase(Locale.ROOT) : key;
  }

  private static String text(ConfigValue value) {
    return value.valueType() == ConfigValueType.STRING
        ? value.unwrapped().toString()
        : value.render(ConfigRenderOptions.concise());
  }

  /** Returns the value of a setting, or an empty string if it is not set. */
  public String value(String key) {
    return values.getOrDefault(key, "");
  }

  /**
   * The settings that should be the same on all members.
   *
   * @param data whether this is a data member; most of these settings do not concern arbiters
   */
  public SortedMap<String, String> shared(boolean data) {
    SortedMap<String, String> shared = new TreeMap<>(values);
    shared.keySet().removeIf(key -> !Setting.of(key).isCompared(data));
    // Regent 0.4.0 lacks this key and fails over automatically, which is not a difference.
    shared.remove("failover", "automatic");
    shared.remove("repair", "automatic"); // The same holds for this key in Regent 0.5.0.
    shared.remove("replication.drop-slow-after", "60s"); // Regent 0.6.0 lacks this key.
    // The commands that Regent generates, such as restore_command, contain the path of a directory
    // next to the data directory. That path may differ between members, so replace it with a
    // placeholder before the members' settings are compared.
    String besideData =
        Pattern.quote(value("postgres.data-directory"))
            + "(/"
            + DataLocation.SUBDIRECTORY
            + ")?[.]";
    shared.replaceAll(
        (key, text) -> key.endsWith("_command") ? text.replaceAll(besideData, "DATA.") : text);
    return shared;
  }

  /** Returns the keys whose values differ, sorted. */
  public SortedSet<String> differing(WrittenSettings other) {
    SortedSet<String> keys = new TreeSet<>(values.keySet());
    keys.addAll(other.values.keySet());
    keys.removeIf(key -> Objects.equals(values.get(key), other.values.get(key)));
    return keys;
  }
}
