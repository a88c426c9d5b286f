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
record ImpliedSettings(Duration maxStandbyDelay, Duration lease) {
  /** The longest value that PostgreSQL accepts for {@code max_standby_streaming_delay}. */
  static final Duration LONGEST_STANDBY_DELAY = Duration.ofDays(24);

  /**
   * The default of {@code max-standby-delay}. With a longer delay, commits no longer wait for
   * replay on the standbys.
   */
  private static final Duration SHORT_STANDBY_DELAY = Duration.ofSeconds(1);

  /** The default number of keepalive probes, which are sent once per second. */
  private static final int KEEPALIVE_PROBES = 3;

  /** The highest number of keepalive probes that Linux accepts. */
  private static final int MAX_KEEPALIVE_PROBES = 127;

  /**
   * Returns the {@code synchronous_commit} level to use instead of the configured one. If replay
   * may wait for long queries, commits must not wait for replay. Otherwise commits would stall
   * until the standby left the in-sync set, and then no standby could take over.
   */
  String synchronousCommit(String configured) {
    return allowsLongQueries() && configured.equals("remote_apply") ? "on" : configured;
  }

  /** Returns the operator's settings together with the implied ones. */
  Map<String, String> addedTo(Map<String, String> own) {
    Map<String, String> all = new LinkedHashMap<>();
    if (!maxStandbyDelay.equals(SHORT_STANDBY_DELAY)) {
      all.put("max_standby_streaming_delay", maxStandbyDelay.toMillis() + "ms");
    }
    if (allowsLongQueries()) {
      // With hot_standby_feedback, vacuum on the primary keeps the rows that queries on the standby
      // need.
      all.put("hot_standby_feedback", "on");
    }
    if (lease.toSeconds() > KEEPALIVE_PROBES) {
      // An interruption that is too short to end the lease must not end the clients' sessions
      // either.
      all.put(
          "tcp_keepalives_count", Long.toString(Math.min(lease.toSeconds(), MAX_KEEPALIVE_PROBES)));
    }
    own.keySet().forEach(name -> all.remove(name.toLowerCase(Locale.ROOT)));
    all.putAll(own);
    return all;
  }

  private boolean allowsLongQueries() {
    return maxStandbyDelay.compareTo(SHORT_STANDBY_DELAY) > 0;
  }
}
