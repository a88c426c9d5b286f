package dev.regent.node.observation.doctor.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PostgresVersionsTest {
  private static final TimedReport ARBITER = Answers.of("arbiter", "", Map.of());
  private static final TimedReport NEWER = Answers.of("pg-1", "17.9", Map.of());
  private static final TimedReport OLDER = Answers.of("pg-2", "17.8", Map.of());

  @Test
  void anArbiterIsLeftOutOfTheVersionComparison() {
    assertThat(new PostgresVersions().findings(List.of(ARBITER, NEWER))).isEmpty();
  }

  @Test
  void differentMinorVersionsAreReported() {
    assertThat(new PostgresVersions().findings(List.of(ARBITER, NEWER, OLDER)))
        .extracting(Finding::problem)
        .containsExactly("PostgreSQL's version differs: 17.9 on pg-1, 17.8 on pg-2");
  }
}
