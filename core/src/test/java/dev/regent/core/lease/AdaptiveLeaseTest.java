package dev.regent.core.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.LongerLease;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdaptiveLeaseTest {
  private static final long MILLI = 1_000_000;

  private final AdaptiveLease lease = new AdaptiveLease();
  private long now = -7;

  @BeforeEach
  void begin() {
    lease.configure(Duration.ofMillis(900), true);
    lease.begin(now);
  }

  /** Sends a heartbeat after a delay, and returns the milliseconds that it asks for. */
  private long send(long afterMillis) {
    now += afterMillis * MILLI;
    return lease.next(now).toMillis();
  }

  private long grant(long millis) {
    lease.renewed(
        new PendingHeartbeats.PendingHeartbeat(0, now, now + millis * MILLI, Set.of()), now);
    return millis;
  }

  private long run(int seconds) {
    long asked = 0;
    for (int i = 0; i < 4 * seconds; i++) {
      asked = grant(send(250));
    }
    return asked;
  }

  /** Sends heartbeats that are each a second late, and returns what the last one asks for. */
  private long runStarved(int seconds) {
    long asked = 0;
    for (int i = 0; i < seconds; i++) {
      asked = grant(send(1000));
    }
    return asked;
  }

  @Test
  void aSingleStallChangesNothing() {
    for (int i = 0; i < 3; i++) {
      assertThat(grant(send(4000))).isEqualTo(900);
      assertThat(run(57)).isEqualTo(900);
    }
  }

  @Test
  void aSecondStallLengthensTheLeaseUntilAMinuteOfCalm() {
    runStarved(1);
    assertThat(run(58)).isEqualTo(900);
    assertThat(runStarved(1)).isEqualTo(3000);
    assertThat(lease.longer(now).map(LongerLease::millis)).contains(3000L);
    assertThat(run(60)).isEqualTo(3000);
    assertThat(run(2)).isEqualTo(2000);
    assertThat(run(5)).isEqualTo(900);
    assertThat(lease.longer(now)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"600, 900", "610, 2000", "1100, 4000", "30000, 5000"})
  void aHeartbeatThatIsSentLateCountsWithoutARenewal(long pause, long expected) {
    send(1000);
    assertThat(send(pause)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"1, 900", "2, 3000", "19, 5000", "20, 900"})
  void aLateRenewalCountsUnlessNoLeaseWouldHaveHelped(int lost, long expected) {
    runStarved(1);
    for (int i = 0; i < lost; i++) {
      send(250);
    }
    grant(send(250));
    assertThat(send(250)).isEqualTo(expected);
  }

  @Test
  void answersThatOneStallHasDelayedCountAsOneLapse() {
    long start = now;
    now += 1200 * MILLI;
    for (long sentAt = start + 250 * MILLI; sentAt < now; sentAt += 250 * MILLI) {
      lease.renewed(
          new PendingHeartbeats.PendingHeartbeat(0, sentAt, sentAt + 900 * MILLI, Set.of()), now);
    }
    assertThat(lease.at(now)).hasMillis(900);
  }

  @Test
  void theOperatorsLeaseStaysExact() {
    runStarved(20);
    lease.configure(Duration.ofMillis(900), false);
    assertThat(send(3000)).isEqualTo(900);
    assertThat(lease.longer(now)).isEmpty();
  }

  @Test
  void aLeaseThatNoMajorityCanStoreIsAbandonedForUpToTenMinutes() {
    runStarved(1);
    for (int seconds : new int[] {10, 40, 160, 600, 600}) {
      for (int i = 0; i < 10; i++) {
        assertThat(send(1000)).isEqualTo(3000);
      }
      assertThat(send(1000)).isEqualTo(900);
      assertThat(runStarved(seconds)).isEqualTo(900);
    }
  }

  @Test
  void anOverloadedPrimaryKeepsTheLongerLeaseThatItWasGranted() {
    runStarved(11);
    assertThat(send(2000)).isEqualTo(5000);
    for (int i = 0; i < 10; i++) {
      send(250);
    }
    assertThat(send(250)).isEqualTo(3000);
  }

  @Test
  void aLateAcknowledgementShowsThatTheLeaseCanBeStored() {
    for (int i = 0; i < 12; i++) {
      send(1000);
    }
    grant(3000);
    assertThat(send(1000)).isEqualTo(3000);
  }
}
