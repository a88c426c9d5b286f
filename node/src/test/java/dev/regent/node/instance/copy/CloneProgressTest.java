package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class CloneProgressTest {
  private static final long MB = 1 << 20;

  @Test
  void theRemainingTimeIsEstimatedFromTheRateSoFar() {
    assertThat(CloneProgress.describe(100 * MB, 500 * MB, Duration.ofSeconds(10)))
        .isEqualTo("100 of 500 MB (20 %), about 40 s left");
    assertThat(CloneProgress.describe(100 * MB, 1000 * MB, Duration.ofSeconds(60)))
        .isEqualTo("100 of 1000 MB (10 %), about 9 min left");
  }

  @Test
  void noEstimateIsShownAtTheStartOrBeyondTheExpectedSize() {
    assertThat(CloneProgress.describe(600 * MB, 500 * MB, Duration.ofSeconds(10)))
        .isEqualTo("600 MB");
    assertThat(CloneProgress.describe(0, 500 * MB, Duration.ofSeconds(10))).isEqualTo("0 MB");
  }

  @Test
  void aCloneIsCancelledOnlyWhenItMakesNoProgress() {
    AtomicBoolean cancelled = new AtomicBoolean();
    CloneProgress progress = new CloneProgress(500 * MB, () -> 0, () -> cancelled.set(true));
    progress.measured(100 * MB, Duration.ofHours(13));
    assertThat(progress.problem()).isEmpty();
    progress.measured(100 * MB, Duration.ofHours(13).plusMinutes(59));
    assertThat(progress.describe()).isEqualTo("100 MB, no progress for 59 min");
    assertThat(progress.problem().map(Finding::code)).contains(ProblemCode.CLONE_STALLED);
    assertThat(cancelled).isFalse();

    progress.measured(100 * MB, Duration.ofHours(14));
    assertThat(cancelled).isTrue();
  }
}
