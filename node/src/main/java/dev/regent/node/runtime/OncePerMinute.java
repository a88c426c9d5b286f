package dev.regent.node.runtime;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Limits a log message to once per minute for each key, such as the name of a sender. */
public final class OncePerMinute<K> {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** Limits memory use when a client sends many different names. */
  private static final int MAX_KEYS = 100;

  private final Map<K, Deadline> silenced = new HashMap<>();
  private final LongSupplier clock;

  public OncePerMinute() {
    this(System::nanoTime);
  }

  OncePerMinute(LongSupplier clock) {
    this.clock = clock;
  }

  /** Whether to log a message for this key now. A result of true starts the next minute. */
  public synchronized boolean tryAcquire(K key) {
    silenced.values().removeIf(Deadline::hasPassed);
    return silenced.size() < MAX_KEYS
        && silenced.putIfAbsent(key, Deadline.after(INTERVAL, clock)) == null;
  }
}
