package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.observation.status.Statuses;
import dev.regent.node.settings.NodeSettings.Hooks;
import dev.regent.protocol.status.Finding;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HostNamesTest {
  @Test
  void anUnresolvableHostOfAHookIsReported() {
    Hooks hooks =
        new Hooks(
            Duration.ofSeconds(1),
            Map.of(
                "outage",
                "https://pager.invalid/",
                "access",
                "http://127.0.0.1:80/",
                "start",
                "true"));

    assertThat(
            new HostNames(Statuses.currentMembers(Statuses.settings(7626)), () -> hooks).findings())
        .extracting(Finding::problem)
        .containsExactly("the host name pager.invalid cannot be resolved");
  }
}
