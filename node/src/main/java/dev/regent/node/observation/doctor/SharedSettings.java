package dev.regent.node.observation.doctor;

import dev.regent.node.settings.WrittenSettings;
import java.util.Map;
import java.util.TreeMap;

/**
 * Hashes the settings that should be the same on all members. A value may contain a secret, so each
 * hash has only 16 bits: enough to show a difference, but too few to reveal the value.
 */
public final class SharedSettings {
  private static final int SIXTEEN_BITS = 0xffff;

  private SharedSettings() {}

  /**
   * Returns the hash of each shared setting, by key.
   *
   * @param data whether this is a data member
   */
  public static Map<String, String> of(WrittenSettings written, boolean data) {
    Map<String, String> settings = new TreeMap<>();
    written
        .shared(data)
        .forEach(
            (name, value) -> {
              int hash = value.hashCode();
              settings.put(
                  "regent." + name, Integer.toHexString((hash ^ hash >>> 16) & SIXTEEN_BITS));
            });
    return settings;
  }
}
