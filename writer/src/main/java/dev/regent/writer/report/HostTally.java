package dev.regent.writer.report;

import java.time.Instant;
import java.util.Collections;
import java.util.List;

/**
 * The rows that one host acknowledged. If two hosts acknowledged rows during the same period, the
 * cluster had a split brain.
 */
public record HostTally(
    String host, long acknowledged, Instant firstAcknowledgedAt, Instant lastAcknowledgedAt) {

  static HostTally of(String host, Instant at) {
    return new HostTally(host, 1, at, at);
  }

  HostTally plus(HostTally other) {
    return new HostTally(
        host,
        acknowledged + other.acknowledged,
        Collections.min(List.of(firstAcknowledgedAt, other.firstAcknowledgedAt)),
        Collections.max(List.of(lastAcknowledgedAt, other.lastAcknowledgedAt)));
  }
}
