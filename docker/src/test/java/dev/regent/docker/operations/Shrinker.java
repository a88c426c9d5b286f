package dev.regent.docker.operations;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Shortens a failing sequence. Each attempt needs a new cluster, so large cuts are tried first. */
final class Shrinker {
  private Shrinker() {}

  /** Returns the shortest sequence found that still fails. The last step is always kept. */
  static <T> List<T> shrink(List<T> failing, Predicate<List<T>> fails, BooleanSupplier hasTime) {
    List<T> shortest = failing;
    for (int cut = failing.size() - 1; cut > 0; cut /= 2) {
      int from = 0;
      while (from < shortest.size() - 1 && hasTime.getAsBoolean()) {
        List<T> candidate = new ArrayList<>(shortest);
        candidate.subList(from, Math.min(from + cut, shortest.size() - 1)).clear();
        if (fails.test(candidate)) {
          shortest = candidate;
        } else {
          from += cut;
        }
      }
    }
    return shortest;
  }
}
