package dev.regent.node.observation.doctor.check;

import dev.regent.node.observation.environment.Stall;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Some stalls, and their description for the doctor. */
record StallSeries(List<Stall> stalls) {
  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

  /** Stalls whose times of day differ by less than this probably come from the same daily job. */
  private static final long SAME_TIME_MILLIS = Duration.ofMinutes(30).toMillis();

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm 'UTC'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("uuuu-MM-dd", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** Selects the stalls of these kinds, without outages. */
  static StallSeries of(List<Stall> all, Stall.Kind... kinds) {
    List<Stall.Kind> wanted = List.of(kinds);
    return new StallSeries(
        all.stream().filter(it -> wanted.contains(it.kind()) && !it.isOutage()).toList());
  }

  StallSeries atLeast(Duration limit) {
    return new StallSeries(stalls.stream().filter(it -> it.millis() >= limit.toMillis()).toList());
  }

  boolean isEmpty() {
    return stalls.isEmpty();
  }

  long count() {
    return stalls.stream().mapToLong(Stall::count).sum();
  }

  /** Returns the duration of the longest stall; 0 if there is none. */
  long longestMillis() {
    return isEmpty() ? 0 : longest().millis();
  }

  /**
   * Returns the number of days with a stall. The days are centered on the longest stall, so that an
   * incident around midnight counts once.
   */
  long days() {
    return isEmpty() ? 0 : days(stalls, longest());
  }

  private static long days(List<Stall> some, Stall center) {
    return some.stream().mapToLong(it -> daysBetween(center, it)).distinct().count();
  }

  private static long daysBetween(Stall from, Stall to) {
    return Math.floorDiv(to.atMillis() - from.atMillis() + DAY_MILLIS / 2, DAY_MILLIS);
  }

  private Stall longest() {
    return stalls.stream().max(Comparator.comparingLong(Stall::millis)).orElseThrow();
  }

  /** Returns a text such as "up to 2.1 s at about 02:00 UTC on 3 days". Requires a stall. */
  String describe() {
    Stall longest = longest();
    String seconds = String.format(Locale.ROOT, "%.1f s", longest.millis() / 1000.0);
    String time = TIME.format(longest.at());
    String date = DATE.format(longest.at());
    List<Stall> daily = stalls.stream().filter(it -> isAtSameTime(longest, it)).toList();
    if (days(daily, longest) > 1) {
      return "up to %s at about %s on %d days%s"
          .formatted(
              seconds,
              time,
              days(daily, longest),
              daily.size() < stalls.size() ? " and at other times" : "");
    }
    return stalls.size() == 1
        ? "%s at %s on %s".formatted(seconds, time, date)
        : "up to %s (the longest at %s on %s)".formatted(seconds, time, date);
  }

  private static boolean isAtSameTime(Stall one, Stall other) {
    long apart = other.atMillis() - one.atMillis() - daysBetween(one, other) * DAY_MILLIS;
    return Math.abs(apart) < SAME_TIME_MILLIS;
  }
}
