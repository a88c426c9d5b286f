package dev.regent.node.addon.cache;

import dev.regent.protocol.status.CacheStatus;
import java.time.Duration;
import java.util.Optional;

/** What a member does for cache warming in its current role. It is replaced with the role. */
interface Work {
  /** The shortest time between two rounds. */
  Duration INTERVAL = Duration.ofSeconds(15);

  /** Runs a round, and returns the time until the next one. Blocks. */
  Duration run(PageCache pageCache) throws Exception;

  /** Returns the current figures. Any thread may call this method. */
  Optional<CacheStatus> status();

  /** Returns the pause after work that took this long, so that it costs at most 0.5 % of a core. */
  static Duration pauseAfter(long nanos) {
    return Duration.ofNanos(
        Math.clamp(200 * nanos, INTERVAL.toNanos(), Duration.ofHours(1).toNanos()));
  }
}
