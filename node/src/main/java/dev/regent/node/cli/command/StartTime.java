package dev.regent.node.cli.command;

import dev.regent.node.runtime.Deadline;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.function.Supplier;

/** Parses and waits for a command's start time, using the local clock. */
public final class StartTime {
  /**
   * How often the clock is read while waiting. A single long sleep would end at the wrong time if
   * the clock were adjusted or the host suspended.
   */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** After a longer delay, the maintenance window may be over, or the clock may be wrong. */
  private static final Duration MAX_DELAY = Duration.ofMinutes(1);

  private StartTime() {}

  /**
   * Parses a time of day such as {@code 03:00}, which means its next occurrence, or a timestamp
   * such as {@code 2026-12-24T03:00} with an optional offset.
   *
   * @throws IllegalArgumentException if the text is invalid or the time is in the past
   */
  public static Instant parse(String text, ZonedDateTime now) {
    Instant time = parsed(text, now);
    if (time.isBefore(now.toInstant())) {
      throw new IllegalArgumentException(
          "%s is in the past: the local time is %s".formatted(text, now));
    }
    return time;
  }

  private static Instant parsed(String text, ZonedDateTime now) {
    try {
      if (!text.contains("T")) {
        ZonedDateTime today = now.with(LocalTime.parse(text));
        return (today.isBefore(now) ? today.plusDays(1) : today).toInstant();
      }
      return text.matches("(?s)[^T]*T.*(Z|[+-].*)")
          ? OffsetDateTime.parse(text).toInstant()
          : LocalDateTime.parse(text).atZone(now.getZone()).toInstant();
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "%s is not a valid time: use a format such as 03:00 or 2026-12-24T03:00".formatted(text),
          e);
    }
  }

  /** Blocks until the clock shows the given time. Returns false if it has jumped past that time. */
  public static boolean await(Instant time, Supplier<Instant> clock) throws InterruptedException {
    Deadline.none().await(POLL_INTERVAL, () -> !clock.get().isBefore(time));
    return clock.get().isBefore(time.plus(MAX_DELAY));
  }
}
