package dev.regent.node.observation.doctor.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DifferentSettingsTest {
  private static final TimedReport ARBITER = Answers.of("arbiter", "", Map.of("lease", "1s"));

  @Test
  void postgresSettingsThatAnArbiterLacksAreNotDifferences() {
    TimedReport data = Answers.of("pg-1", "17.9", Map.of("lease", "1s", "work_mem", "8MB"));

    assertThat(new DifferentSettings().findings(List.of(ARBITER, data))).isEmpty();
  }

  @Test
  void settingsThatDifferInTheSameWayAreOneFinding() {
    TimedReport one = Answers.of("pg-1", "17.9", Map.of("lease", "2s", "work_mem", "8MB"));
    TimedReport other = Answers.of("pg-2", "17.9", Map.of("lease", "1s", "a", "1"));

    assertThat(new DifferentSettings().findings(List.of(ARBITER, one, other)))
        .extracting(Finding::problem)
        .containsExactly(
            "settings differ, with one value on pg-1, another on pg-2: a, work_mem",
            "settings differ, with one value on arbiter and pg-2, another on pg-1: lease");
  }
}
