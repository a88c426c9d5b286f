package dev.regent.node.settings.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import dev.regent.node.settings.FormerNames;
import dev.regent.node.settings.SecretSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.WrittenSettings;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * Applies the cluster settings to a member's configuration. A cluster setting takes precedence over
 * the file and the environment, so that it has the same effect on every member.
 */
public final class Overlay {
  /** Appears in messages where the file and the line of another value would. */
  public static final String ORIGIN = "regent config set";

  private Overlay() {}

  /**
   * Applies the cluster settings that this member has stored. A user who may not read them gets the
   * configuration without them, which is enough for the commands that such a user may run.
   *
   * @throws SettingsException if the stored settings are damaged
   */
  public static Config withStored(Config files) {
    ClusterSettingsFile file;
    try {
      file = ClusterSettingsFile.in(Path.of(files.getString("regent.witness.directory")));
    } catch (ConfigException | InvalidPathException e) {
      return files; // SettingsReader reports the invalid directory.
    }
    try {
      return Files.isReadable(file.path()) ? with(files, file.read().values()) : files;
    } catch (SettingsException e) {
      throw new SettingsException(String.valueOf(e.getMessage()), files);
    }
  }

  /**
   * Applies these values. A value that {@link AllowedSettings} excludes has no effect; a later
   * version of Regent may have stored it.
   */
  public static Config with(Config files, Map<String, String> values) {
    Map<String, String> allowed = allowed(values);
    if (allowed.isEmpty()) {
      return files;
    }
    Config config = files;
    // The file may spell the name of a PostgreSQL parameter with capitals or as nested blocks.
    for (Map.Entry<String, ConfigValue> entry : files.getConfig("regent").entrySet()) {
      if (allowed.containsKey(WrittenSettings.keyOf(entry.getKey()))) {
        config = config.withoutPath("regent." + entry.getKey());
      }
    }
    for (Map.Entry<String, String> entry : allowed.entrySet()) {
      Object value =
          SettingKeys.isList(entry.getKey())
              ? SettingKeys.list(entry.getValue()).orElseThrow()
              : entry.getValue();
      config =
          config.withValue(
              SettingKeys.path(entry.getKey()), ConfigValueFactory.fromAnyRef(value, ORIGIN));
    }
    return config;
  }

  private static Map<String, String> allowed(Map<String, String> values) {
    Map<String, String> allowed = new TreeMap<>(values);
    allowed
        .entrySet()
        .removeIf(it -> AllowedSettings.objection(it.getKey(), it.getValue()).isPresent());
    return allowed;
  }

  /**
   * Returns the operator's values that these cluster settings replace by a different value. Each is
   * described with its location, as in {@code 4MB (application.conf:12)}.
   */
  public static Map<String, String> overridden(Config files, Map<String, String> values) {
    Map<String, String> overridden = new TreeMap<>();
    if (values.isEmpty()) {
      return overridden;
    }
    WrittenSettings written = WrittenSettings.of(files);
    Map<String, ConfigValue> located = byKey(files);
    for (String key : written.differing(WrittenSettings.of(with(files, values)))) {
      ConfigValue value = located.get(key);
      if (value != null && !FormerNames.isDefault(value)) {
        String shown = SecretSettings.shown(key, written.value(key));
        overridden.put(key, "%s (%s)".formatted(shown, location(value)));
      }
    }
    return overridden;
  }

  /** Returns every value below {@code regent} with its origin, by key. */
  public static Map<String, ConfigValue> byKey(Config config) {
    Map<String, ConfigValue> values = new TreeMap<>();
    FormerNames.replaced(config)
        .getConfig("regent")
        .entrySet()
        .forEach(entry -> values.put(WrittenSettings.keyOf(entry.getKey()), entry.getValue()));
    return values;
  }

  /** Returns the file and the line of a value, or the description of its other origin. */
  public static String location(ConfigValue value) {
    return value
        .origin()
        .description()
        // A value with a substitution has several origins, of which the first is its own line.
        .replaceFirst("^merge of ([^,]*),.*", "$1")
        .replaceAll(": (?=\\d)", ":");
  }
}
