package dev.regent.docker;

import java.time.Duration;
import java.time.Instant;

/**
 * A moment at which the primary had the configured lease. The programs that inject a fault load the
 * machine, so the primary may ask for a longer lease before the fault takes effect.
 */
record ConfiguredLease(Logs logs, Member primary, Instant since) {
  private static final Duration LONGEST_ADAPTED_LEASE = Duration.ofSeconds(5);

  /** The time of a network fault is taken just before nft starts. */
  private static final Duration FAULT_DELAY = Duration.ofMillis(500);

  /** Returns the limit for a failover, extended only if the lease had grown by the given time. */
  Duration limit(Duration usual, Instant fault) {
    return logs.first(primary, since, "asks for a lease of")
            .filter(fault.plus(FAULT_DELAY)::isAfter)
            .isPresent()
        ? usual.plus(LONGEST_ADAPTED_LEASE)
        : usual;
  }
}
