package dev.regent.node.settings;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The PostgreSQL settings that follow from Regent's own settings. The operator's values in {@code
 * postgres.settings} take precedence over them.
 *
 * @param maxStandbyDelay how long replay on a standby waits for a conflicting query
 */
record ImpliedSettings(Duration maxStandbyDelay) {

  /**
   * The default of {@code max-standby-delay}. If the operator sets a longer delay, Regent replaces
   * {@code remote_apply} with {@code on}, so that commits do not wait for replay on the standbys.
   */
  private static final Duration SHORT_STANDBY_DELAY = Duration.ofSeconds(1);

  /**
   * Returns the {@code synchronous_commit} level to use: {@code on} instead of {@code remote_apply}
   * if {@code max-standby-delay} allows long queries, and otherwise the configured level.
   *
   * <p>With {@code remote_apply}, a long query that holds up replay would stall commits until its
   * standby left the in-sync set. That standby could then no longer take over.
   */
  String synchronousCommit(String configured) {
    return allowsLongQueries() && configured.equals("remote_apply") ? "on" : configured;
  }

  /** Returns the operator's settings together with the implied ones. */
  Map<String, String> addedTo(Map<String, String> own) {
    Map<String, String> all = new LinkedHashMap<>();
    if (!maxStandbyDelay.equals(SHORT_STANDBY_DELAY)) {
      all.put("max_standby_streaming_delay", maxStandbyDelay.toMillis() + "ms");
      all.put("max_standby_archive_delay", maxStandbyDelay.toMillis() + "ms");
    }
    if (allowsLongQueries()) {
      // With hot_standby_feedback, vacuum on the primary keeps the rows that queries on the standby
      // need.
      all.put("hot_standby_feedback", "on");
    }
    own.keySet().forEach(name -> all.remove(name.toLowerCase(Locale.ROOT)));
    all.putAll(own);
    return all;
  }

  private boolean allowsLongQueries() {
    return maxStandbyDelay.compareTo(SHORT_STANDBY_DELAY) > 0;
  }
}
