package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EarlyTimersTest {
  private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

  private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1);
  private final EarlyTimers timers = new EarlyTimers(thread);
  private final List<String> run = new ArrayList<>();

  @AfterEach
  void end() {
    thread.shutdownNow();
  }

  @Test
  void aTaskMayRunAfterFourFifthsOfItsTimeBesideAnother() {
    long now = System.nanoTime();
    timers.schedule(20 * MINUTE, () -> run.add("later"));
    timers.schedule(10 * MINUTE, () -> run.add("soon"));
    timers.awake(now + 7 * MINUTE);
    assertThat(run).isEmpty();
    timers.awake(now + 9 * MINUTE);
    assertThat(run).containsExactly("soon");
    timers.awake(now + 19 * MINUTE);
    assertThat(run).containsExactly("soon", "later");
  }

  @Test
  void aTaskThatHasRunOrIsCancelledDoesNotRunLater() {
    thread.setRemoveOnCancelPolicy(true);
    long now = System.nanoTime();
    timers.schedule(10 * MINUTE, () -> run.add("once"));
    timers.schedule(10 * MINUTE, () -> run.add("never")).run();
    timers.awake(now + 9 * MINUTE);
    timers.awake(now + 9 * MINUTE);
    assertThat(run).containsExactly("once");
    assertThat(thread.getQueue()).isEmpty();
  }

  @Test
  void tasksOfOneMomentShareATimerAndOneThatFailsStopsNoOther() {
    thread.setRemoveOnCancelPolicy(true);
    timers.schedule(
        MINUTE,
        () -> {
          throw new IllegalStateException("as the test wants");
        });
    for (int i = 0; i < 10_000; i++) {
      timers.schedule(MINUTE, () -> run.add("one"));
    }
    assertThat(thread.getQueue()).hasSizeLessThan(5_000);
    timers.awake(System.nanoTime() + MINUTE);
    assertThat(run).hasSize(10_000);
  }

  @Test
  void aTaskWithoutOthersRunsAfterItsFullDelay() throws Exception {
    long now = System.nanoTime();
    CompletableFuture<Long> done = new CompletableFuture<>();
    timers.schedule(TimeUnit.MILLISECONDS.toNanos(200), () -> done.complete(System.nanoTime()));
    assertThat(done.get(1, TimeUnit.MINUTES) - now).isGreaterThan(200_000_000);
  }
}
