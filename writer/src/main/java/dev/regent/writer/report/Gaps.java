package dev.regent.writer.report;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Measures the time between consecutive acknowledgements over all writers. Durations come from a
 * monotonic clock and start times from the wall clock; the caller passes both.
 */
final class Gaps {
  /** Shorter gaps are neither counted nor listed. */
  static final Duration NOTABLE = Duration.ofMillis(200);

  private static final int LISTED = 10;

  private final List<Gap> longest = new ArrayList<>();
  private Gap longestOfAll = new Gap(Instant.EPOCH, Duration.ZERO);
  private long notable;
  private boolean begun;
  private long latestNanos;
  private Instant latestAt = Instant.EPOCH;

  /** Adds an acknowledgement. One that arrives after a newer one is ignored. */
  void acknowledged(Instant at, long nanos) {
    if (!begun) {
      begun = true;
    } else if (nanos <= latestNanos) {
      return;
    } else {
      note(nanos);
    }
    latestNanos = nanos;
    latestAt = at;
  }

  /** Records the end of writing. This closes the last gap, so an ongoing outage is counted too. */
  void ended(long nanos) {
    if (begun && nanos > latestNanos) {
      note(nanos);
    }
  }

  private void note(long nanos) {
    Gap gap = new Gap(latestAt, Duration.ofNanos(nanos - latestNanos));
    if (gap.length().compareTo(longestOfAll.length()) > 0) {
      longestOfAll = gap;
    }
    if (gap.length().compareTo(NOTABLE) > 0) {
      notable++;
      longest.add(gap);
      longest.sort(Comparator.comparing(Gap::length).reversed());
      if (longest.size() > LISTED) {
        longest.removeLast();
      }
    }
  }

  /** Returns the longest gap so far, including the time since the last acknowledgement. */
  Duration longest(long nowNanos) {
    Duration open = begun ? Duration.ofNanos(Math.max(0, nowNanos - latestNanos)) : Duration.ZERO;
    return open.compareTo(longestOfAll.length()) > 0 ? open : longestOfAll.length();
  }

  Outages outages() {
    return new Outages(longestOfAll, notable, List.copyOf(longest));
  }
}
