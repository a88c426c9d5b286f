package dev.regent.node.instance;

import java.time.Duration;

/** The deadlines that several kinds of operations share. */
final class Timeouts {
  static final Duration SHORT = Duration.ofSeconds(10);

  /** Practically no deadline, because {@code Progress} ends calls that make no progress. */
  static final Duration LONG = Duration.ofDays(7);

  private Timeouts() {}
}
