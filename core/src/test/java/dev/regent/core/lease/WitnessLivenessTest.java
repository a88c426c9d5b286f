package dev.regent.core.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Event;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WitnessLivenessTest {
  private static final MemberId A = new MemberId("a");
  private static final MemberId B = new MemberId("b");
  private static final MemberId C = new MemberId("c");
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private static WitnessLiveness begin() {
    return WitnessLiveness.begin(
        Set.of(A, B), Duration.ofSeconds(1), Duration.ofSeconds(60), 100 * SECOND);
  }

  @Test
  void aWitnessIsNeitherAnsweringNorSilentBeforeItsFirstAnswer() {
    WitnessLiveness begun = begin();
    assertThat(begun.changeSince(begun)).isEmpty();
    assertThat(begun.heard(A, 100 * SECOND).changeSince(begun))
        .contains(new Event.WitnessesHeard(Set.of(A), Set.of()));
  }

  @Test
  void aWitnessStopsCountingAsAnsweringAfterALeaseAndIsSilentMuchLater() {
    WitnessLiveness both = begin().heard(A, 100 * SECOND).heard(B, 101 * SECOND);
    assertThat(both.at(102 * SECOND).changeSince(both))
        .contains(new Event.WitnessesHeard(Set.of(B), Set.of()));
    WitnessLiveness late = both.at(160 * SECOND);
    assertThat(late.heard(B, 161 * SECOND).changeSince(late))
        .contains(new Event.WitnessesHeard(Set.of(B), Set.of(A)));
    assertThat(late.heard(A, 161 * SECOND).heard(B, 161 * SECOND).changeSince(late))
        .contains(new Event.WitnessesHeard(Set.of(A, B), Set.of()));
  }

  @Test
  void anAddedWitnessGetsAGracePeriodAndARemovedOneIsForgotten() {
    WitnessLiveness heard = begin().heard(A, 159 * SECOND).at(160 * SECOND);
    WitnessLiveness grown = heard.among(Set.of(A, C));
    assertThat(grown.changeSince(begin())).contains(new Event.WitnessesHeard(Set.of(A), Set.of()));
    assertThat(grown.heard(A, 220 * SECOND).at(220 * SECOND).changeSince(grown))
        .contains(new Event.WitnessesHeard(Set.of(A), Set.of(C)));
    assertThat(grown.heard(C, 160 * SECOND).changeSince(grown))
        .contains(new Event.WitnessesHeard(Set.of(A, C), Set.of()));
  }

  @Test
  void unchangedLivenessIsNotReportedAgain() {
    WitnessLiveness heard = begin().heard(A, 100 * SECOND);
    assertThat(heard.heard(A, 100 * SECOND + 1).changeSince(heard)).isEmpty();
  }
}
