package dev.regent.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import dev.regent.core.simulation.engine.Trace;
import dev.regent.core.simulation.scenario.Scenario;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests the decision and the voter under faults that are drawn from seeds. {@code
 * -Dsimulation.seed=…} replays one seed, and the area {@code simulation} runs many more.
 */
@Execution(ExecutionMode.CONCURRENT)
class SimulatorTest {
  private static final Logger LOG = LoggerFactory.getLogger(SimulatorTest.class);
  private static final long SEEDS = Long.getLong("simulation.seeds", 1_000);
  private static final long FIRST = Long.getLong("simulation.first", 0);
  private static final @Nullable String SCENARIO = System.getProperty("simulation.scenario");
  private static final long SECONDS = Long.getLong("simulation.seconds", 120);

  @Test
  void noSeedViolatesAnInvariant() {
    Long one = Long.getLong("simulation.seed");
    if (one != null) {
      System.out.println(
          Exploration.describe(
              new Exploration.Failure(one, new IllegalStateException("not played yet")),
              setting(one)));
      return;
    }
    Exploration exploration = new Exploration(Mutation.NONE, SimulatorTest::setting);
    Optional<Exploration.Failure> failure =
        exploration.run(FIRST, SEEDS, Duration.ofSeconds(SECONDS));
    LOG.info("simulator: {}", exploration);
    failure.ifPresent(found -> fail(Exploration.describe(found, setting(found.seed()))));
    assertThat(exploration.seeds()).isPositive();
  }

  /** Otherwise a failure could not be reproduced. */
  @ParameterizedTest
  @ValueSource(longs = {1, 57, 119, 517, 778, 2030})
  void equalSeedsGiveEqualRuns(long seed) {
    Simulation.Result first = play(seed);
    assertThat(play(seed)).isEqualTo(first);
  }

  /** A system property can list scenarios, separated by commas, which the seeds play in turn. */
  private static SimulationSettings setting(long seed) {
    if (SCENARIO == null) {
      return SimulationSettings.of(seed);
    }
    String[] names = SCENARIO.split(",", -1);
    return SimulationSettings.of(seed, Scenario.valueOf(names[Math.floorMod(seed, names.length)]));
  }

  private static Simulation.Result play(long seed) {
    return Simulation.run(SimulationSettings.of(seed), Mutation.NONE, Trace.silent());
  }
}
