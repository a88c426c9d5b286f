package dev.regent.node.runtime;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Limits a log message to once per minute for each key, such as the name of a sender. */
public final class OncePerMinute<K> {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** Limits memory use when a client sends many different names. */
  private static final int MAX_KEYS = 100;

  private final Map<K, Long> loggedAt = new HashMap<>();

  /**
   * Whether to log a message for this key now. A result of true starts the next minute.
   *
   * @param now the current {@link System#nanoTime}
   */
  public synchronized boolean tryAcquire(K key, long now) {
    loggedAt.values().removeIf(at -> now - at > INTERVAL.toNanos());
    return !loggedAt.containsKey(key)
        && loggedAt.size() < MAX_KEYS
        && loggedAt.put(key, now) == null;
  }
}
