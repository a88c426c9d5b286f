package dev.regent.node.addon.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ScanPauseTest {
  @Test
  void aVerySlowFirstScanIsNotRepeatedSoon() {
    assertThat(new ScanPause().recordScan(8_000_000_000L)).hasMinutes(10);
  }

  @Test
  void onlyRepeatedSlowScansProlongThePause() {
    ScanPause pauses = new ScanPause();
    assertThat(
            LongStream.of(5000, 10, 5000, 1000, 60_000, 60_000)
                .map(millis -> pauses.recordScan(millis * 1_000_000).toSeconds())
                .toArray())
        .containsExactly(15, 15, 15, 200, 200, 3600);
  }
}
