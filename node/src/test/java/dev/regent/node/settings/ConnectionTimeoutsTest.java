package dev.regent.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.settings.ConnectionTimeouts.Keepalive;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionTimeoutsTest {
  @ParameterizedTest(name = "lease {0} ms, hold {1} s => {3} probes, {2} s apart")
  @CsvSource({
    "900, 10, 1, 12",
    "900, 0, 1, 3",
    "10000, 0, 1, 11",
    "10000, 10, 1, 21",
    "116000, 10, 1, 127",
    "116001, 10, 2, 65",
    "900, 100000000, 686, 127"
  })
  void keepalivesOutlastTheLeaseAndTheHoldTime(long lease, long hold, int interval, int count) {
    assertThat(
            new ConnectionTimeouts(Duration.ofMillis(lease), Duration.ofSeconds(hold)).sessions())
        .isEqualTo(new Keepalive(2, interval, count));
  }

  @ParameterizedTest(name = "lease {0} ms => WAL timeout {1} s")
  @CsvSource({"300, 14, 3, 3", "900, 14, 3, 3", "10000, 32, 21, 11"})
  void replicationOutlastsAStallOfThePrimary(long lease, int wal, int user, int probes) {
    ConnectionTimeouts timeouts =
        new ConnectionTimeouts(Duration.ofMillis(lease), Duration.ofSeconds(10));

    assertThat(timeouts.walTimeoutSeconds()).isEqualTo(wal);
    assertThat(timeouts.replicationUserTimeoutSeconds()).isEqualTo(user);
    assertThat(timeouts.replication()).isEqualTo(new Keepalive(2, 1, probes));
  }
}
