package dev.regent.node.observation.doctor.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DifferentSoftwareTest {
  private static final TimedReport ARBITER = Answers.of("arbiter", "", Map.of());
  private static final TimedReport ONE =
      Answers.having(
          "pg-1",
          Map.of("extension postgis", "3.5", "shared_preload_libraries", "pg_cron", "ICU", "153"));

  @Test
  void versionsAndLibrariesThatDifferAreOneFinding() {
    TimedReport other =
        Answers.having(
            "pg-2",
            Map.of("extension postgis", "3.4", "shared_preload_libraries", "", "ICU", "153"));

    assertThat(new DifferentSoftware().findings(List.of(ARBITER, ONE, other)))
        .extracting(Finding::problem)
        .containsExactly(
            "installed software differs between members: extension postgis (3.5 on pg-1, 3.4 on pg-2);"
                + " shared_preload_libraries (pg_cron on pg-1, none on pg-2)");
  }

  /** A member reports its own missing software, and earlier versions of Regent report none. */
  @Test
  void onlyWhatBothHaveIsCompared() {
    TimedReport silent = Answers.having("pg-2", Map.of());
    TimedReport without = Answers.having("pg-3", Map.of("ICU", "153"));

    assertThat(new DifferentSoftware().findings(List.of(ARBITER, ONE, silent, without))).isEmpty();
  }
}
