package dev.regent.node.addon.backup.member;

import dev.regent.protocol.status.Finding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/** The current problem of each backup activity on this member. Thread-safe. */
final class BackupProblems {
  enum Activity {
    SERVER,
    READING,
    STANZA,
    RELAY,
    BACKUP,
    EXPIRY,
    VERIFICATION
  }

  private final Map<Activity, Finding> current = new ConcurrentSkipListMap<>();

  void report(Activity activity, Finding finding) {
    current.put(activity, finding);
  }

  void clear(Activity activity) {
    current.remove(activity);
  }

  void clear() {
    current.clear();
  }

  boolean has(Activity activity) {
    return current.containsKey(activity);
  }

  Optional<Finding> get(Activity activity) {
    return Optional.ofNullable(current.get(activity));
  }

  List<Finding> all() {
    return List.copyOf(current.values());
  }
}
