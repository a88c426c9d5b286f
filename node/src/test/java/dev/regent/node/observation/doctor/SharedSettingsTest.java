package dev.regent.node.observation.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.settings.WrittenSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SharedSettingsTest {
  private static final Config CONFIG =
      ConfigFactory.parseString(
          """
          regent {
            member = pg-1
            timing.lease = 1s
            postgres.settings { work_mem = 8MB, "app.key" = secret }
            postgres.data-directory = /srv/data
          }
          """);

  @Test
  void memberSpecificSettingsAreLeftOut() {
    assertThat(SharedSettings.of(WrittenSettings.of(CONFIG), true))
        .containsOnlyKeys(
            "regent.timing.lease",
            "regent.postgres.settings.work_mem",
            "regent.postgres.settings.app.key");
    assertThat(SharedSettings.of(WrittenSettings.of(CONFIG), false))
        .containsOnlyKeys("regent.timing.lease");
  }

  @Test
  void valuesAreSharedAsHashesThatRevealADifference() {
    Map<String, String> settings = SharedSettings.of(WrittenSettings.of(CONFIG), true);
    Config changed = ConfigFactory.parseString("regent.timing.lease = 2s").withFallback(CONFIG);

    assertThat(settings.values()).allMatch(value -> value.matches("[0-9a-f]{1,4}"));
    assertThat(SharedSettings.of(WrittenSettings.of(changed), true).get("regent.timing.lease"))
        .isNotEqualTo(settings.get("regent.timing.lease"));
  }
}
