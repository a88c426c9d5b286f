package dev.regent.node.reload;

import com.typesafe.config.Config;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.OverriddenSettings;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.cluster.AllowedSettings;
import dev.regent.protocol.messages.Answer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Tests whether this member could use a new cluster setting, now and after a restart. It changes
 * nothing.
 *
 * @param postgres has PostgreSQL test the settings, as {@code Settings.validate} does; empty on an
 *     arbiter
 */
record SettingCheck(
    ConfigurationSources sources,
    Optional<Function<PostgresSettings, CompletionStage<Boolean>>> postgres) {

  /**
   * Tests a new value, or the removal of the key if the value is empty. Blocks.
   *
   * @return {@code Accepted} if PostgreSQL took part in the test, {@code Noted} if only Regent's
   *     own rules were tested, or {@code Declined}
   */
  Answer answer(String key, Optional<String> value) {
    Map<String, String> before = sources.clusterSettings();
    Map<String, String> after = new HashMap<>(before);
    after.compute(key, (same, old) -> value.orElse(null));
    Optional<String> objection = value.flatMap(it -> AllowedSettings.objection(key, it));
    if (objection.isPresent()) {
      return new Answer.Declined(objection.get(), false);
    }
    Answer answer = test(key, after);
    // A removal must stay possible when the settings are already unusable, because it may be one of
    // several that are needed to repair them.
    return value.isEmpty()
            && answer instanceof Answer.Declined
            && test(key, before) instanceof Answer.Declined
        ? new Answer.Noted()
        : answer;
  }

  private Answer test(String key, Map<String, String> clusterSettings) {
    try {
      NodeSettings next = read(sources.loaded(), clusterSettings);
      read(sources.onDisk(), clusterSettings); // The next start reads the files again.
      Optional<String> by =
          Optional.ofNullable(clusterSettings.get(key))
              .flatMap(value -> OverriddenSettings.by(key, value, next.tls()));
      if (by.isPresent()) {
        return new Answer.Declined("%s is set by %s".formatted(key, by.get()), false);
      }
      return postgres.isPresent()
              && postgres.get().apply(next.postgres()).toCompletableFuture().join()
          ? new Answer.Accepted("PostgreSQL accepts the settings")
          : new Answer.Noted();
    } catch (SettingsException e) {
      return new Answer.Declined(String.valueOf(e.getMessage()), false);
    } catch (CompletionException e) {
      // Without PostgreSQL's time stamp and PID, the members' equal errors are reported once.
      return new Answer.Declined(
          Failures.describe(e).replaceFirst("(?s)^.*?FATAL: +", "PostgreSQL reports: "), false);
    }
  }

  /** Warnings count as errors, as they do in a reload, unless the files alone cause them. */
  private NodeSettings read(Config files, Map<String, String> clusterSettings) {
    Config config = sources.combine(files, clusterSettings);
    NodeSettings settings = SettingsReader.read(config);
    List<String> warnings = new ArrayList<>(SettingsReader.warnings(config));
    if (!warnings.isEmpty()) {
      warnings.removeAll(SettingsReader.warnings(sources.combine(files, Map.of())));
    }
    if (!warnings.isEmpty()) {
      throw new SettingsException(String.join("; ", warnings));
    }
    return settings;
  }
}
