package dev.regent.node.observation.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.observation.status.Statuses;
import java.time.Duration;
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
}
