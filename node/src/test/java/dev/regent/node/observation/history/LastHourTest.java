package dev.regent.node.observation.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.observation.status.Incident;
import dev.regent.node.observation.status.Statuses;
import dev.regent.protocol.status.ReplayStatus;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LastHourTest {

  @Test
  void pointsOlderThanAnHourAreDropped() {
    LastHour hour = new LastHour();
    for (int minute = 0; minute < 90; minute++) {
      hour.add(Statuses.status(Statuses.primary(true)), Duration.ofMinutes(minute).toMillis());
    }
    assertThat(hour.points()).hasSize(61);
    assertThat(hour.points().getLast().members().getFirst().lsn()).contains("0/3000148");
  }

  @Test
  void aPointHasTheWalThatIsNotReplayed() {
    Optional<ReplayStatus> replay = Optional.of(new ReplayStatus(1 << 25, Optional.empty()));
    LastHour hour = new LastHour();
    hour.add(new Incident().change(Statuses.S, it -> it.replay(replay)).seenBy(Statuses.A));

    assertThat(hour.points().getFirst().members().get(1).replay()).isEqualTo(replay);
  }

  @Test
  void pointsOfAClockThatWasAheadAreDroppedAfterItsCorrection() {
    LastHour hour = new LastHour();
    hour.add(Statuses.status(Statuses.primary(true)), Duration.ofDays(30).toMillis());
    for (int minute = 0; minute < 90; minute++) {
      hour.add(Statuses.status(Statuses.primary(true)), Duration.ofMinutes(minute).toMillis());
    }

    assertThat(hour.points()).hasSize(61);
  }
}
