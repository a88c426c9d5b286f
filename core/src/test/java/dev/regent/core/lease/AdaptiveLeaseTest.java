package dev.regent.core.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.Pressure;
import dev.regent.protocol.status.LongerLease;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdaptiveLeaseTest {
  private static final long MILLI = 1_000_000;
  private static final Optional<Pressure> CALM = Optional.empty();
  private static final Optional<Pressure> BUSY = Optional.of(Pressure.RUN_QUEUE);
  private static final Optional<Pressure> DISK = Optional.of(Pressure.DISK);

  private final AdaptiveLease lease = new AdaptiveLease();
  private long now = -7;

  @BeforeEach
  void begin() {
    lease.configure(Duration.ofMillis(900), true);
    lease.begin(now);
  }

  /** Sends a heartbeat after a delay, and returns the milliseconds that it asks for. */
  private long send(long afterMillis, Optional<Pressure> pressure) {
    now += afterMillis * MILLI;
    return lease.next(pressure, now).toMillis();
  }

  private long grant(long millis) {
    lease.renewed(
        new PendingHeartbeats.PendingHeartbeat(0, now, now + millis * MILLI, Set.of()), now);
    return millis;
  }

  private long run(int seconds, Optional<Pressure> pressure) {
    long asked = 0;
    for (int i = 0; i < 4 * seconds; i++) {
      asked = grant(send(250, pressure));
    }
    return asked;
  }

  @Test
  void pressureLengthensTheFirstHeartbeatAndCalmRestoresTheLease() {
    assertThat(run(100, CALM)).isEqualTo(900);
    assertThat(grant(send(250, BUSY))).isEqualTo(3000);
    assertThat(lease.longer(now)).contains(new LongerLease(3000, "many processes wait for a CPU"));
    assertThat(run(60, CALM)).isEqualTo(3000);
    assertThat(run(2, CALM)).isEqualTo(2000);
    assertThat(run(5, CALM)).isEqualTo(900);
    assertThat(lease.longer(now)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"600, 900", "610, 2000", "1100, 4000", "60000, 5000"})
  void aPauseOfTheNodeLengthensTheLease(long pause, long expected) {
    run(11, CALM);
    assertThat(send(pause, CALM)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"1, 900", "2, 3000", "19, 5000", "20, 900"})
  void aLateRenewalLengthensTheLeaseUnlessNoLeaseWouldHaveHelped(int lost, long expected) {
    run(11, CALM);
    for (int i = 0; i < lost; i++) {
      send(250, CALM);
    }
    grant(send(250, CALM));
    assertThat(send(250, CALM)).isEqualTo(expected);
  }

  @Test
  void sessionsThatCouldStarveTheNodeAtAnyMomentGetTheLongestLease() {
    assertThat(run(100, Optional.of(Pressure.MANY_SESSIONS))).isEqualTo(5000);
    assertThat(run(70, CALM)).isEqualTo(900);
  }

  @Test
  void aColdStartLengthensTheLeaseOnlyWhileItLasts() {
    Optional<Pressure> cold = Optional.of(Pressure.COLD_START);
    assertThat(grant(send(0, cold))).isEqualTo(3000);
    assertThat(run(30, cold)).isEqualTo(3000);
    assertThat(run(5, CALM)).isEqualTo(900);

    run(1, BUSY);
    run(1, cold);
    assertThat(run(50, CALM)).as("a peak during the start").isEqualTo(3000);
  }

  @Test
  void theDelaysOfANewPrimaryDoNotCount() {
    run(9, CALM);
    grant(send(2000, CALM));
    assertThat(run(1, CALM)).isEqualTo(900);
  }

  @Test
  void aNewPrimaryWhoseLeaseLapsesTwiceAsksForALongerOne() {
    grant(send(1000, CALM));
    assertThat(run(1, CALM)).isEqualTo(900);
    grant(send(1000, CALM));
    assertThat(run(1, CALM)).isEqualTo(3000);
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
    run(20, BUSY);
    lease.configure(Duration.ofMillis(900), false);
    assertThat(send(3000, BUSY)).isEqualTo(900);
    assertThat(lease.longer(now)).isEmpty();
  }

  @Test
  void saturatedDisksKeepALongerLeaseButDoNotCauseOne() {
    assertThat(run(100, DISK)).isEqualTo(900);
    run(1, BUSY);
    assertThat(run(300, DISK)).isGreaterThan(2000);
    assertThat(run(70, CALM)).isEqualTo(900);
  }

  @Test
  void aLeaseThatNoMajorityCanStoreIsAbandonedForUpToTenMinutes() {
    for (int seconds : new int[] {10, 40, 160, 600, 600}) {
      for (int i = 0; i < 10; i++) {
        assertThat(send(250, BUSY)).isEqualTo(3000);
      }
      assertThat(send(250, BUSY)).isEqualTo(900);
      assertThat(run(seconds, BUSY)).isEqualTo(900);
    }
  }

  @Test
  void aNetworkOutageDuringAPeakDoesNotPreventALongerLeaseAfterwards() {
    for (int i = 0; i < 240; i++) {
      send(250, BUSY);
    }
    assertThat(run(1, BUSY)).isEqualTo(3000);
  }

  @Test
  void anOverloadedPrimaryKeepsTheLongerLeaseThatItWasGranted() {
    run(11, BUSY);
    assertThat(send(2000, BUSY)).isEqualTo(5000);
    for (int i = 0; i < 10; i++) {
      send(250, BUSY);
    }
    assertThat(send(250, BUSY)).isEqualTo(3000);
  }

  @Test
  void aLateAcknowledgementShowsThatTheLeaseCanBeStored() {
    for (int i = 0; i < 11; i++) {
      send(250, BUSY);
    }
    grant(3000);
    assertThat(send(250, BUSY)).isEqualTo(3000);
  }
}
