package dev.regent.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartTimeTest {
  private static final ZonedDateTime NOW =
      ZonedDateTime.parse("2026-12-20T12:00:00+01:00[Europe/Berlin]");

  @ParameterizedTest
  @CsvSource({
    "12:30,                2026-12-20T11:30:00Z",
    "03:00,                2026-12-21T02:00:00Z",
    "2026-12-24T03:00,     2026-12-24T02:00:00Z",
    "2026-12-24T03:00Z,    2026-12-24T03:00:00Z",
    "2026-12-24T03:00+05:30, 2026-12-23T21:30:00Z"
  })
  void aTimeWithoutAnOffsetIsLocalTime(String text, Instant expected) {
    assertThat(StartTime.parse(text, NOW)).isEqualTo(expected);
  }

  @Test
  void anInvalidOrPastTimeIsRejected() {
    assertThatThrownBy(() -> StartTime.parse("soon", NOW))
        .hasMessageContaining("is not a valid time");
    assertThatThrownBy(() -> StartTime.parse("2026-12-20T11:59", NOW))
        .hasMessageContaining("in the past");
  }

  @ParameterizedTest
  @CsvSource({"PT1S, true", "P30D, false"})
  void aClockThatJumpsPastTheTimeStartsNothing(Duration late, boolean starts)
      throws InterruptedException {
    Instant time = NOW.toInstant();

    assertThat(StartTime.await(time, () -> time.plus(late))).isEqualTo(starts);
  }
}
