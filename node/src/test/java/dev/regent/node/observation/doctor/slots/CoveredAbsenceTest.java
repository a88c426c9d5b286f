package dev.regent.node.observation.doctor.slots;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.replication.WalRate;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class CoveredAbsenceTest {
  private final WalRate rate = new WalRate();
  private final CoveredAbsence check =
      new CoveredAbsence(
          sql -> completedStage(List.of(List.of("max_slot_wal_keep_size", "2048"))),
          rate::bytesPerSecond);
  private long position;
  private Duration now = Duration.ZERO;

  private void write(long bytesPerSecond, int minutes, boolean inRecovery) {
    for (int second = 0; second < 60 * minutes; second++) {
      position += bytesPerSecond;
      now = now.plusSeconds(1);
      rate.seen(
          new ReplicationView(
              inRecovery, 1, new Lsn(position), List.of(), false, Lsn.ZERO, Lsn.ZERO),
          now.toNanos());
    }
  }

  @Test
  void theHintFollowsThePresentRateOfThePrimary() {
    assertThat(check.findings()).isEmpty();
    write(100 << 20, 30, false);
    assertThat(check.findings().getFirst().problem()).contains("absence of less than 1 min");

    write(5 << 20, 11, false);
    assertThat(check.findings().getFirst().problem())
        .isEqualTo(
            "max_slot_wal_keep_size = 2048MB covers a member's absence of 6 min, at the present"
                + " rate of 300 MB of WAL per minute");
    assertThat(check.findings().getFirst().tone()).isEqualTo(Tone.GOOD);

    write(5 << 20, 1, true);
    assertThat(check.findings()).as("a standby").isEmpty();
    write(1000, 11, false);
    assertThat(check.findings()).as("a quiet database").isEmpty();
  }
}
