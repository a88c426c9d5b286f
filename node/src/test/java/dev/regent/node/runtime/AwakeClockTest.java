package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class AwakeClockTest {
  private static final long START = Long.MAX_VALUE - 5; // The clock overflows during the test.

  private final AwakeClock clock = new AwakeClock(START);

  @Test
  void theClockFollowsRealTimeWhileTheProcessRuns() {
    for (long now = 0; now < 2000; now += 200) {
      clock.tick(after(now));
      assertThat(clock.at(after(now + 150))).isEqualTo(after(now + 150));
    }
  }

  /** The first caller detects the pause, before any tick. */
  @Test
  void aLongPauseAdvancesTheClockOnlySlightly() {
    clock.tick(after(100));

    assertThat(clock.at(after(60_000))).isEqualTo(after(700));

    clock.tick(after(60_000));
    assertThat(clock.at(after(60_050))).isEqualTo(after(750));
  }

  private static long after(long millis) {
    return START + Duration.ofMillis(millis).toNanos();
  }
}
