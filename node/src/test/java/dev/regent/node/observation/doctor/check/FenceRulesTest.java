package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FenceRulesTest {
  @Test
  void aChangeOfTheFenceRulesIsReportedForAnHour() {
    assertThat(new FenceRules(Optional::empty).findings()).isEmpty();
    assertThat(new FenceRules(() -> Optional.of(Duration.ofMinutes(59))).findings()).hasSize(1);
    assertThat(new FenceRules(() -> Optional.of(Duration.ofMinutes(61))).findings()).isEmpty();
  }
}
