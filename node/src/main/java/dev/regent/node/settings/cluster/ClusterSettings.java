package dev.regent.node.settings.cluster;

import dev.regent.protocol.messages.ClusterSetting;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The latest change of every key that {@code regent config} has changed. Members that have merged
 * the same changes have equal values, whatever the order of the merges. A removal is kept as a
 * change without a value, so that a member that was down cannot bring the old value back.
 *
 * @param changes one change per key, sorted by key
 */
public record ClusterSettings(List<ClusterSetting> changes) {
  public static final ClusterSettings NONE = new ClusterSettings(List.of());

  /** The size up to which commands may add settings. All of them must fit into one message. */
  public static final int MAX_SIZE = 24_000;

  /** The approximate size of a change's numbers and field names in a message. */
  private static final int OVERHEAD = 80;

  /** Keeps the winning change of each key. */
  public ClusterSettings {
    Map<String, ClusterSetting> latest = new TreeMap<>();
    for (ClusterSetting change : changes) {
      latest.merge(change.key(), change, (one, other) -> other.supersedes(one) ? other : one);
    }
    changes = List.copyOf(latest.values());
  }

  public ClusterSettings merge(Collection<ClusterSetting> more) {
    return new ClusterSettings(Stream.concat(changes.stream(), more.stream()).toList());
  }

  /** Returns the latest change of a key, which may be its removal. */
  public Optional<ClusterSetting> latest(String key) {
    return changes.stream().filter(change -> change.key().equals(key)).findFirst();
  }

  public Optional<String> value(String key) {
    return latest(key).flatMap(ClusterSetting::value);
  }

  /** Returns the values of the keys that are set, sorted by key. */
  public Map<String, String> values() {
    Map<String, String> values = new TreeMap<>();
    changes.forEach(change -> change.value().ifPresent(value -> values.put(change.key(), value)));
    return values;
  }

  /** Returns the approximate size in a message, in bytes. */
  public int size() {
    return changes.stream()
        .mapToInt(it -> OVERHEAD + it.key().length() + it.value().orElse("").length())
        .sum();
  }
}
