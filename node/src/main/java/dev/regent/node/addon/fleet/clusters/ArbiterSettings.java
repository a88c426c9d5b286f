package dev.regent.node.addon.fleet.clusters;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import dev.regent.node.settings.FormerNames;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.values.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the part of a cluster's configuration that its arbiter needs. */
final class ArbiterSettings {
  private static final String MEMBER_KEY = "regent.member";
  private static final String LOG_LEVEL = "regent.log-level";
  private static final String CLUSTER = "regent.cluster";

  /** Prefixes of the cluster-wide settings that an arbiter uses. */
  private static final List<String> ARBITER_SETTINGS =
      List.of(
          MEMBER_KEY, // As a prefix, this also matches regent.members.
          "regent.timing.",
          "regent.tls.enabled",
          "regent.management.reading",
          "regent.management.former-operators");

  private ArbiterSettings() {}

  /**
   * Loads the configuration of one cluster for an arbiter process that serves many clusters. The
   * file may be a copy of the one that the other members use: if {@code regent.member} is not set,
   * it defaults to the only arbiter in the member list. System properties are ignored, because they
   * would apply to every cluster.
   *
   * @param home the directory for the certificates and the witness record, unless the file sets
   *     other directories
   * @throws SettingsException if the file cannot be read
   */
  static Config load(Path file, Path home) {
    Path folder = home.toAbsolutePath();
    Config directories =
        ConfigFactory.parseMap(
            Map.of(
                "regent.member", "",
                "regent.tls.folder", folder.resolve("tls").toString(),
                "regent.witness.directory", folder.resolve("witness").toString()),
            "the folder " + folder);
    Config config = SettingsReader.loadOther(file, directories);
    return onlyArbiter(config)
        .map(
            arbiter ->
                SettingsReader.loadOther(
                    file,
                    directories.withValue(MEMBER_KEY, ConfigValueFactory.fromAnyRef(arbiter))))
        .orElse(config)
        // All clusters share the logger of the process.
        .withValue(LOG_LEVEL, ConfigFactory.defaultReference().getValue(LOG_LEVEL));
  }

  /**
   * Extracts the settings that an arbiter on another machine needs.
   *
   * @throws ConfigException if the configuration cannot be resolved
   */
  static Config extract(Config written) {
    Config whole = SettingsReader.withDefaults(written);
    Config part = ConfigFactory.empty().withValue(CLUSTER, whole.getValue(CLUSTER));
    for (Map.Entry<String, ConfigValue> setting : whole.getConfig("regent").entrySet()) {
      String path = "regent." + setting.getKey();
      if (ARBITER_SETTINGS.stream().anyMatch(path::startsWith)
          && !FormerNames.isDefault(setting.getValue())) {
        part = part.withValue(path, setting.getValue());
      }
    }
    return part;
  }

  /** Returns the text of a cluster's file with these settings. */
  static String render(Config settings) {
    return settings
        .root()
        .render(ConfigRenderOptions.defaults().setOriginComments(false).setJson(false));
  }

  /**
   * Returns the name of the only arbiter, or empty if {@code regent.member} is set or the cluster
   * does not have exactly one arbiter.
   */
  private static Optional<String> onlyArbiter(Config config) {
    if (!config.getString(MEMBER_KEY).isBlank()) {
      return Optional.empty();
    }
    List<Member> arbiters =
        SettingsReader.readLeniently(() -> config).settings().members().stream()
            .filter(member -> member.role() == Member.Role.ARBITER)
            .toList();
    return arbiters.size() == 1 ? Optional.of(arbiters.getFirst().name().name()) : Optional.empty();
  }
}
