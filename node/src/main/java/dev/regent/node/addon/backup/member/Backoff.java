package dev.regent.node.addon.backup.member;

import dev.regent.node.runtime.Deadline;
import java.time.Duration;

/** Spaces out the attempts of an operation. Not thread-safe. */
final class Backoff {
  private final Duration first;
  private final Duration longest;
  private Duration pause = Duration.ZERO;
  private Deadline nextAttempt = Deadline.after(Duration.ZERO);

  Backoff(Duration first, Duration longest) {
    this.first = first;
    this.longest = longest;
  }

  boolean mayTry() {
    return pause.isZero() || nextAttempt.hasPassed();
  }

  /** Starts a pause that is twice as long as the previous one. */
  void postpone() {
    pause = pause.isZero() ? first : pause.multipliedBy(2);
    if (pause.compareTo(longest) > 0) {
      pause = longest;
    }
    nextAttempt = Deadline.after(pause);
  }

  void reset() {
    pause = Duration.ZERO;
  }
}
