package dev.regent.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.report.StatusBuilder;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.LegacyText;
import org.junit.jupiter.api.Test;

class PhaseCodeTest {
  /** Members of 0.3.0 and earlier ignore the code and match on the first words of the text. */
  @Test
  void theTextOfEachPhaseImpliesItsCode() {
    SampleStates.states()
        .forEach(
            (name, node) -> {
              MemberStatus status = StatusBuilder.of(node.rules(), node.state(), node.now());
              assertThat(LegacyText.phaseCode(status.phase()))
                  .as(name)
                  .isEqualTo(status.phaseCode());
            });
  }
}
