package dev.regent.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.Map;

/**
 * Maps names from earlier releases to their current names. The old names still work but are not
 * documented. Renamed command-line options are not listed here: they are hidden options of their
 * commands.
 */
public final class FormerNames {
  /** Renamed configuration keys. */
  public static final Map<String, String> SETTINGS =
      Map.of("regent.replication.never-alone", "regent.replication.strict");

  /** Renamed keys of the status JSON. */
  public static final Map<String, String> STATUS = Map.of("mandate", "clusterState");

  /** Renamed health check paths. */
  public static final Map<String, String> PATHS = Map.of("/startup", "/alive");

  private FormerNames() {}

  /** Replaces former keys by the current ones. If both are set, the current one is used. */
  public static Config replaced(Config config) {
    Config replaced = config;
    for (Map.Entry<String, String> name : SETTINGS.entrySet()) {
      if (config.hasPath(name.getKey())) {
        ConfigValue value = config.getValue(name.getKey());
        replaced = replaced.withoutPath(name.getKey());
        if (isDefault(config.getValue(name.getValue()))) {
          replaced = replaced.withValue(name.getValue(), value);
        }
      }
    }
    return replaced;
  }

  /** Whether the value comes from reference.conf rather than from the operator. */
  public static boolean isDefault(ConfigValue value) {
    return value.origin().description().contains("reference.conf");
  }
}
