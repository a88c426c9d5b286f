package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.fencing.GuardLine.Command;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the guard's deadlines with a manual clock. */
class LeaseWatchTest {
  private static final GuardLine LEASE_TO_100 = new GuardLine(Command.LEASE, 1, 100);

  @Test
  void aReleasedGuardIsNeverDueToKill() {
    assertThat(LeaseWatch.RELEASED.isDue(Long.MAX_VALUE)).isFalse();
    assertThat(LeaseWatch.RELEASED.nanosLeft(7)).isEqualTo(Long.MAX_VALUE);
  }

  /** S10. */
  @Test
  void killsWhenTheLeaseEndsAndNotBefore() {
    LeaseWatch watch = LeaseWatch.RELEASED.handle(LEASE_TO_100, 40).next();
    assertThat(watch.nanosLeft(40)).isEqualTo(60);
    assertThat(watch.isDue(99)).isFalse();
    assertThat(watch.isDue(100)).isTrue();
    assertThat(watch.nanosLeft(101)).isZero();
  }

  /** After a brief pause of the machine, PostgreSQL need not be killed. */
  @Test
  void aSuspensionEndsWithARenewalOrWithAKillAfterTheDelay() {
    LeaseWatch suspended = LeaseWatch.until(100).suspend(100);
    long patience = LeaseWatch.KILL_DELAY.toNanos();
    assertThat(suspended.isDue(99 + patience)).isFalse();
    assertThat(suspended.isDue(100 + patience)).isTrue();
    assertThat(suspended.handle(new GuardLine(Command.LEASE, 2, 300), 200).next())
        .isEqualTo(LeaseWatch.until(300));
    assertThat(suspended.handle(new GuardLine(Command.LEASE, 2, 150), 200).next())
        .as("a lease that has ended, too")
        .isEqualTo(suspended);
  }

  @Test
  void answerRepeatsTheLeaseThatIsInForce() {
    assertThat(LeaseWatch.RELEASED.handle(LEASE_TO_100, 40).answer()).isEqualTo(LEASE_TO_100);
  }

  @Test
  void newLeaseReplacesTheOldOneEvenByAnEarlierEnd() {
    LeaseWatch watch = LeaseWatch.RELEASED.handle(LEASE_TO_100, 40).next();
    assertThat(watch.handle(new GuardLine(Command.LEASE, 2, 200), 50).next().isDue(150)).isFalse();
    assertThat(watch.handle(new GuardLine(Command.LEASE, 2, 60), 50).next().isDue(60)).isTrue();
  }

  @Test
  void leaseThatHasEndedIsRefusedAndLeavesTheOldOne() {
    LeaseWatch watch = LeaseWatch.RELEASED.handle(LEASE_TO_100, 40).next();
    LeaseWatch.Heard late = watch.handle(new GuardLine(Command.LEASE, 2, 50), 50);
    assertThat(late.answer()).isEqualTo(new GuardLine(Command.OVER, 2, 50));
    assertThat(late.next()).isEqualTo(watch);
  }

  @Test
  void releaseEndsTheLeaseAndIsAnswered() {
    GuardLine release = new GuardLine(Command.RELEASE, 2, 0);
    LeaseWatch.Heard released =
        LeaseWatch.RELEASED.handle(LEASE_TO_100, 40).next().handle(release, 50);
    assertThat(released.next()).isEqualTo(LeaseWatch.RELEASED);
    assertThat(released.answer()).isEqualTo(release);
  }

  @Test
  void theLookCommandReturnsTheTimeAndChangesNothing() {
    LeaseWatch watch = LeaseWatch.RELEASED.handle(LEASE_TO_100, 40).next();
    LeaseWatch.Heard looked = watch.handle(new GuardLine(Command.LOOK, 2, 0), 50);
    assertThat(looked.next()).isEqualTo(watch);
    assertThat(looked.answer()).isEqualTo(new GuardLine(Command.LOOK, 2, 50));
  }

  /** System.nanoTime may be negative, and may overflow. */
  @Test
  void timesAreComparedByTheirDifference() {
    long end = Long.MIN_VALUE + 10;
    LeaseWatch watch =
        LeaseWatch.RELEASED
            .handle(new GuardLine(Command.LEASE, 1, end), Long.MAX_VALUE - 10)
            .next();
    assertThat(watch.end()).isEqualTo(Optional.of(end));
    assertThat(watch.isDue(Long.MAX_VALUE)).isFalse();
    assertThat(watch.isDue(end)).isTrue();
  }

  @Test
  void linesAreReadAsWritten() {
    GuardLine line = new GuardLine(Command.LEASE, 12, -345);
    assertThat(line.render()).isEqualTo("lease 12 -345\n");
    assertThat(GuardLine.parse("lease 12 -345")).contains(line);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "lease", "lease 1", "lease 1 x", "lease 1 2 3", "seize 1 2", "LEASE 1 2"})
  void aMalformedLineIsIgnored(String text) {
    assertThat(GuardLine.parse(text)).isEmpty();
  }
}
