package dev.regent.node.addon.backup.repository;

import dev.regent.node.addon.backup.catalog.Backup;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Determines how far back the backups must reach, without trusting the clock. The age of a backup
 * is the sum of the steps from each backup to the next one, and to the present. A step counts for
 * little more than the usual interval, because a longer one may be a jump of the clock. After a
 * real pause in the backups, the older ones are therefore kept longer.
 *
 * @param backups the backups in the order in which they were taken
 * @param interval the time between scheduled backups; empty if none are scheduled
 */
record RecoveryWindow(List<Backup> backups, Optional<Duration> interval) {
  private static final Duration UNSCHEDULED_INTERVAL = Duration.ofDays(1);

  /**
   * Returns the retention to give to pgBackRest, which deletes everything before the last full
   * backup that appears to be older than that.
   */
  long days(long configured, Instant now) {
    Duration retention = Duration.ofDays(configured);
    Duration limit = usualStep().multipliedBy(5).dividedBy(4);
    long days = configured;
    Duration age = Duration.ZERO;
    Instant later = now;
    for (Backup backup : backups.reversed()) {
      long step = Duration.between(backup.stop(), later).toSeconds();
      age = age.plusSeconds(Math.clamp(step, -limit.toSeconds(), limit.toSeconds()));
      later = backup.stop();
      if (backup.isFull()) {
        Duration apparentAge = Duration.between(backup.stop(), now);
        if (age.compareTo(retention) > 0 && apparentAge.compareTo(retention) > 0) {
          break;
        }
        // The extra minute covers the time until pgBackRest reads the clock.
        days = Math.max(days, apparentAge.plusMinutes(1).toDays() + 1);
      }
    }
    return days;
  }

  /** Backups may be further apart than the schedule says, because they are slow or manual. */
  private Duration usualStep() {
    List<Duration> steps =
        IntStream.range(1, backups.size())
            .mapToObj(i -> Duration.between(backups.get(i - 1).stop(), backups.get(i).stop()))
            .sorted()
            .toList();
    Duration median = steps.size() < 2 ? Duration.ZERO : steps.get((steps.size() - 1) / 2);
    return Collections.max(List.of(median, interval.orElse(UNSCHEDULED_INTERVAL)));
  }
}
