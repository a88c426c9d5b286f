package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.TimingBuilder;
import dev.regent.core.report.StatusBuilder;
import dev.regent.protocol.status.Wait;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A standby that falls behind while commits wait for it. Times are in seconds, and WAL in MB. */
class SlowStandbyTest {
  private static final double NEVER = 300;

  private TestNode node = primary(Fixtures.pair(MASTER), true);

  private static TestNode primary(Rules rules, boolean standbyAnswers) {
    return TestNode.primary(rules, Fixtures.clusterState(1, 4, MASTER, ONLY_SLAVE))
        .on(
            new Event.WitnessesHeard(
                standbyAnswers ? Set.of(MASTER, SLAVE) : Set.of(MASTER), Set.of()));
  }

  private static String lsn(double megabytes) {
    return new Lsn((1L << 28) + (long) (megabytes * (1 << 20))).toString();
  }

  /** Returns when the primary proposes to remove the standby, or {@code limit}. */
  private double removal(DoubleUnaryOperator written, DoubleUnaryOperator flushed, double limit) {
    for (int poll = 0; poll < 10 * limit; poll++) {
      double time = poll / 10.0;
      node.later(Duration.ofMillis(100))
          .on(
              Fixtures.primarySees(
                  lsn(written.applyAsDouble(time)),
                  Fixtures.streaming(SLAVES, lsn(flushed.applyAsDouble(time)))));
      if (node.phase(Phase.Primary.class).clusterState().inSync().isEmpty()) {
        return time;
      }
    }
    return limit;
  }

  private Optional<Wait> waitInStatus() {
    return StatusBuilder.of(node.rules(), node.state(), node.now()).waitingFor();
  }

  @Test
  void s7AStandbyStaysInSyncDuringABulkWrite() {
    assertThat(removal(t -> 100 * Math.min(t, 20), t -> Math.min(30 * t, 2000), NEVER))
        .isEqualTo(NEVER);
    assertThat(waitInStatus()).isEmpty();
  }

  @Test
  void s7AConstantLagDoesNotAddUp() {
    assertThat(removal(t -> 10 * t, t -> 10 * Math.max(t / 2, t - 40), NEVER)).isEqualTo(NEVER);
  }

  /** At the time t, the oldest waiting commit was written at the time t * share. */
  @ParameterizedTest
  @CsvSource({"0.1", "0.25", "0.5", "0.7"})
  void s7NoCommitWaitsMuchLongerThanTheLimit(double share) {
    double removedAt = removal(t -> 100 * t, t -> 100 * t * share, NEVER);
    assertThat(removedAt * (1 - share)).isBetween(60.0, 62.0);
  }

  @ParameterizedTest(name = "{0} MB/s, member answers: {1} => {2} s")
  @CsvSource({"1, true, 1", "100, false, 1", "100, true, 10"})
  void s7AStandbyThatStopsConfirmingLeavesSoon(double rate, boolean answers, double seconds) {
    node = primary(Fixtures.pair(MASTER), answers);
    assertThat(removal(t -> rate * t, t -> rate * Math.min(t, 10) / 2, NEVER) - 10)
        .isBetween(seconds, seconds + 0.3);
  }

  /** The standby is at least 16 MB behind until the time 9.6, and catches up at the time 10. */
  @ParameterizedTest(name = "stalls at {0} s, member answers: {1} => {2} s")
  @CsvSource({"12, true, 10", "25, true, 10", "12, false, 1", "45, true, 1"})
  void s7ADiskStaysBusyAfterABulkWrite(double stall, boolean answers, double seconds) {
    node = primary(Fixtures.pair(MASTER), answers);
    DoubleUnaryOperator written = t -> 100 * Math.min(t, 4) + t / 100;
    DoubleUnaryOperator flushed = t -> Math.min(40 * t, written.applyAsDouble(Math.min(t, stall)));
    assertThat(removal(written, flushed, NEVER) - stall).isBetween(seconds, seconds + 0.4);
  }

  @Test
  void s7EqualLimitsRemoveEveryLateStandby() {
    Rules.Timing timing =
        TimingBuilder.from(Fixtures.timing()).dropSlowAfter(Duration.ofSeconds(1)).build();
    node = primary(Fixtures.pair(MASTER).withTiming(timing), true);
    assertThat(removal(t -> t == 0 ? 0 : 1000, t -> t, NEVER)).isBetween(1.0, 1.4);
  }

  @Test
  void theStatusNamesTheStandbyThatDelaysCommits() {
    node.on(new Event.ClientAccessChanged(true));
    removal(t -> 100 * t, t -> 10 * t, 20);
    Wait wait = waitInStatus().orElseThrow();
    assertThat(wait.member()).isEqualTo(SLAVE.name());
    assertThat(wait.text()).endsWith(SLAVE + " to catch up, which delays commits");
    assertThat(wait.forMillis()).isBetween(16_000L, 18_100L);
  }
}
