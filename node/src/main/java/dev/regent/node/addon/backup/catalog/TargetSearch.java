package dev.regent.node.addon.backup.catalog;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Finds where the WAL passes a target time.
 *
 * @param now the time on this member's clock
 */
record TargetSearch(WalArchive archive, Instant target, Instant now) {
  /** How many segments before the bisection's result are read, as times are not quite in order. */
  private static final int PRECEDING = 8;

  private static final int READ_AHEAD = 8;

  /** A segment that has been read, with its {@linkplain Crossing#significant timestamps}. */
  private record Segment(SegmentSummary summary, List<Stamp> stamps) {}

  Crossing newCrossing() {
    return new Crossing(target, this::isInFuture);
  }

  /** If the target itself is in the future, this member's clock is behind and proves nothing. */
  boolean isInFuture(Instant time) {
    return Backup.isInFuture(time, now) && !Backup.isInFuture(target, now);
  }

  /**
   * Returns a short part of the range in which the WAL passes the target. If the clock was set
   * back, other parts may pass it too.
   */
  WalRange bisect(WalRange range) throws IOException, InterruptedException {
    long earlier = range.first();
    long low = range.first();
    long high = range.last();
    while (low < high) {
      long middle = (low + high) / 2;
      Optional<Stamp> end = Optional.empty();
      long number = middle + 1;
      while (end.isEmpty() && number > low) {
        end =
            archive
                .summary(range.system(), range.segment(--number), range.until())
                .lastEnd()
                .filter(it -> !isInFuture(it.time()));
      }
      if (end.filter(it -> it.time().isAfter(target)).isPresent()) {
        high = number;
      } else {
        earlier = end.isPresent() ? number : earlier;
        low = middle + 1;
      }
    }
    return range
        .startingAt(range.segment(Math.max(0, earlier - PRECEDING)).start())
        .endingAt(range.segment(low).end());
  }

  /** Reads only the part of the range that {@link #bisect} returns. */
  Crossing nearby(WalRange range) throws IOException, InterruptedException {
    Crossing crossing = newCrossing();
    read(bisect(range), crossing, () -> {});
    return crossing;
  }

  /** Reads every segment of the range into the crossing. */
  void read(WalRange range, Crossing crossing, Runnable afterSegment)
      throws IOException, InterruptedException {
    try (Downloads<Segment> downloads = new Downloads<>(range, number -> read(range, number))) {
      SegmentSummary previous = null;
      for (long number = range.first(); !range.isEmpty() && number <= range.last(); number++) {
        Segment segment = downloads.next(number + READ_AHEAD);
        if (previous != null) {
          SegmentReader.endBetween(previous, segment.summary())
              .filter(it -> range.contains(it.position()))
              .ifPresent(crossing::add);
        }
        segment.stamps().forEach(crossing::add);
        previous = segment.summary();
        afterSegment.run();
      }
    }
  }

  private Segment read(WalRange range, long number) throws IOException, InterruptedException {
    Crossing own = newCrossing();
    SegmentSummary summary =
        archive.read(
            range.system(),
            range.segment(number),
            range.until(),
            stamp -> {
              if (range.contains(stamp.position())) {
                own.add(stamp);
              }
            });
    return new Segment(summary, own.significant());
  }
}
