package dev.regent.writer.report;

import java.time.Duration;
import java.time.Instant;

/**
 * A period in which at least one reader had no server. It starts with the last successful read of
 * the first reader that lost its server, and ends when all readers have a server again.
 *
 * @param reads the reads that succeeded during the period: those of readers that kept their server,
 *     and those between two failures
 * @param failed the reads that got an error; failed connection attempts do not count
 * @param outage the longest time within the period without any read
 */
public record ReadFault(
    Instant beganAt, Duration length, long reads, long failed, Duration outage) {
  /** Returns the reads per second during the fault. */
  double rate() {
    return length.isPositive() ? reads * 1e9 / length.toNanos() : 0;
  }
}
