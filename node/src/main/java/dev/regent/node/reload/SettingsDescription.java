package dev.regent.node.reload;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import dev.regent.node.instance.api.PendingSetting;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.settings.AddOnSettings;
import dev.regent.node.settings.FormerNames;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.OverriddenSettings;
import dev.regent.node.settings.SecretSettings;
import dev.regent.node.settings.Setting;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.node.settings.cluster.Overlay;
import dev.regent.node.settings.cluster.SettingKeys;
import dev.regent.protocol.messages.SettingValue;
import dev.regent.protocol.values.Member.Role;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Describes this member's settings for {@code regent config show}, and changes nothing. */
public final class SettingsDescription {
  /** These keys identify the members, which {@code regent status} shows. */
  private static final Set<String> OMITTED = Set.of("member", "members");

  /**
   * What the member does at present.
   *
   * @param pending the parameters that the running PostgreSQL does not use yet
   * @param waiting the condition on which each of these keys takes effect
   * @param rejection why PostgreSQL has started with its previous parameters, if it has
   */
  public record Running(
      WrittenSettings inForce,
      List<PendingSetting> pending,
      Map<String, String> waiting,
      Optional<String> rejection) {}

  private record State(String name, String reason) {}

  private final NodeSettings settings;
  private final Running running;
  private final String failure;
  private final WrittenSettings loaded;
  private final WrittenSettings written;
  private final Map<String, ConfigValue> origins;
  private final Map<String, String> overridden;

  /** Reads the files. Blocks. */
  public SettingsDescription(NodeSettings settings, ConfigurationSources sources, Running running) {
    this.settings = settings;
    this.running = running;
    this.failure = sources.failure();
    Config loadedFiles = sources.loaded();
    Config files = orElse(sources::onDisk, () -> loadedFiles); // The doctor reports invalid files.
    Config config = combine(sources, files);
    this.loaded = WrittenSettings.of(combine(sources, loadedFiles));
    this.written = WrittenSettings.of(config);
    this.origins = Overlay.byKey(config);
    this.overridden = sources.overridden(files);
  }

  /** Invalid settings must be shown too, although nothing can be derived from them. */
  private static Config combine(ConfigurationSources sources, Config files) {
    Map<String, String> values = sources.clusterSettings();
    return orElse(() -> sources.combine(files, values), () -> Overlay.with(files, values));
  }

  private static Config orElse(Supplier<Config> first, Supplier<Config> second) {
    try {
      return first.get();
    } catch (SettingsException e) {
      return second.get();
    }
  }

  /** Describes one key, or all keys if the key is empty. */
  public List<SettingValue> of(String key) {
    Set<String> keys = new TreeSet<>();
    if (key.isEmpty()) {
      keys.addAll(written.values().keySet());
      keys.addAll(running.inForce().values().keySet());
      running.pending().forEach(each -> keys.add(SettingKeys.POSTGRES + name(each)));
      keys.removeAll(OMITTED);
      keys.removeIf(each -> !SecretSettings.shownKey(each).equals(each));
    } else {
      keys.add(key);
    }
    return keys.stream()
        .filter(each -> settings.me().role() == Role.DATA || !SettingKeys.isOfDataMembers(each))
        .map(this::describe)
        .toList();
  }

  private static String name(PendingSetting pending) {
    return pending.name().toLowerCase(Locale.ROOT);
  }

  private SettingValue describe(String key) {
    ConfigValue value = origins.get(key);
    String location = value == null || FormerNames.isDefault(value) ? "" : Overlay.location(value);
    String source = "file";
    if (location.isEmpty()) {
      source = SettingValue.DEFAULT;
    } else if (location.equals(Overlay.ORIGIN)) {
      source = SettingValue.CLUSTER;
    } else if (location.startsWith(AddOnSettings.DERIVED_FROM)) {
      source = SettingValue.DERIVED;
    } else if (written.environment().containsKey(key)) {
      source = "environment";
      location = written.environment().get(key);
    }
    State state = state(key, source);
    return new SettingValue(
        settings.me().name().name(),
        key,
        source.equals(SettingValue.DERIVED) ? written.value(key) : shown(key, written),
        source,
        location,
        overridden.getOrDefault(key, ""),
        state.name(),
        state.reason());
  }

  private State state(String key, String source) {
    String value = written.values().get(key);
    if (!Objects.equals(value, running.inForce().values().get(key))) {
      String now = shown(key, running.inForce());
      if (!Objects.equals(value, loaded.values().get(key))) {
        return new State("needs-reload", now);
      }
      if (!Setting.of(key).isReloadable()) {
        return new State("needs-node-restart", now);
      }
      return failure.isEmpty()
          ? new State("needs-reload", now)
          : new State(SettingValue.NOT_APPLIED, failure);
    }
    for (PendingSetting pending : running.pending()) {
      if (key.equals(SettingKeys.POSTGRES + name(pending))) {
        return pending.restart()
            ? new State("needs-postgres-restart", SecretSettings.shown(key, pending.value()))
            : new State("waits", "it can be lowered below " + pending.value());
      }
    }
    if (running.waiting().containsKey(key)) {
      return new State("waits", running.waiting().get(key));
    }
    if (running.rejection().isPresent()
        && key.matches("postgres\\.(settings\\..*|clients|hba|ident)")
        && !source.equals(SettingValue.DEFAULT)) {
      return new State(SettingValue.NOT_APPLIED, running.rejection().get());
    }
    return OverriddenSettings.by(key, written.value(key), settings.tls())
        .filter(by -> value != null)
        .map(by -> new State("overridden", by))
        .orElse(new State(SettingValue.IN_FORCE, ""));
  }

  private static String shown(String key, WrittenSettings from) {
    String value = from.value(key);
    // A misspelled key may be that of a secret.
    return SettingKeys.unknown(key).isPresent() && !OMITTED.contains(key) && !value.isEmpty()
        ? KnownSecrets.HIDDEN
        : SecretSettings.shown(key, value);
  }
}
