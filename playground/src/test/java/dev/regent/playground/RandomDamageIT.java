package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.DamageTrial.Outcome;
import dev.regent.testing.Area;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Damages a file of one member, of two members, or of the source of a clone. Every row that a
 * member still had must remain, at least in data that is set aside. Whenever PostgreSQL notices the
 * damage of one member, the cluster must become redundant again with every acknowledged row, or the
 * doctor must name the file and a command that works. {@code damage.seed} and a damage's number
 * determine what is damaged, but not the timing. {@code damage.also} lists further numbers, which
 * run first, and {@code damage.group} selects one group of files.
 */
@OnPlayground(patient = true)
@Area("random-faults")
final class RandomDamageIT {
  private static final long SEED = Long.getLong("damage.seed", 1);
  private static final int FIRST = Integer.getInteger("damage.first", 1);
  private static final int COUNT = Integer.getInteger("damage.count", 200);

  @Test
  void theClusterRepairsADamagedMemberOrTheDoctorSaysHow() throws Exception {
    OnPlayground wanted = RandomDamageIT.class.getAnnotation(OnPlayground.class);
    Map<Outcome, Integer> counts = new EnumMap<>(Outcome.class);
    List<String> failures = new ArrayList<>();
    Deque<Integer> numbers = new ArrayDeque<>();
    Pattern.compile("\\d+")
        .matcher(System.getProperty("damage.also", ""))
        .results()
        .forEach(found -> numbers.add(Integer.valueOf(found.group())));
    IntStream.range(FIRST, FIRST + COUNT).forEach(numbers::add);
    int total = numbers.size();
    while (!numbers.isEmpty()) {
      int number;
      DamageTrial trial = new DamageTrial(wanted);
      DamageTrial.Result result;
      try {
        trial.prepare();
        do {
          number = numbers.remove();
          long begun = System.nanoTime();
          result = trial.run(new Random(new SplittableRandom(SEED << 32 | number).nextLong()));
          counts.merge(result.outcome(), 1, Integer::sum);
          System.out.printf(
              "damage %d: %s in %d s: %s%n",
              number,
              result.outcome(),
              (System.nanoTime() - begun) / 1_000_000_000,
              result.description());
        } while (result.isReusable() && !numbers.isEmpty());
      } catch (Exception | AssertionError e) {
        trial.keepEvidence();
        throw e;
      }
      if (result.outcome() == Outcome.NEITHER) {
        failures.add(
            "-Ddamage.seed=%d -Ddamage.first=%d -Ddamage.count=1: %s"
                .formatted(SEED, number, result.description()));
        trial.keepEvidence();
      } else {
        trial.close();
      }
    }
    System.out.printf(
        "%d damages with seed %d: %d repaired, %d reported, %d unnoticed, %d failed; %s%n",
        total,
        SEED,
        sum(counts, Outcome.REPAIRED, Outcome.REPAIRED_EARLY),
        sum(counts, Outcome.ADVISED, Outcome.REPORTED),
        sum(counts, Outcome.UNNOTICED, Outcome.UNNOTICED_WITH_MISSING_ROWS),
        failures.size(),
        counts);

    assertThat(failures).isEmpty();
  }

  private static int sum(Map<Outcome, Integer> counts, Outcome first, Outcome second) {
    return counts.getOrDefault(first, 0) + counts.getOrDefault(second, 0);
  }
}
