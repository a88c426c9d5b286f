package dev.regent.protocol.messages;

import dev.regent.protocol.values.MemberId;
import java.util.Comparator;
import java.util.Optional;

/**
 * The latest change of one setting by {@code regent config set} or {@code regent config unset}.
 *
 * @param key the setting's key below {@code regent}
 * @param value the value as text, with a list in JSON; empty if the setting was removed
 * @param version orders the changes of one key; the highest version wins
 * @param replaces the highest version of this key that the change knew, or 0. A member that has a
 *     version between this one and {@code version} has a concurrent change
 * @param member the member that received the command
 */
public record ClusterSetting(
    String key, Optional<String> value, long version, long replaces, MemberId member) {

  /** This order is total, so that all members choose the same one of two concurrent changes. */
  private static final Comparator<ClusterSetting> ORDER =
      Comparator.comparingLong(ClusterSetting::version)
          .thenComparing(ClusterSetting::member)
          .thenComparing(setting -> setting.value().map("="::concat).orElse(""))
          .thenComparingLong(ClusterSetting::replaces);

  /** Whether this change wins over another change of the same key. */
  public boolean supersedes(ClusterSetting other) {
    return ORDER.compare(this, other) > 0;
  }
}
