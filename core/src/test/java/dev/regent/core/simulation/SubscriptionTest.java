package dev.regent.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No member is elected that lacks a change that a subscription has confirmed to its publisher. */
class SubscriptionTest {
  private static final long SEEDS = 10;

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ANY, names = ".*(SUBSCRIBER|SUBSCRIPTIONS).*")
  void aConfirmedChangeIsLostOnlyWithoutTheRule(Clause rule) {
    assertThat(firstViolation(rule, Mutation.NONE)).isEmpty();
    assertThat(firstViolation(rule, rule.without()))
        .hasValueSatisfying(it -> assertThat(it).startsWith("AcknowledgedWritesStay"));
  }

  private static Optional<String> firstViolation(Clause rule, Mutation mutation) {
    return new Exploration(mutation, seed -> SimulationSettings.of(seed, rule.scenario()))
        .run(0, SEEDS, Duration.ofMinutes(10))
        .map(failure -> failure.violation().getMessage());
  }
}
