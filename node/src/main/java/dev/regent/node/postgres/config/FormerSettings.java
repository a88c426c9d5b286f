package dev.regent.node.postgres.config;

import dev.regent.node.settings.SecretSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which original settings of an adopted database override Regent's defaults: sizes,
 * preferences, and settings that the data depends on.
 */
public final class FormerSettings {
  private static final List<String> PREFERENCES = List.of("shared_buffers", "password_encryption");

  /**
   * The original value of each of these settings is kept only if it is higher than the minimum
   * given here.
   */
  private static final Map<String, Integer> MINIMUMS =
      Map.of(
          "max_connections", 0,
          "max_locks_per_transaction", 0,
          "max_prepared_transactions", 0,
          "max_replication_slots", 10,
          "max_slot_wal_keep_size", 2048,
          "max_wal_senders", 10,
          "max_worker_processes", 0,
          "wal_keep_size", 256);

  /** Preloaded libraries of tools that Regent replaces. */
  public static final Set<String> SUPERFLUOUS = Set.of("repmgr");

  public static final String PRELOADED = "shared_preload_libraries";

  /**
   * Regent overrides these settings without telling the operator, because the only change is that
   * the two files are now in the data directory.
   */
  private static final Set<String> PLACES = Set.of("hba_file", "ident_file");

  private static final String WAL_LEVEL = "wal_level";
  private static final String LOGICAL = "logical";

  private FormerSettings() {}

  /** Returns the original settings that stay in effect, by name. */
  public static Map<String, String> staying(SettingSource files)
      throws IOException, InterruptedException {
    Map<String, String> staying = new LinkedHashMap<>();
    for (String name : PREFERENCES) {
      if (files.isSet(name)) {
        staying.put(name, files.value(name));
      }
    }
    for (String name : MINIMUMS.keySet().stream().sorted().toList()) {
      String value = files.value(name);
      if (files.isSet(name) && Long.parseLong(value) > MINIMUMS.getOrDefault(name, 0)) {
        staying.put(name, value);
      }
    }
    // A server that has logical slots does not start with a lower wal_level.
    if (files.value(WAL_LEVEL).equals(LOGICAL)) {
      staying.put(WAL_LEVEL, LOGICAL);
    }
    List<String> libraries = libraries(files.value(PRELOADED));
    if (libraries.removeAll(SUPERFLUOUS)) {
      staying.put(PRELOADED, String.join(",", libraries));
    }
    return staying;
  }

  /** Splits a comma-separated list of libraries. */
  public static List<String> libraries(String value) {
    return Stream.of(value.split(",", -1))
        .map(name -> name.strip().replace("\"", ""))
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /**
   * Describes the former settings that Regent overrides.
   *
   * @param inForce the settings that Regent will use
   */
  public static List<String> overridden(OfflineSettings files, Map<String, String> inForce)
      throws IOException, InterruptedException {
    List<String> overridden = new ArrayList<>();
    for (Map.Entry<String, String> setting : inForce.entrySet()) {
      String name = setting.getKey();
      if (!PLACES.contains(name)
          && files.isSet(name)
          && !files.value(name).equals(files.written(name, setting.getValue()))) {
        String key = "postgres.settings." + name;
        overridden.add(
            "%s = '%s', not '%s'"
                .formatted(
                    name,
                    SecretSettings.shown(key, files.written(name, setting.getValue())),
                    SecretSettings.shown(key, files.value(name))));
      }
    }
    return overridden;
  }
}
