package dev.regent.node.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.cli.FakeMember;
import dev.regent.node.cli.TypedCommand;
import dev.regent.node.observation.status.Statuses;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * {@code regent status --member} finds members by the cluster state, which may know more than the
 * configuration.
 */
class StatusCommandTest {
  private FakeMember own;
  private FakeMember other;

  @BeforeEach
  void start() throws Exception {
    other = FakeMember.telling(200, "{\"answeredBy\": \"the other\"}");
    own =
        FakeMember.telling(
            200,
            """
            {"members": [
              {"member": "p", "host": "127.0.0.9", "managementPort": 1},
              {"member": "s", "host": "127.0.0.1", "managementPort": %1$d},
              {"member": "d", "host": "127.0.0.1", "managementPort": %1$d},
              {"member": "e", "host": "127.0.0.1"}]}
            """
                .formatted(other.port()));
  }

  @AfterEach
  void stop() {
    own.close();
    other.close();
  }

  @Test
  void anAddedMemberIsAskedAtItsRecordedAddress() {
    assertThat(status("d").out()).contains("the other");
  }

  @Test
  void theRecordedAddressOverridesTheConfiguredOne() {
    assertThat(status("s").out()).contains("the other");
  }

  @Test
  void theLocalMemberIsAskedOverLoopback() {
    assertThat(status("p").out()).contains("127.0.0.9");
  }

  @Test
  void aMemberWithoutAKnownAddressIsRejected() {
    assertThat(status("e").status()).isEqualTo(2);
    assertThat(status("e").err()).startsWith("--member e: the members are p, s, a, d");
  }

  private TypedCommand status(String member) {
    return TypedCommand.command(
        (settings, written) -> 0,
        Statuses.config(own.port()),
        "status",
        "--json",
        "--member",
        member);
  }
}
