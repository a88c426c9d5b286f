package dev.regent.node.addon.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadPaceTest implements ReadPace.Time {
  private long now;
  private long rate = 64_000_000;

  @ParameterizedTest
  @CsvSource({"256000, false, 4", "8192, false, 1", "256000, true, 32"})
  void aThousandReadsTakeTheirTime(long bytes, boolean isBusy, double seconds) throws Exception {
    ReadPace pace = new ReadPace(() -> rate, () -> isBusy, this);
    for (int read = 0; read < 1000; read++) {
      assertThat(pace.throttle(bytes)).isTrue();
    }
    assertThat(now / 1e9).isCloseTo(seconds, within(0.05));
  }

  @Test
  void aSlowDiskIsNotFollowedByABurst() throws Exception {
    ReadPace pace = new ReadPace(() -> rate, () -> false, this);
    now = 60_000_000_000L;
    for (int read = 0; read < 1000; read++) {
      assertThat(pace.throttle(64_000)).isTrue();
    }
    assertThat(now / 1e9).isCloseTo(61, within(0.05));
  }

  @Test
  void stopsWithinAQuarterOfASecond() throws Exception {
    ReadPace pace = new ReadPace(() -> rate, () -> false, this);
    assertThat(pace.throttle(16_000_000)).isTrue();
    rate = 0;
    assertThat(pace.throttle(1)).isFalse();
  }

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public void sleep(long nanos) {
    now += nanos;
  }
}
