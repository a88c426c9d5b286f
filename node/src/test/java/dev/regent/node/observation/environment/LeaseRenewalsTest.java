package dev.regent.node.observation.environment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.Fixtures;
import dev.regent.core.decision.PrimaryFixtures;
import dev.regent.core.decision.TestNode;
import dev.regent.core.decision.state.Event;
import dev.regent.node.observation.environment.PauseDetector.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Times are in milliseconds. An acknowledged heartbeat grants a lease of 900 ms. */
class LeaseRenewalsTest {
  private static final long MILLI = 1_000_000;
  private static final Event EXITED = new Event.Exited();
  private static final Event SUCCESSOR =
      TestNode.witnessed(Fixtures.clusterState(2, 1, Fixtures.SLAVE, Fixtures.NOBODY));

  private final List<Pause> pauses = new ArrayList<>();
  private final List<String> gaps = new ArrayList<>();
  private final LeaseRenewals renewals =
      new LeaseRenewals(
          () -> pauses,
          (kind, nanos) -> {
            if (kind != Stall.Kind.ROUND_TRIP) {
              gaps.add(kind + " " + nanos / MILLI);
            }
          });

  private void acknowledged(long sent, long now) {
    renewals.renewed(sent * MILLI, (sent + 900) * MILLI, now * MILLI);
  }

  private void paused(long begin, long end, long unseen) {
    pauses.add(new Pause(begin * MILLI, end * MILLI, unseen * MILLI));
  }

  private List<String> replacedAt(long now) {
    acknowledged(0, 1);
    renewals.replaced(now * MILLI);
    return gaps;
  }

  @Test
  void aRenewalIsLateInTheLastQuarterOfTheLease() {
    acknowledged(0, 80);
    acknowledged(500, 580); // One heartbeat was lost.
    acknowledged(1250, 1330); // Two were lost.

    assertThat(gaps).containsExactly("NEAR_MISS 830");
  }

  @Test
  void aLapseLastsUntilAnAcknowledgementComesInTime() {
    acknowledged(0, 1);
    acknowledged(250, 2300);
    acknowledged(2300, 2310);
    acknowledged(2550, 2551);

    assertThat(gaps).containsExactly("LAPSE 2310");
  }

  @Test
  void aFailoverIsBlamedOnThePauseDuringWhichTheLeaseExpired() {
    paused(250, 2350, 0);

    assertThat(replacedAt(2400)).containsExactly("FAILOVER_AFTER_PAUSE 2400");
  }

  @Test
  void theTimeOfASuspensionCountsTowardTheGap() {
    paused(200, 200, 5000);

    assertThat(replacedAt(260)).containsExactly("FAILOVER_AFTER_PAUSE 5260");
  }

  @Test
  void pausesBeforeAndAfterTheExpiryAreNotBlamed() {
    paused(-9000, -6000, 0);
    paused(250, 600, 0);
    paused(1500, 2350, 0);

    assertThat(replacedAt(2400)).containsExactly("FAILOVER_AFTER_LAPSE 2400");
  }

  @Test
  void aPauseIsNotBlamedIfTheMemberStayedCutOffAfterIt() {
    paused(250, 1250, 0);

    assertThat(replacedAt(9000)).containsExactly("FAILOVER_AFTER_LAPSE 9000");
  }

  @Test
  void aReplacementWithinTheLeaseSaysNothingAboutItsLength() {
    assertThat(replacedAt(300)).isEmpty();
  }

  @Test
  void aPrimaryThatLearnsOfItsSuccessorRecordsOneFailover() {
    TestNode node = leasedPrimary();
    decide(node.later(Duration.ofSeconds(3)), SUCCESSOR, SUCCESSOR);

    assertThat(gaps).containsExactly("FAILOVER_AFTER_LAPSE 3000");
  }

  @Test
  void aPrimaryWhoseGuardKilledPostgresRecordsOneFailover() {
    TestNode node = leasedPrimary();
    decide(node.later(Duration.ofSeconds(3)), EXITED, SUCCESSOR);

    assertThat(gaps).containsExactly("FAILOVER_AFTER_LAPSE 3000");
  }

  @Test
  void aFailoverAfterACrashIsNotBlamedOnTheLease() {
    TestNode node = leasedPrimary();
    decide(node, EXITED);
    decide(node.later(Duration.ofSeconds(3)), SUCCESSOR);

    assertThat(gaps).isEmpty();
  }

  private TestNode leasedPrimary() {
    TestNode node = PrimaryFixtures.redundant();
    decide(node, new Event.LeaseExtended(Fixtures.epoch(1), node.leaseFromNow(), node.now()));
    return node;
  }

  private void decide(TestNode node, Event... events) {
    for (Event event : events) {
      renewals.decided(event, node.on(event).state(), node.now().nanos());
    }
  }
}
