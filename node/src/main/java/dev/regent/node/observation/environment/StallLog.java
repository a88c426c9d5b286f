package dev.regent.node.observation.environment;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The stalls of the last week, in memory. It has one entry for each kind and hour, so it stays
 * small on any machine and never loses the longest delay. No method blocks.
 */
final class StallLog {
  static final Duration RETENTION = Duration.ofDays(7);

  /** This is more than a week can fill, so it applies only if the clock is set back repeatedly. */
  static final int MAX_ENTRIES = 3000;

  private final Supplier<Instant> clock;
  private final AtomicReference<List<Stall>> stalls = new AtomicReference<>(List.of());

  StallLog(Supplier<Instant> clock) {
    this.clock = clock;
  }

  /** Adds a delay that has just ended. */
  void add(Stall.Kind kind, long nanos) {
    addAll(List.of(new Stall(kind, clock.get().toEpochMilli(), Math.ceilDiv(nanos, 1_000_000), 1)));
  }

  void addAll(List<Stall> more) {
    Instant now = clock.get();
    stalls.updateAndGet(
        before -> {
          List<Stall> all = new ArrayList<>(before);
          more.forEach(stall -> merge(all, stall));
          Instant oldest = beforeJumps(all, now).minus(RETENTION);
          all.removeIf(stall -> stall.at().isBefore(oldest));
          return corrected(all.subList(Math.max(0, all.size() - MAX_ENTRIES), all.size()), now);
        });
  }

  /** A recent jump may be the error of a time source, so it does not count for the retention. */
  private static Instant beforeJumps(List<Stall> all, Instant now) {
    return all.stream()
        .filter(it -> it.kind() == Stall.Kind.CLOCK_JUMP && it.at().isAfter(now.minus(RETENTION)))
        .map(it -> it.at().minusMillis(it.millis()))
        .reduce(now, (one, other) -> one.isBefore(other) ? one : other);
  }

  /** Removes a jump of the clock that has been undone, and moves the stalls after it back. */
  private static List<Stall> corrected(List<Stall> all, Instant now) {
    Optional<Stall> undone =
        all.stream()
            .filter(it -> it.kind() == Stall.Kind.CLOCK_JUMP && it.at().isAfter(now))
            .filter(it -> !it.at().minusMillis(it.millis()).isAfter(now))
            .findFirst();
    if (undone.isEmpty()) {
      return List.copyOf(all);
    }
    Stall jump = undone.get();
    return all.stream()
        .filter(it -> !it.equals(jump))
        .map(it -> it.at().isBefore(jump.at()) ? it : it.earlierBy(jump.millis()))
        .toList();
  }

  private static void merge(List<Stall> all, Stall stall) {
    for (int i = all.size() - 1; i >= 0; i--) {
      if (all.get(i).belongsWith(stall)) {
        all.set(i, all.get(i).plus(stall));
        return;
      }
    }
    all.add(stall);
  }

  /** Returns all entries, including those that a jump of the clock has put out of sight. */
  List<Stall> all() {
    Instant now = clock.get();
    return requireNonNull(stalls.updateAndGet(before -> corrected(before, now)));
  }

  /** Returns the stalls of this period, which ends now. */
  List<Stall> within(Duration period) {
    List<Stall> all = all();
    Instant now = clock.get();
    return all.stream()
        .filter(stall -> !stall.at().isBefore(now.minus(period)) && !stall.at().isAfter(now))
        .toList();
  }
}
