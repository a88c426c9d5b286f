package dev.regent.core.simulation;

import static dev.regent.core.simulation.SimulationSettings.calm;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.simulation.Interruption.Sequence;
import dev.regent.testing.Area;
import dev.regent.testing.Exhaustive;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Every multi-step sequence completes after an interruption before any step on any member. */
@Execution(ExecutionMode.CONCURRENT)
@Exhaustive
class InterruptedSequencesTest {
  private static final Logger LOG = LoggerFactory.getLogger(InterruptedSequencesTest.class);
  private static final int MOST_STEPS = 200;

  @ParameterizedTest
  @EnumSource
  void everySequenceSurvivesAnInterruptionAtEveryStep(Sequence sequence) {
    interrupt(sequence, clusters(sequence).stream().limit(1));
  }

  @ParameterizedTest
  @EnumSource
  @Area("simulation")
  void everySequenceSurvivesAnInterruptionInLargerClusters(Sequence sequence) {
    interrupt(sequence, clusters(sequence).stream().skip(1));
  }

  /** Returns the clusters in which a sequence is interrupted, the smallest first. */
  private static List<SimulationSettings> clusters(Sequence sequence) {
    return switch (sequence) {
      case ADDITION -> List.of(calm(1, 3, 1, 1), calm(5, 4, 0, 2));
      case REMOVAL -> List.of(calm(2, 3, 1, 1), calm(2, 4, 0, 2));
      case BOOTSTRAP,
          ADOPTION,
          ELECTION,
          HANDOVER,
          SWITCHOVER,
          UPGRADE,
          RESTORE,
          SHRINK_AND_GROW,
          DEPARTURE,
          REJOIN ->
          List.of(calm(1, 2, 1, 1), calm(2, 3, 0, 1), calm(3, 3, 1, 2));
    };
  }

  private static void interrupt(Sequence sequence, Stream<SimulationSettings> clusters) {
    int cuts = clusters.mapToInt(each -> cuts(sequence, each)).sum();
    LOG.info("interrupted sequences: {} cut at {} places", sequence, cuts);
    assertThat(cuts).isGreaterThan(10);
  }

  private static int cuts(Sequence sequence, SimulationSettings setting) {
    int cuts = 0;
    for (int victim = 0; victim < setting.members().size(); victim++) {
      for (boolean nodeOnly : new boolean[] {false, true}) {
        int step = 1;
        while (step < MOST_STEPS
            && Simulation.interrupted(setting, sequence, victim, step, nodeOnly)) {
          step++;
        }
        cuts += step - 1;
      }
    }
    return cuts;
  }
}
