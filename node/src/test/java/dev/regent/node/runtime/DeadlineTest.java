package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DeadlineTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void aPassedDeadlineChecksItsConditionExactlyOnce() throws InterruptedException {
    AtomicInteger checks = new AtomicInteger();

    assertThat(Deadline.after(Duration.ZERO).await(HOUR, () -> checks.incrementAndGet() > 1))
        .isFalse();
    assertThat(checks).hasValue(1);
    assertThat(Deadline.after(Duration.ZERO).await(HOUR, () -> true)).isTrue();
  }

  @Test
  void pollingReturnsTheFirstResult() throws InterruptedException {
    AtomicInteger attempts = new AtomicInteger();

    assertThat(
            Deadline.none()
                .poll(
                    Duration.ZERO,
                    () -> Optional.of(attempts.incrementAndGet()).filter(it -> it > 2)))
        .hasValue(3);
  }

  @Test
  void anExpiredDeadlineHasPassedUntilItIsRenewed() {
    Deadline deadline = Deadline.expired(HOUR);

    assertThat(deadline.hasPassed()).isTrue();
    deadline.renew();
    assertThat(deadline.hasPassed()).isFalse();
  }

  @Test
  void anotherLimitCountsFromTheLastRenewal() {
    AtomicLong now = new AtomicLong(Long.MAX_VALUE - 10);
    Deadline deadline = Deadline.after(HOUR, now::get);
    now.addAndGet(5);
    deadline.renew();
    now.addAndGet(20);

    assertThat(deadline.hasPassedWithLimit(Duration.ofNanos(20))).isTrue();
    assertThat(deadline.hasPassedWithLimit(Duration.ofNanos(21))).isFalse();
    assertThat(deadline.hasPassed()).isFalse();
  }

  @Test
  void anInterruptedWaitIsRepeatedAndTheInterruptIsRestored() {
    AtomicInteger attempts = new AtomicInteger();

    boolean result =
        Deadline.despiteInterrupts(
            () -> {
              if (attempts.incrementAndGet() < 3) {
                throw new InterruptedException();
              }
              return true;
            });

    assertThat(Thread.interrupted()).isTrue();
    assertThat(result).isTrue();
    assertThat(attempts).hasValue(3);
  }

  @Test
  void renewingRestoresTheOriginalLimit() {
    Deadline deadline = Deadline.after(Duration.ZERO);

    deadline.extend(HOUR);
    assertThat(deadline.hasPassed()).isFalse();
    deadline.renew();
    assertThat(deadline.hasPassed()).isTrue();
    assertThat(deadline.remaining()).isZero();
  }
}
