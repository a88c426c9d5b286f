package dev.regent.node.addon.backup.member;

import java.time.Duration;

/** Spaces out the attempts of an operation. Not thread-safe. */
final class Backoff {
  private final Duration first;
  private final Duration longest;
  private Duration pause = Duration.ZERO;
  private long failedAt;

  Backoff(Duration first, Duration longest) {
    this.first = first;
    this.longest = longest;
  }

  boolean mayTry() {
    return pause.isZero() || System.nanoTime() - failedAt >= pause.toNanos();
  }

  /** Starts a pause that is twice as long as the previous one. */
  void postpone() {
    failedAt = System.nanoTime();
    pause = pause.isZero() ? first : pause.multipliedBy(2);
    if (pause.compareTo(longest) > 0) {
      pause = longest;
    }
  }

  void reset() {
    pause = Duration.ZERO;
  }
}
