package dev.regent.node.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestartWatchTest {
  private long now;

  @ParameterizedTest
  @CsvSource({
    "standby, standby, FOLLOWING",
    "standby, standby, WAITING_FOR_PRIMARY",
    "standby, primary, ACCEPTING_CLIENTS",
    "primary, primary, ACCEPTING_CLIENTS",
    "primary, primary, BLOCKING_CLIENTS"
  })
  void aMemberThatKeepsRunningHasCancelledItsRestart(String before, String role, String phase)
      throws IOException {
    RestartWatch watch = watch(before);
    ClusterStatus running = status(role, phase, true, 1);
    assertThat(watch.recordAndCheckEnd(running)).isFalse();
    elapse(4);
    assertThat(watch.recordAndCheckEnd(running)).isFalse();
    elapse(1);
    assertThat(watch.recordAndCheckEnd(running)).isTrue();
    assertThat(watch.isBack(running)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"standby, POSTGRES_STARTING", "standby, UNREACHABLE", "primary, HANDING_OVER"})
  void aSlowRestartIsNotTakenForACancelledOne(String role, String phase) throws IOException {
    RestartWatch watch = watch(role);
    ClusterStatus running = status("standby", "FOLLOWING", true, 1);
    assertThat(watch.recordAndCheckEnd(running)).isFalse();
    for (int minute = 0; minute < 2; minute++) {
      elapse(60);
      assertThat(watch.recordAndCheckEnd(status(role, phase, false, 1))).isFalse();
    }
    assertThat(watch.recordAndCheckEnd(running)).isFalse();

    ClusterStatus back = status("standby", "FOLLOWING", true, 2);
    assertThat(watch.recordAndCheckEnd(back)).isTrue();
    assertThat(watch.isBack(back)).isTrue();
  }

  @Test
  void aStandbyThatTakesOverAfterItsRestartIsBack() throws IOException {
    assertThat(watch("standby").isBack(status("primary", "ACCEPTING_CLIENTS", true, 2))).isTrue();
  }

  @Test
  void aFormerPrimaryIsBackOnlyWhenItIsReady() throws IOException {
    assertThat(watch("primary").recordAndCheckEnd(status("standby", "FOLLOWING", false, 2)))
        .isFalse();
  }

  private void elapse(int seconds) {
    now += Duration.ofSeconds(seconds).toNanos();
  }

  private RestartWatch watch(String role) throws IOException {
    return new RestartWatch(status(role, "UNKNOWN", true, 1).members().getFirst(), () -> now);
  }

  private static ClusterStatus status(String role, String phase, boolean isReady, int starts)
      throws IOException {
    String json =
        """
        {"members": [{"member": "m", "role": "%s", "phaseCode": "%s", "ready": %s, "starts": %d}]}
        """
            .formatted(role, phase, isReady, starts);
    return PlainJson.mapper().readValue(json, ClusterStatus.class);
  }
}
