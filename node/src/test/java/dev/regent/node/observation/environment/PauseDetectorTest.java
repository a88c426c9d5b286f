package dev.regent.node.observation.environment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PauseDetectorTest {
  private static final long MILLI = 1_000_000;

  private final List<String> detected = new ArrayList<>();
  private long monotonic = -5000;
  private long wall = 1_800_000_000_000L;
  private long pauseBeforeReadingTheWallClock;
  private final PauseDetector detector =
      new PauseDetector(
          () -> monotonic * MILLI,
          () -> {
            pass(pauseBeforeReadingTheWallClock);
            return wall;
          },
          (kind, nanos) -> detected.add(kind + " " + nanos / MILLI));

  private void pass(long millis) {
    monotonic += millis;
    wall += millis;
  }

  private void task(long afterMillis, long lateMillis) {
    pass(afterMillis);
    detector.taskStarts(lateMillis * MILLI);
  }

  @Test
  void idleTimeIsNotAPause() {
    task(0, 900);
    task(580, 1);
    task(580, 200);

    assertThat(detected).isEmpty();
  }

  @Test
  void aPauseCountsOnceHoweverManyTasksItDelayed() {
    task(0, 0);
    task(2300, 2100);
    task(1, 2000);
    task(1, 1900);

    assertThat(detected).containsExactly("PAUSE 2100");
  }

  @Test
  void aSuspensionThatStopsTheMonotonicClockShowsOnTheWallClock() {
    task(0, 0);
    wall += 4000;
    task(100, 0);
    task(100, 0);
    wall -= 60_000;
    task(100, 0);
    task(100, 0);

    assertThat(detected).containsExactly("CLOCK_JUMP 4000");
    assertThat(detector.recent().getFirst().unseen()).isEqualTo(4000 * MILLI);
  }

  @Test
  void aPauseBetweenTheReadingsOfTheTwoClocksIsNotAJump() {
    task(0, 0);
    pauseBeforeReadingTheWallClock = 2000;
    task(100, 0);
    pauseBeforeReadingTheWallClock = 0;
    task(1, 1800);

    assertThat(detected).containsExactly("PAUSE 1800");
  }
}
