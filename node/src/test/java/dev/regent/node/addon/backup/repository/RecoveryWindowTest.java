package dev.regent.node.addon.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Applies pgBackRest's rule after each backup of a simulated schedule, with a retention of 14 days.
 */
class RecoveryWindowTest {
  private static final Instant START = Instant.parse("2031-01-01T01:00:00Z");
  private static final Optional<Duration> DAILY = Optional.of(Duration.ofDays(1));

  /** Each backup's label is the real day on which it was taken. */
  private final List<Backup> backups = new ArrayList<>();

  @Test
  void withACorrectClockTheLastFullBackupBeforeTheWindowIsTheOldest() {
    for (int day = 0; day < 60; day++) {
      backUp(day, 0, day % 7 == 0, DAILY);
      assertThat(oldestDay()).as("on day %d", day).isEqualTo(Math.max(0, day - 15) / 7 * 7);
    }
  }

  @ParameterizedTest
  @CsvSource({"30, 1", "-30, 1", "3650, 1", "-3650, 1", "30, 5", "-30, 5", "-10, 20", "10, 20"})
  void aJumpOfTheClockDeletesNothingInTheWindowAndTheExpiryResumes(int jump, int wrongDays) {
    for (int day = 0; day < 90; day++) {
      boolean isWrong = day >= 30 && day < 30 + wrongDays;
      backUp(day, isWrong ? jump : 0, day % 7 == 0 || day == 30 || day == 30 + wrongDays, DAILY);
      assertThat(oldestDay()).as("on day %d", day).isLessThanOrEqualTo(Math.max(0, day - 14));
    }
    assertThat(oldestDay()).isEqualTo(70);
  }

  @Test
  void manualMonthlyBackupsExpire() {
    for (int day = 0; day <= 300; day += 30) {
      backUp(day, 0, true, Optional.empty());
      assertThat(backups).hasSizeLessThanOrEqualTo(3);
    }
    assertThat(oldestDay()).isEqualTo(270);
  }

  private int oldestDay() {
    return Integer.parseInt(backups.getFirst().label());
  }

  private void backUp(int day, int clockError, boolean isFull, Optional<Duration> interval) {
    Instant now = START.plus(Duration.ofDays(day + clockError));
    backups.add(
        new Backup(
            Integer.toString(day),
            isFull ? "full" : "diff",
            new ArchivedSystem("1", 17),
            1,
            now,
            now,
            1,
            Lsn.ZERO,
            Lsn.ZERO,
            0,
            0,
            false,
            Optional.empty(),
            Optional.empty()));
    Instant limit = now.minus(Duration.ofDays(new RecoveryWindow(backups, interval).days(14, now)));
    backups.reversed().stream()
        .filter(it -> it.isFull() && it.stop().isBefore(limit))
        .findFirst()
        .ifPresent(kept -> backups.subList(0, backups.indexOf(kept)).clear());
  }
}
