package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.observation.environment.Stall;
import dev.regent.node.observation.environment.Stall.Kind;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StallsTest {
  private static final Duration DEFAULT_LEASE = Duration.ofMillis(900);

  private final List<Stall> stalls = new ArrayList<>();
  private boolean hasProcessFence;

  /** Adds a stall at a time in May 2026, which is given like {@code 01T02:00}. */
  private void stall(Kind kind, String time, long millis) {
    stalls.add(
        new Stall(kind, Instant.parse("2026-05-" + time + ":00Z").toEpochMilli(), millis, 1));
  }

  private List<Finding> findings(Duration lease) {
    return new Stalls(() -> stalls, () -> lease, () -> Duration.ofMillis(250), hasProcessFence)
        .findings();
  }

  private Finding finding() {
    List<Finding> all = findings(DEFAULT_LEASE);
    assertThat(all).hasSize(1);
    return all.getFirst();
  }

  @Test
  void nightlyPausesWithFailoversAreAWarningUntilTheLeaseIsLongEnough() {
    for (String time : List.of("01T02:00", "02T01:58", "03T02:03")) {
      stall(Kind.PAUSE, time, 2100);
      stall(Kind.FAILOVER_AFTER_PAUSE, time, 2400);
    }

    assertThat(finding().problem())
        .isEqualTo(
            "the node paused for up to 2.1 s at about 02:00 UTC on 3 days; it was replaced as the"
                + " primary 3 times because of a pause; with timing.lease = 4s there would have"
                + " been no failover");
    assertThat(finding().tone()).isEqualTo(Tone.WARNING);
    assertThat(findings(Duration.ofMillis(2400))).hasSize(1);
    assertThat(findings(Duration.ofSeconds(4))).isEmpty();
  }

  @Test
  void manyStallsInOneNightCauseOnlyAHint() {
    for (Kind kind : Kind.values()) {
      for (String time : List.of("01T22:10", "01T23:59", "02T00:01", "02T03:00")) {
        stall(kind, time, 5000);
      }
    }

    assertThat(findings(DEFAULT_LEASE)).hasSize(2).allMatch(it -> it.tone() == Tone.GOOD);
  }

  @Test
  void aPauseWithoutAFailoverIsNotBlamedForOne() {
    stall(Kind.PAUSE, "01T02:00", 700);
    stall(Kind.PAUSE, "01T09:00", 600);

    assertThat(finding().problem())
        .isEqualTo(
            "the node paused for 0.7 s at 02:00 UTC on 2026-05-01; such a pause can make the lease"
                + " expire");
  }

  @Test
  void lapsesAreNamedOnceTheyRepeat() {
    stall(Kind.LAPSE, "01T02:00", 1200);
    assertThat(findings(DEFAULT_LEASE)).isEmpty();

    stall(Kind.LAPSE, "02T14:00", 2300);
    assertThat(finding().code()).isEqualTo(ProblemCode.LEASE_LAPSES);
    assertThat(finding().problem())
        .isEqualTo(
            "its lease as the primary expired 2 times, because no majority renewed it for up to"
                + " 2.3 s (the longest at 14:00 UTC on 2026-05-02); timing.lease = 4s would not"
                + " have expired");

    hasProcessFence = true;
    assertThat(finding().problem()).contains("the process fence cannot hold them");
  }

  @Test
  void outagesAndASingleClockJumpGetNoAdvice() {
    stall(Kind.PAUSE, "01T02:00", 600_000);
    stall(Kind.FAILOVER_AFTER_PAUSE, "01T02:00", 600_000);
    stall(Kind.CLOCK_JUMP, "02T02:00", 3000);

    assertThat(findings(DEFAULT_LEASE)).isEmpty();
  }

  @Test
  void aDiskThatStallsOnSeveralDaysGetsAHint() {
    stall(Kind.FSYNC, "01T02:00", 3000);
    stall(Kind.FSYNC, "02T02:10", 1500);
    stall(Kind.FSYNC, "02T11:00", 1500);

    assertThat(finding().problem())
        .endsWith("took up to 3.0 s at about 02:00 UTC on 2 days and at other times");
  }

  @ParameterizedTest
  @EnumSource(
      names = {"PAUSE", "CLOCK_JUMP", "LAPSE", "FAILOVER_AFTER_PAUSE", "FAILOVER_AFTER_LAPSE"})
  void theSuggestedLeaseCoversTheLongestStallAndEndsTheFinding(Kind kind) {
    for (long millis = 900; millis <= 30_000; millis += 970) {
      stalls.clear();
      stall(kind, "01T02:00", 900);
      stall(kind, "02T02:00", millis);
      Duration suggested = Duration.parse("PT" + finding().details().get("lease"));

      assertThat(suggested).isGreaterThan(Duration.ofMillis(millis + 250));
      assertThat(findings(suggested)).isEmpty();
    }
  }
}
