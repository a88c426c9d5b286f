package dev.regent.node.http.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.http.Observations;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthPolicyTest {
  @ParameterizedTest
  @CsvSource({"sync, false", "read-only-sync, false", "async, false", "replica, true"})
  void aStandbyWhoseReplayIsNotAwaitedIsOnlyAReplica(String check, boolean passes) {
    assertThat(new HealthPolicy(0).passes(check, Map.of(), Observations.notAwaited()))
        .isEqualTo(passes);
  }
}
