package dev.regent.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.simulation.invariants.Violation;
import dev.regent.core.simulation.scenario.Scenario;
import dev.regent.testing.Area;
import dev.regent.testing.Exhaustive;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A rule whose removal goes undetected is either untested or unnecessary. */
@Execution(ExecutionMode.CONCURRENT)
@Exhaustive
@Area("simulation")
class ClauseTest {
  private static final Logger LOG = LoggerFactory.getLogger(ClauseTest.class);
  private static final long SEEDS = Long.getLong("simulation.clause.seeds", 1_000);

  /** This many seeds must pass while only one of the two clauses is broken. */
  private static final long QUIET = 40;

  /** This limit only stops a hang. The number of seeds decides the result. */
  private static final Duration LIMIT = Duration.ofMinutes(10);

  static Stream<Clause> clauses() {
    return Stream.of(Clause.values()).filter(clause -> clause.firstLine().isEmpty());
  }

  static Stream<Clause> secondLines() {
    return Stream.of(Clause.values()).filter(clause -> clause.firstLine().isPresent());
  }

  @ParameterizedTest
  @MethodSource("clauses")
  void theSimulatorDetectsTheRemovalOfAClause(Clause clause) {
    notices(clause.without(), clause.scenario(), clause.toString());
  }

  /** Either clause is sufficient, so the second is needed only if the first is missing. */
  @ParameterizedTest
  @MethodSource("secondLines")
  void theSimulatorDetectsTheRemovalOfABackupClauseOnceTheFirstIsRemoved(Clause clause) {
    Clause first = clause.firstLine().orElseThrow();
    passes(clause.without(), clause.scenario());
    passes(first.without(), clause.scenario());
    notices(clause.without(first), clause.scenario(), clause + " and " + first);
  }

  private static void notices(Mutation mutation, Scenario scenario, String missing) {
    Exploration exploration =
        new Exploration(mutation, seed -> SimulationSettings.of(seed, scenario));
    Optional<Exploration.Failure> found = exploration.run(0, SEEDS, LIMIT);
    assertThat(found)
        .as("%s missing, and %d seeds of %s go by", missing, exploration.seeds(), scenario)
        .isPresent();
    RuntimeException noticed = found.orElseThrow().violation();
    assertThat(noticed).as("%s missing", missing).isInstanceOf(Violation.class);
    LOG.info(
        "without {}, seed {} of {}: {}",
        missing,
        found.get().seed(),
        scenario,
        noticed.getMessage());
  }

  private static void passes(Mutation mutation, Scenario scenario) {
    Exploration exploration =
        new Exploration(mutation, seed -> SimulationSettings.of(seed, scenario));
    exploration
        .run(0, QUIET, LIMIT)
        .ifPresent(
            found -> {
              throw found.violation();
            });
  }
}
