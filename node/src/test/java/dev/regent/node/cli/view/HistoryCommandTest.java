package dev.regent.node.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.cli.FakeMember;
import dev.regent.node.cli.TypedCommand;
import dev.regent.node.observation.status.Statuses;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class HistoryCommandTest {
  /** The configuration also lists the member {@code a}, which the cluster does not have. */
  @Test
  void onlyASilentMemberOfTheClusterIsReported() throws IOException {
    String status =
        """
        {"members": [{"member": "s", "host": "127.0.0.1", "managementPort": 1}]}
        """;
    try (FakeMember own =
        FakeMember.telling(200, status).answers("/regent/history", 200, question -> "[]")) {
      TypedCommand history =
          TypedCommand.command((settings, written) -> 0, Statuses.config(own.port()), "history");

      assertThat(history.status()).isEqualTo(1);
      assertThat(history.err()).isEqualTo("regent: no answer from s\n");
    }
  }
}
