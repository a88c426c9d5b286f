package dev.regent.node.runtime;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A map that drops its first entry when it exceeds its capacity. Use {@link #putLast}, so that the
 * first entry is the one that was written least recently. Not thread-safe.
 */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {
  private final int capacity;

  public BoundedMap(int capacity) {
    this.capacity = capacity;
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    return size() > capacity;
  }
}
