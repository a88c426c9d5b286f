package dev.regent.node.observation.doctor.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.observation.doctor.Report;
import dev.regent.protocol.status.Finding;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DifferentArchitecturesTest {
  private static TimedReport on(String member, String architecture) {
    return Answers.having(member, Map.of(Report.ARCHITECTURE, architecture));
  }

  @Test
  void x86AndArmAreOneFinding() {
    List<TimedReport> answers = List.of(on("pg-1", "x86_64"), on("pg-2", "aarch64"));

    assertThat(new DifferentArchitectures().findings(answers))
        .extracting(Finding::problem)
        .singleElement()
        .asString()
        .contains("pg_trgm", "x86_64 on pg-1, aarch64 on pg-2");
    assertThat(new DifferentSoftware().findings(answers)).isEmpty();
  }

  @Test
  void architecturesThatSortAlikeAndArbitersAreNoProblem() {
    List<TimedReport> answers =
        List.of(
            on("pg-1", "powerpc64le"), on("pg-2", "aarch64"), Answers.having("arbiter", Map.of()));

    assertThat(new DifferentArchitectures().findings(answers)).isEmpty();
  }
}
