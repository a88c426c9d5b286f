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
 * -Dsimulation.seed=…} replays one seed, and {@code -Dsimulation.seconds=…} searches for that time
 * instead of playing a fixed number of seeds.
 */
@Execution(ExecutionMode.CONCURRENT)
class SimulatorTest {
  private static final Logger LOG = LoggerFactory.getLogger(SimulatorTest.class);
  private static final long SEEDS = Long.getLong("simulation.seeds", 300);
  private static final long FIRST = Long.getLong("simulation.first", 0);
  private static final @Nullable String SCENARIO = System.getProperty("simulation.scenario");
  private static final @Nullable Long SECONDS = Long.getLong("simulation.seconds");

  /** Only the number of seeds ends a run with fixed seeds, however slow the machine is. */
  private static final Duration UNLIMITED = Duration.ofDays(365);

  @Test
  void noSeedViolatesAnInvariant() {
    Long one = Long.getLong("simulation.seed");
    if (one != null) {
      replay(one);
      return;
    }
    Exploration exploration = new Exploration(Mutation.NONE, SimulatorTest::setting);
    Optional<Exploration.Failure> failure =
        SECONDS == null
            ? exploration.run(FIRST, SEEDS, UNLIMITED)
            : exploration.run(FIRST, Integer.MAX_VALUE, Duration.ofSeconds(SECONDS));
    LOG.info("simulator: {}", exploration);
    failure.ifPresent(found -> fail(Exploration.describe(found, setting(found.seed()))));
    assertThat(exploration.seeds()).isGreaterThanOrEqualTo(SECONDS == null ? SEEDS : 1);
  }

  /** Prints the seed's trace, and fails if the seed violates an invariant. */
  private static void replay(long seed) {
    Optional<Exploration.Failure> failure =
        new Exploration(Mutation.NONE, SimulatorTest::setting).run(seed, 1, UNLIMITED);
    System.out.println(
        Exploration.describe(
            failure.orElse(new Exploration.Failure(seed, new IllegalStateException("passed"))),
            setting(seed)));
    failure.ifPresent(found -> fail("seed %d fails".formatted(seed), found.violation()));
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
