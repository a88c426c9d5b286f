package dev.regent.node.reload;

import com.typesafe.config.Config;
import dev.regent.node.network.settings.SettingsReplica;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.cluster.Overlay;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The two sources of a running member's configuration: its files and the cluster settings. A new
 * cluster setting is applied to the files as they were last loaded, so that it cannot put a
 * half-finished edit into effect.
 */
public final class ConfigurationSources {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationSources.class);

  private final Supplier<Config> files;
  private final UnaryOperator<Config> withDerived;
  private final boolean keepsFiles;
  private final SettingsReplica replica;
  private volatile Optional<Config> loaded = Optional.empty();

  /** Why the current cluster settings are not in effect; empty if they are. */
  private volatile String failure = "";

  /**
   * Creates the sources.
   *
   * @param withDerived adds the settings that the add-ons derive from a configuration
   * @param keepsFiles false to save the memory, and read the files each time. A shared arbiter does
   *     that, because a reload changes almost nothing on an arbiter
   */
  public ConfigurationSources(
      Supplier<Config> files,
      UnaryOperator<Config> withDerived,
      boolean keepsFiles,
      SettingsReplica replica) {
    this.files = files;
    this.withDerived = withDerived;
    this.keepsFiles = keepsFiles;
    this.replica = replica;
  }

  /** Remembers the files with which the node has started. Blocks. */
  void start() {
    try {
      if (keepsFiles) {
        Config files = onDisk();
        loaded = Optional.of(files);
        for (String key : overridden(files).keySet()) {
          LOG.warn(
              "the cluster setting {} overrides this member's own value: see regent config show",
              key);
        }
      }
    } catch (SettingsException e) {
      LOG.warn("the configuration has become invalid since the start: {}", e.getMessage());
    }
  }

  /** Reads the files. Blocks, and throws a {@link SettingsException} if they are invalid. */
  Config onDisk() {
    return files.get();
  }

  /** Returns the files of the start or of the last successful reload. */
  Config loaded() {
    return loaded.orElseGet(this::onDisk);
  }

  Map<String, String> clusterSettings() {
    return replica.current().values();
  }

  /** Returns the complete configuration that results from these files and cluster settings. */
  Config combine(Config files, Map<String, String> clusterSettings) {
    return withDerived.apply(Overlay.with(files, clusterSettings));
  }

  /** Returns the values in these files that cluster settings override, by key. */
  Map<String, String> overridden(Config files) {
    return Overlay.overridden(files, clusterSettings());
  }

  /** Records that these files and the cluster settings are in effect. */
  public void applied(Config files) {
    loaded = Optional.of(files).filter(it -> keepsFiles);
    failure = "";
  }

  void failed(String reason) {
    if (!reason.equals(failure)) {
      LOG.warn(
          "the cluster settings are not applied yet, and will be tried again. Until this is fixed,"
              + " the node may not start again after a stop: {}",
          reason);
    }
    failure = reason;
  }

  String failure() {
    return failure;
  }

  /** The doctor's check. */
  public List<Finding> findings() {
    String reason = failure;
    return reason.isEmpty() ? List.of() : List.of(notApplied(reason));
  }

  static Finding notApplied(String reason) {
    return Finding.warning(
        ProblemCode.CLUSTER_SETTING_NOT_APPLIED,
        "this member cannot apply the cluster settings, and keeps its previous values: " + reason,
        "run regent config show, then change or unset the setting, or install what is missing on"
            + " this member. Until then, do not restart the node, because it may not start again");
  }
}
