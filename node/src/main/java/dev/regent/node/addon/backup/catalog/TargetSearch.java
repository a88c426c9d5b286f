package dev.regent.node.addon.backup.catalog;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds where the WAL passes a target time, without assuming that the clock only moved forward. A
 * binary search finds a candidate. The segments around it are then read, and later ones at growing
 * distances. Wherever the time decreases between two segments, another binary search finds the
 * place at which the clock was set back.
 */
final class TargetSearch {
  /** How many segments after the candidate are read without a gap. */
  static final int FOLLOWING = 32;

  private static final int PRECEDING = 8;

  private final WalArchive archive;
  private final WalRange range;
  private final Instant target;
  private final Predicate<Instant> isInFuture;
  private final NavigableMap<Long, Sample> samples = new TreeMap<>();

  /** A segment that has been read, with its {@linkplain Crossing#significant timestamps}. */
  private record Sample(SegmentSummary summary, List<Stamp> stamps) {}

  TargetSearch(WalArchive archive, WalRange range, Instant target, Predicate<Instant> isInFuture) {
    this.archive = archive;
    this.range = range;
    this.target = target;
    this.isInFuture = isInFuture;
  }

  Crossing run() throws IOException, InterruptedException {
    if (!range.isEmpty()) {
      read(range.first());
      read(range.last());
      for (int known = 0; known < samples.size(); ) {
        for (OptionalLong next = nextToRead(); next.isPresent(); next = nextToRead()) {
          read(next.getAsLong());
        }
        known = samples.size();
        readAround(
            crossing()
                .firstExcluded()
                .map(it -> it.position().value() / range.segmentSize())
                .orElse(range.last()));
      }
    }
    return crossing();
  }

  private void readAround(long candidate) throws IOException, InterruptedException {
    for (long distance = -PRECEDING;
        candidate + distance <= range.last();
        distance += distance < FOLLOWING ? 1 : distance / 2) {
      read(Math.max(range.first(), candidate + distance));
    }
  }

  /**
   * Returns the middle of the last unread stretch in which the clock passes the target or jumps.
   */
  private OptionalLong nextToRead() {
    for (long high : samples.descendingKeySet()) {
      Long low = samples.lowerKey(high);
      if (low == null || low + 1 == high) {
        continue;
      }
      Optional<Stamp> before =
          samples.headMap(low, true).descendingKeySet().stream()
              .flatMap(it -> ends(it).reversed().stream())
              .findFirst();
      Optional<Stamp> after =
          samples.tailMap(high, true).keySet().stream()
              .flatMap(it -> ends(it).stream())
              .findFirst();
      boolean passes =
          before.filter(this::isLater).isEmpty() && after.stream().allMatch(this::isLater);
      boolean jumps =
          before.isPresent()
              && after.filter(it -> Crossing.isSetBack(before.get(), it)).isPresent();
      if (passes || jumps) {
        return OptionalLong.of((low + high) / 2);
      }
    }
    return OptionalLong.empty();
  }

  private boolean isLater(Stamp stamp) {
    return stamp.time().isAfter(target);
  }

  private List<Stamp> ends(long number) {
    return stamps(number).filter(Stamp::endsTransaction).toList();
  }

  /** Returns the timestamps of the records that are completed in a segment that has been read. */
  private Stream<Stamp> stamps(long number) {
    Sample own = samples.floorEntry(number).getValue();
    Optional<Stamp> spanning =
        Optional.ofNullable(samples.get(number - 1))
            .flatMap(earlier -> SegmentReader.endBetween(earlier.summary(), own.summary()));
    return Stream.concat(spanning.filter(this::isInRange).stream(), own.stamps().stream());
  }

  private boolean isInRange(Stamp stamp) {
    return !range.from().isAfter(stamp.position());
  }

  private Crossing crossing() {
    Crossing all = new Crossing(target, isInFuture);
    samples.keySet().stream().flatMap(this::stamps).forEach(all::add);
    return all;
  }

  private void read(long number) throws IOException, InterruptedException {
    if (samples.containsKey(number)) {
      return;
    }
    Crossing own = new Crossing(target, isInFuture);
    SegmentSummary summary =
        archive.read(
            range.system(),
            range.segment(number),
            range.until(),
            stamp -> {
              if (isInRange(stamp)) {
                own.add(stamp);
              }
            });
    samples.put(number, new Sample(summary, own.significant()));
  }
}
