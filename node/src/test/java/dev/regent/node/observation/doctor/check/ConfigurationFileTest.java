package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.observation.status.Statuses;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConfigurationFileTest {
  private static final Config RIGHT = Statuses.config(7626);

  @Test
  void aMistakeThatWouldPreventTheNextStartIsReported() {
    Config wrong = ConfigFactory.parseString("regent.timing.lease = soon").withFallback(RIGHT);
    assertThat(new ConfigurationFile(() -> RIGHT, Optional::empty).findings()).isEmpty();
    assertThat(new ConfigurationFile(() -> wrong, Optional::empty).findings())
        .singleElement()
        .extracting(Finding::problem)
        .asString()
        .startsWith("this node would not start again with its configuration file: regent.timing");
  }

  @Test
  void aLineThatANodeOnlyToleratesIsReported() {
    Config ignored = ConfigFactory.parseString("replication.strict = true").withFallback(RIGHT);
    assertThat(new ConfigurationFile(() -> ignored, Optional::empty).findings())
        .singleElement()
        .extracting(Finding::problem)
        .asString()
        .endsWith("did you mean regent.replication.strict?");
  }

  @Test
  void settingsThatPostgresqlDoesNotHaveAreNamed() {
    Finding trouble =
        Finding.warning(ProblemCode.SETTINGS_REJECTED, "other settings", "correct them");
    assertThat(new ConfigurationFile(() -> RIGHT, () -> Optional.of(trouble)).findings())
        .containsExactly(
            Finding.warning(ProblemCode.SETTINGS_REJECTED, "other settings", "correct them"));
  }
}
