package dev.regent.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ImpliedSettingsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  @Test
  void theDefaultsImplyNothing() {
    ImpliedSettings implied = new ImpliedSettings(SECOND);

    assertThat(implied.synchronousCommit("remote_apply")).isEqualTo("remote_apply");
    assertThat(implied.addedTo(Map.of())).isEmpty();
  }

  @Test
  void longQueriesGetFeedbackAndCommitsDoNotWaitForReplay() {
    ImpliedSettings implied = new ImpliedSettings(Duration.ofMinutes(10));

    assertThat(implied.synchronousCommit("remote_apply")).isEqualTo("on");
    assertThat(implied.synchronousCommit("local")).isEqualTo("local");
    assertThat(implied.addedTo(Map.of()))
        .isEqualTo(
            Map.of(
                "max_standby_streaming_delay",
                "600000ms",
                "max_standby_archive_delay",
                "600000ms",
                "hot_standby_feedback",
                "on"));
    assertThat(implied.addedTo(Map.of("Hot_Standby_Feedback", "off")))
        .doesNotContainKey("hot_standby_feedback");
  }
}
