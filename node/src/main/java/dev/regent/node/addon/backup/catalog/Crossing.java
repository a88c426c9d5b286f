package dev.regent.node.addon.backup.catalog;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds where the WAL passes a target time, and the evidence that the primary's clock was wrong
 * there. It must receive the timestamps in the order of the WAL.
 */
final class Crossing {
  /**
   * How far timestamps may be out of order with a correct clock. A transaction reads the clock
   * before it gets its position in the WAL.
   */
  private static final Duration DISORDER = Duration.ofSeconds(1);

  private final Instant target;
  private final Predicate<Instant> isInFuture;

  /** The first transaction end after the target, other than one with a time in the future. */
  private @Nullable Stamp after;

  /** The last transaction end up to the target that precedes {@link #after}. */
  private @Nullable Stamp before;

  /** The first transaction end with a time in the future between those two. */
  private @Nullable Stamp future;

  private @Nullable Stamp lastUpToTarget;
  private @Nullable Stamp earliest;

  /** The earliest timestamp of the records that follow {@link #after}. */
  private @Nullable Stamp earliestLater;

  Crossing(Instant target, Predicate<Instant> isInFuture) {
    this.target = target;
    this.isInFuture = isInFuture;
  }

  private static boolean isSetBack(Stamp earlier, Stamp later) {
    return later.time().isBefore(earlier.time().minus(DISORDER));
  }

  void add(Stamp stamp) {
    earliest = earlier(earliest, stamp);
    earliestLater = after == null ? null : earlier(earliestLater, stamp);
    if (!stamp.endsTransaction()) {
      return;
    }
    boolean isUpToTarget = !stamp.time().isAfter(target);
    lastUpToTarget = isUpToTarget ? stamp : lastUpToTarget;
    if (after != null) {
      return;
    } else if (isUpToTarget) {
      // The transactions with a time in the future really ended before this one.
      before = stamp;
      future = null;
    } else if (!isInFuture.test(stamp.time())) {
      after = stamp;
    } else if (future == null) {
      future = stamp;
    }
  }

  private static Stamp earlier(@Nullable Stamp one, Stamp other) {
    return one == null || other.time().isBefore(one.time()) ? other : one;
  }

  /** Returns a few timestamps that have the same effect on another instance as all of them. */
  List<Stamp> significant() {
    return Stream.of(before, future, after, lastUpToTarget, earliest, earliestLater)
        .filter(Objects::nonNull)
        .distinct()
        .sorted(Comparator.comparing(Stamp::position))
        .toList();
  }

  /** Returns the first transaction end that a restore to the target must not replay. */
  Optional<Stamp> firstExcluded() {
    return Optional.ofNullable(future == null ? after : future);
  }

  /** Returns the transaction end that precedes {@link #firstExcluded}. */
  Optional<Stamp> lastIncluded() {
    return Optional.ofNullable(before);
  }

  /** Returns the last transaction end with a time up to the target, wherever it is. */
  Optional<Stamp> lastUpToTarget() {
    return Optional.ofNullable(lastUpToTarget);
  }

  /** Returns why {@link #firstExcluded} may have ended before the target, if it may. */
  Optional<String> doubt() {
    if (future != null) {
      return Optional.of(
          "the next commit has the time %s, which is in the future"
              .formatted(Formats.time(future.time())));
    } else if (after != null && earliestLater != null && isSetBack(after, earliestLater)) {
      return Optional.of(
          "the next commit has the time %s, but later WAL has the time %s"
              .formatted(Formats.time(after.time()), Formats.time(earliestLater.time())));
    }
    return Optional.empty();
  }
}
