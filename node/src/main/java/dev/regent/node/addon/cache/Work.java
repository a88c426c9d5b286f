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
}
