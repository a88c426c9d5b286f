package dev.regent.docker.operations;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One operation with its random choices. Its text, such as {@code SWITCHOVER:17}, replays it.
 *
 * @param isInterrupted whether a fault strikes during the command; the text then ends with "+"
 */
record Step<O extends Mode.Kind>(O operation, int seed, boolean isInterrupted) {
  /** Returns a sequence in which no operation repeats before all have had their turn. */
  static <O extends Mode.Kind> List<Step<O>> sequence(
      long seed, int length, Collection<O> operations) {
    Random random = new Random(seed);
    List<Step<O>> steps = new ArrayList<>();
    while (steps.size() < length) {
      List<O> round = new ArrayList<>(operations);
      Collections.shuffle(round, random);
      for (O each : round) {
        steps.add(new Step<>(each, random.nextInt(1000), each.isTask() && random.nextBoolean()));
      }
    }
    return List.copyOf(steps.subList(0, length));
  }

  static <O extends Mode.Kind> List<Step<O>> parse(String text, Function<String, O> named) {
    List<Step<O>> steps = new ArrayList<>();
    for (String each : text.split(",", -1)) {
      String[] parts = each.split("[:+]", -1);
      steps.add(new Step<>(named.apply(parts[0]), Integer.parseInt(parts[1]), each.endsWith("+")));
    }
    return steps;
  }

  static String format(List<? extends Step<?>> steps) {
    return steps.stream().map(Step::toString).collect(Collectors.joining(","));
  }

  @Override
  public String toString() {
    return operation + ":" + seed + (isInterrupted ? "+" : "");
  }
}
