package dev.regent.node.addon.backup.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.catalog.Formats;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TargetTimeTest {
  @ParameterizedTest
  @CsvSource({
    "2026-12-20 15:04:05+01, 2026-12-20T14:04:05Z",
    "2026-12-20 15:04:05.123456-0330, 2026-12-20T18:34:05.123456Z",
    "2026-12-20T14:04:05.123456789Z, 2026-12-20T14:04:05.123456Z",
    "2026-12-20 15:04:05 UTC, 2026-12-20T15:04:05Z",
    "2026-12-20 15:04 Europe/Berlin, 2026-12-20T14:04:00Z"
  })
  void readsATimeWithAZoneAndWhatRegentPrints(String text, Instant time) {
    assertThat(new TargetTime().convert(text)).isEqualTo(time);
    assertThat(new TargetTime().convert(Formats.time(time))).isEqualTo(time);
  }

  @ParameterizedTest
  @CsvSource({
    "2026-12-20 15:04:05, has no time zone",
    "2026-12-20 15:04:05 CST, ambiguous",
    "2026-10-25 02:30 Europe/Berlin, daylight saving",
    "2026-02-30 10:00Z, not a valid time",
    "yesterday, not a valid time"
  })
  void rejectsATimeThatWouldNeedAGuess(String text, String message) {
    assertThatThrownBy(() -> new TargetTime().convert(text)).hasMessageContaining(message);
  }
}
