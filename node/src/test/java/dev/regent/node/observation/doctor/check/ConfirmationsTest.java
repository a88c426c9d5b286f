package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
import org.junit.jupiter.api.Test;

class ConfirmationsTest {
  private static final CurrentMembers TWO_DATABASES =
      Statuses.currentMembers(Statuses.settings(7626));

  @Test
  void requiringMoreConfirmationsThanStandbysIsReported() {
    assertThat(new Confirmations(() -> 1, TWO_DATABASES).findings()).isEmpty();
    assertThat(new Confirmations(() -> 2, TWO_DATABASES).findings()).hasSize(1);
  }

  @Test
  void theOnlyDataMemberOfARemoteSiteIsNotReported() {
    NodeSettings settings =
        SettingsReader.read(
            ConfigFactory.parseString(
                    """
                    regent.members = [
                      {name = s, role = data, host = 127.0.0.2}
                      {name = t, role = data, host = 127.0.0.3}
                      {name = a, role = arbiter, host = 127.0.0.4}
                      {name = p, role = data, host = 127.0.0.1, site = b}
                    ]
                    """)
                .withFallback(Statuses.config(7626)));
    CurrentMembers there = Statuses.currentMembers(settings);
    assertThat(there.inMySite().members()).hasSize(1);
    assertThat(new Confirmations(() -> 1, there).findings()).isEmpty();
  }
}
