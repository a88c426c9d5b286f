package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class UnsafeCommitsTest {
  @Test
  void eachCaveatIsReportedWithItsRemedy() {
    List<Finding> caveats =
        List.of(Finding.warning(ProblemCode.SETTINGS_REJECTED, "off for role app", "ALTER ROLE …"));

    assertThat(new UnsafeCommits(() -> CompletableFuture.completedStage(caveats)).findings())
        .containsExactly(
            Finding.warning(ProblemCode.SETTINGS_REJECTED, "off for role app", "ALTER ROLE …"));
  }
}
