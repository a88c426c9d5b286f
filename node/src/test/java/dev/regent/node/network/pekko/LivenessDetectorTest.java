package dev.regent.node.network.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LivenessDetectorTest {
  private static final long SECOND = 1_000_000_000;
  private static final long MILLI = 1_000_000;

  private final LivenessDetector detector = new LivenessDetector(Duration.ofMillis(2500));

  @Test
  void aMemberThatNeverAnsweredIsNotSuspected() {
    assertThat(detector.isMonitoring()).isFalse();
    assertThat(detector.isAvailable(100 * SECOND)).isTrue();
  }

  @Test
  void oneMissedAnswerIsTolerated() {
    detector.answered(SECOND);
    assertThat(detector.isMonitoring()).isTrue();
    assertThat(detector.isAvailable(3 * SECOND)).isTrue();
    assertThat(detector.isAvailable(4 * SECOND)).isFalse();
  }

  @Test
  void aSilentPrimaryIsSuspectedBeforeItsLeaseEnds() {
    detector.answered(10 * SECOND);
    detector.heartbeat(SECOND, 10 * SECOND + 100 * MILLI);
    assertThat(detector.isAvailable(10 * SECOND + 800 * MILLI)).isTrue();
    assertThat(detector.isAvailable(10 * SECOND + 900 * MILLI)).isFalse();
  }

  @Test
  void aResignedPrimaryIsNotSuspectedForMissingHeartbeats() {
    detector.answered(10 * SECOND);
    detector.heartbeat(SECOND, 10 * SECOND);
    detector.resigned(10 * SECOND + 100 * MILLI);
    assertThat(detector.isAvailable(12 * SECOND)).isTrue();
  }

  /** Its resignation may have been lost. */
  @Test
  void aMemberThatAnswersWithoutHeartbeatsIsNoLongerTreatedAsAPrimary() {
    detector.answered(10 * SECOND);
    detector.heartbeat(SECOND, 10 * SECOND);
    detector.answered(10 * SECOND + 800 * MILLI);
    assertThat(detector.isAvailable(12 * SECOND)).isTrue();
    assertThat(detector.isAvailable(14 * SECOND)).isFalse();
  }
}
