package dev.regent.node.addon.upgrade.server;

import java.time.Duration;

/**
 * Estimates the downtime of {@code pg_upgrade --link}. It depends mostly on the schema, which is
 * dumped and restored, and hardly on the amount of data.
 */
final class DowntimeEstimate {
  /** The time to start and stop both servers, sync the disk and promote. */
  private static final Duration FIXED = Duration.ofSeconds(5);

  private DowntimeEstimate() {}

  /** Returns the estimate, given how long the checks and the schema took in the rehearsal. */
  static Duration after(Duration rehearsal) {
    return FIXED.plus(rehearsal);
  }
}
