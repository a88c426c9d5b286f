package dev.regent.docker.operations;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One operation with its random choices. Its text, such as {@code SWITCHOVER:17}, replays it.
 *
 * @param isInterrupted whether a fault strikes during the command; the text then ends with "+"
 */
record Step(Operation operation, int seed, boolean isInterrupted) {
  /** Returns a sequence in which no operation repeats before all have had their turn. */
  static List<Step> sequence(long seed, int length, Collection<Operation> operations) {
    Random random = new Random(seed);
    List<Step> steps = new ArrayList<>();
    while (steps.size() < length) {
      List<Operation> round = new ArrayList<>(operations);
      Collections.shuffle(round, random);
      for (Operation each : round) {
        steps.add(new Step(each, random.nextInt(1000), each.isTask() && random.nextBoolean()));
      }
    }
    return List.copyOf(steps.subList(0, length));
  }

  static List<Step> parse(String text) {
    return Stream.of(text.split(",")).map(Step::parseOne).toList();
  }

  private static Step parseOne(String text) {
    String[] parts = text.split("[:+]", -1);
    return new Step(Operation.valueOf(parts[0]), Integer.parseInt(parts[1]), text.endsWith("+"));
  }

  static String format(List<Step> steps) {
    return steps.stream().map(Step::toString).collect(Collectors.joining(","));
  }

  @Override
  public String toString() {
    return operation + ":" + seed + (isInterrupted ? "+" : "");
  }
}
