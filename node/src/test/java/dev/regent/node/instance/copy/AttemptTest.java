package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AttemptTest {
  private static final long MB = 1 << 20;

  private final AtomicLong done = new AtomicLong();
  private final AtomicLong all = new AtomicLong(1000 * MB);
  private final AtomicBoolean isSilent = new AtomicBoolean();
  private final AtomicBoolean isCancelled = new AtomicBoolean();
  private final Attempt attempt = new Attempt(() -> true, isSilent::get);

  private void begin(String name, boolean waitsForSource) {
    attempt.onCancel(() -> isCancelled.set(true));
    attempt.begin(new Attempt.Step(name, waitsForSource, done::get, all::get));
  }

  private String after(Duration elapsed, long megabytes) {
    done.set(megabytes * MB);
    attempt.measure(elapsed);
    return attempt.describe();
  }

  @Test
  void theRemainingTimeIsEstimatedFromTheRateOfTheCurrentStep() {
    begin("", true);
    assertThat(after(Duration.ofHours(1), 100)).isEqualTo("100 of 1000 MB (10 %)");
    assertThat(after(Duration.ofHours(1).plusSeconds(60), 200))
        .isEqualTo("200 of 1000 MB (20 %), about 8 min left");
    assertThat(after(Duration.ofHours(1).plusSeconds(80), 900))
        .isEqualTo("900 of 1000 MB (90 %), about 10 s left");
    assertThat(after(Duration.ofHours(2), 1100)).isEqualTo("1100 MB");
  }

  @Test
  void theEstimateIncludesWorkThatArrivesMeanwhile() {
    begin("replaying WAL", false);
    assertThat(after(Duration.ZERO, 0)).isEqualTo("replaying WAL");
    all.set(1400 * MB);
    assertThat(after(Duration.ofSeconds(10), 500))
        .isEqualTo("replaying WAL: 500 of 1400 MB (35 %), about 90 s left");
  }

  @Test
  void aStepIsCancelledOnlyWhenItMakesNoProgress() {
    begin("", true);
    after(Duration.ZERO, 1);
    after(Duration.ofHours(13), 100);
    assertThat(attempt.problem()).isEmpty();
    assertThat(after(Duration.ofHours(13).plusMinutes(59), 100))
        .isEqualTo("100 MB, no progress for 59 min");
    assertThat(attempt.problem().map(Finding::code)).contains(ProblemCode.CLONE_STALLED);
    assertThat(isCancelled).isFalse();

    after(Duration.ofHours(14), 100);
    assertThat(isCancelled).isTrue();
    assertThatThrownBy(attempt::requireWanted).hasMessage("the source has sent no data for 60 min");
  }

  @Test
  void aSourceThatHangsIsGivenUpAfterTwoMinutes() {
    begin("", true);
    isSilent.set(true);
    after(Duration.ZERO, 1);
    after(Duration.ofSeconds(119), 1);
    assertThat(attempt.isWanted()).isTrue();
    after(Duration.ofMinutes(2), 1);
    assertThat(attempt.isWanted()).isFalse();
  }

  @Test
  void aLocalStepHasNoTimeout() {
    begin("flushing", false);
    after(Duration.ZERO, 0);
    assertThat(after(Duration.ofDays(2), 0)).isEqualTo("flushing");
    assertThat(isCancelled).isFalse();
  }
}
