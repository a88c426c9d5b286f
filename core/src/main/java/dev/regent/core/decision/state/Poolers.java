package dev.regent.core.decision.state;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The poolers that ask this member whether to pause. A handover does not wait for a pooler that has
 * stopped asking.
 *
 * @param seen when each pooler last asked, and whether it has paused
 */
public record Poolers(Map<String, Seen> seen) {
  public static final Poolers NONE = new Poolers(Map.of());

  private static final Duration GONE_AFTER = Duration.ofSeconds(2);

  /** The last request of a pooler. */
  public record Seen(Moment at, boolean paused) {
    boolean isGone(Moment now) {
      return at.isOlderThan(GONE_AFTER, now);
    }
  }

  public Poolers {
    seen = Map.copyOf(seen);
  }

  Poolers seen(String pooler, boolean paused, Moment now) {
    Map<String, Seen> next = new HashMap<>(seen);
    next.values().removeIf(it -> it.isGone(now));
    next.put(pooler, new Seen(now, paused));
    return new Poolers(next);
  }

  /** Whether any pooler has asked recently. */
  public boolean arePresent(Moment now) {
    return seen.values().stream().anyMatch(it -> !it.isGone(now));
  }

  /**
   * Whether every pooler has reported a pause since this member began to ask for one. An earlier
   * report does not count, because the pooler may have resumed since.
   */
  public boolean havePausedSince(Moment asked, Moment now) {
    return seen.values().stream()
        .allMatch(it -> it.isGone(now) || (it.paused() && !it.at().isBefore(asked)));
  }
}
