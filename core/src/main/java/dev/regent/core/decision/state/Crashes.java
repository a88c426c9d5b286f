package dev.regent.core.decision.state;

import java.time.Duration;
import java.util.Optional;

/**
 * Counts consecutive crashes of PostgreSQL. The server is normally restarted at once, because there
 * may be no other member that can take over. After many crashes the restart is delayed, because
 * each restart of a primary is a promotion, and each promotion adds a timeline history file.
 *
 * @param inARow the number of consecutive crashes, which is also the number of the next restart
 *     attempt
 * @param at the time of the last crash
 */
public record Crashes(int inARow, Optional<Moment> at) {
  public static final Crashes NONE = new Crashes(0, Optional.empty());

  /** After this time without a crash, counting starts again. */
  private static final Duration RESET_AFTER = Duration.ofMinutes(10);

  private static final int CRASHES_PER_SECOND_OF_DELAY = 100;
  private static final Duration LONGEST_DELAY = Duration.ofSeconds(30);

  public Crashes withCrashAt(Moment now) {
    boolean again = isRecent(RESET_AFTER, now);
    return new Crashes(again ? inARow + 1 : 1, Optional.of(now));
  }

  /** The delay before the next restart: 1 s for every hundred crashes, at most 30 s. */
  public Duration delay() {
    return Durations.min(LONGEST_DELAY, Duration.ofSeconds(inARow / CRASHES_PER_SECOND_OF_DELAY));
  }

  public boolean isRestartDelayed(Moment now) {
    return isRecent(delay(), now);
  }

  private boolean isRecent(Duration age, Moment now) {
    return at.filter(last -> last.isNewerThan(age, now)).isPresent();
  }
}
