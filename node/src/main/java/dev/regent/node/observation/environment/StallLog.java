package dev.regent.node.observation.environment;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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
    Instant oldest = clock.get().minus(RETENTION);
    stalls.updateAndGet(
        before -> {
          List<Stall> all = new ArrayList<>(before);
          more.forEach(stall -> merge(all, stall));
          all.removeIf(stall -> stall.at().isBefore(oldest));
          return List.copyOf(all.subList(Math.max(0, all.size() - MAX_ENTRIES), all.size()));
        });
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

  /** Returns the stalls of this period, which ends now. */
  List<Stall> within(Duration period) {
    Instant oldest = clock.get().minus(period);
    return requireNonNull(stalls.get()).stream()
        .filter(stall -> !stall.at().isBefore(oldest))
        .toList();
  }
}
