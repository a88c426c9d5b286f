package dev.regent.node.network.settings;

import dev.regent.core.report.Change;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.cluster.ClusterSettings;
import dev.regent.node.settings.cluster.ClusterSettingsFile;
import dev.regent.node.settings.cluster.SettingKeys;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.ClusterSetting;
import dev.regent.protocol.text.PlainText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * This member's copy of the cluster settings. Every change is on disk before it is acknowledged or
 * applied, and is recorded in the history. Thread-safe.
 */
public final class SettingsReplica {
  /** Concurrent commands can exceed the limit for one command, and must still be merged. */
  private static final int MAX_MERGED_SIZE = 2 * ClusterSettings.MAX_SIZE;

  private final ClusterSettingsFile file;
  private final Consumer<Change> history;
  private volatile ClusterSettings current;
  private volatile Runnable onChange = () -> {};

  /** Starts with the settings that were read from the file. */
  public SettingsReplica(
      ClusterSettingsFile file, ClusterSettings stored, Consumer<Change> history) {
    this.file = file;
    this.current = stored;
    this.history = history;
  }

  /** Sets the listener, which runs before a change is acknowledged and must not block. */
  public void onChange(Runnable listener) {
    onChange = listener;
  }

  public ClusterSettings current() {
    return current;
  }

  /**
   * Stores those changes that supersede this member's. Blocks while it writes.
   *
   * @return all changes that this member now has, or why it could not store them
   */
  public synchronized Answer merge(List<ClusterSetting> changes) {
    ClusterSettings before = current;
    ClusterSettings merged = before.merge(changes);
    if (!merged.equals(before)) {
      if (merged.size() > MAX_MERGED_SIZE) {
        return new Answer.Declined("the cluster settings are too large", false);
      }
      try {
        file.write(merged);
      } catch (IOException e) {
        return new Answer.Declined(
            "cannot write %s: %s".formatted(file.path(), Failures.describe(e)), true);
      }
      current = merged;
      merged.changes().stream()
          .filter(change -> !before.changes().contains(change))
          .forEach(change -> history.accept(event(change, before.latest(change.key()))));
      onChange.run();
    }
    return new Answer.SettingsStored(merged.changes());
  }

  private static Change event(ClusterSetting change, Optional<ClusterSetting> before) {
    boolean isConflict =
        before
            .filter(old -> old.version() > change.replaces() && !old.value().equals(change.value()))
            .isPresent();
    String sentence =
        "cluster setting %s is stored as %s, changed through %s"
                .formatted(change.key(), shown(change), change.member().name())
            + before
                .map(
                    old ->
                        isConflict
                            ? "; this replaces a concurrent change through %s (%s)"
                                .formatted(old.member().name(), shown(old))
                            : "; it was " + shown(old))
                .orElse("");
    return new Change(
        Change.Kind.SETTING,
        PlainText.of(sentence),
        Map.of(
            "setting", PlainText.of(change.key()),
            "through", change.member().name(),
            "version", change.version(),
            "conflict", isConflict));
  }

  /** Lists are left out, because they name roles and networks, and the history may be public. */
  private static String shown(ClusterSetting change) {
    return change
        .value()
        .map(value -> SettingKeys.isList(change.key()) ? "a list" : '"' + value + '"')
        .orElse("unset");
  }
}
