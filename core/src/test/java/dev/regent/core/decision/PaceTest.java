package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.primarySees;
import static dev.regent.core.decision.Fixtures.streaming;
import static dev.regent.core.decision.PrimaryFixtures.REDUNDANT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Pace;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.values.Health;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A member polls rarely while it is healthy, and often as soon as there is a problem. */
class PaceTest {
  private static final Duration HALF_A_LEASE = Duration.ofMillis(500);

  private static final Duration SOME_SECONDS = Duration.ofSeconds(3);

  private final TestNode primary = PrimaryFixtures.redundant().later(SOME_SECONDS);
  private final TestNode standby = TestNode.standby(Fixtures.pair(SLAVE), REDUNDANT);

  @Test
  void thePaceIsCalmInAHealthyCluster() {
    assertThat(primary.pace()).isEqualTo(Pace.CALM);
    assertThat(standby.pace()).isEqualTo(Pace.CALM);
  }

  @Test
  void aPrimaryIsNeverIdle() {
    Event poll = primarySees("0/7000000", streaming(SLAVES, "0/7000000"));
    assertThat(primary.on(poll).paceAfter(Pace.CALM, poll)).isEqualTo(Pace.CALM);
  }

  @Test
  void aStandbyIsIdleOnlyAfterReplayingItsWalAndWhileItHasAPrimary() {
    Lsn end = Lsn.parse("0/7000000");
    Event behind = replayed(end, Lsn.parse("0/6000000"));
    assertThat(standby.on(behind).paceAfter(Pace.CALM, behind)).isEqualTo(Pace.CALM);
    assertThat(standby.paceAfter(Pace.CALM, replayed(end, end))).isEqualTo(Pace.IDLE);
    assertThat(standby.paceAfter(Pace.IDLE, new Event.Ticked())).isEqualTo(Pace.IDLE);
    Lsn more = Lsn.parse("0/8000000");
    assertThat(standby.paceAfter(Pace.IDLE, replayed(more, more))).isEqualTo(Pace.CALM);
    standby.later(SOME_SECONDS.multipliedBy(3));
    assertThat(standby.paceAfter(Pace.IDLE, replayed(more, more))).isEqualTo(Pace.CALM);
  }

  private static Event replayed(Lsn received, Lsn replayed) {
    return new Event.ReplicationSeen(
        new ReplicationView(true, 2, received, List.of(), true, received, replayed));
  }

  @Test
  void anArbiterHasTheRestingPaceUntilItStops() {
    TestNode arbiter =
        TestNode.started(Fixtures.pair(Fixtures.ARBITER))
            .on(
                new Event.WitnessReported(
                    Epoch.NONE, Optional.empty(), Optional.empty(), Epoch.NONE));
    assertThat(arbiter.pace()).isEqualTo(Pace.RESTING);
    arbiter.knows(new Event.StopRequested());
    assertThat(arbiter.pace()).isEqualTo(Pace.BRISK);
  }

  @Test
  void standbyIsBriskBeforeTheLeaseOfASilentPrimaryIsOver() {
    assertThat(standby.later(HALF_A_LEASE).pace()).isEqualTo(Pace.BRISK);
  }

  @Test
  void standbyReturnsToCalmIfThePrimaryStaysSilent() {
    assertThat(standby.later(SOME_SECONDS).pace()).isEqualTo(Pace.BRISK);
    assertThat(standby.later(SOME_SECONDS.multipliedBy(2)).pace()).isEqualTo(Pace.CALM);
  }

  @Test
  void standbyIsBriskWhenGossipHasLostThePrimary() {
    standby.knows(new Event.GossipObserved(Set.of(MASTER)));
    assertThat(standby.pace()).isEqualTo(Pace.BRISK);
  }

  /** Clients are waiting for the successor, which first needs the end of the old primary's WAL. */
  @Test
  void successorPollsEagerlyOnlyWhileItLacksThePrimarysFinalWal() {
    standby.knows(
        Fixtures.standbySees(at(2, "0/6FFFFFF"), true),
        TestNode.resigned(REDUNDANT, Resignation.ahead(epoch(1), MASTER, SLAVE)));
    standby.electedIn(2, Fixtures.ARBITER, REDUNDANT);
    assertThat(standby.pace()).isEqualTo(Pace.BUSY);
    Position end = at(2, "0/7000000");
    standby.on(
        TestNode.resigned(
            REDUNDANT, new Resignation(epoch(1), MASTER, Optional.of(end), Optional.of(SLAVE))));
    assertThat(standby.pace()).isEqualTo(Pace.EAGER);
    standby.on(Fixtures.standbySees(end, true));
    assertThat(standby.phase()).isInstanceOf(Phase.Promoting.class);
    assertThat(standby.pace()).isEqualTo(Pace.BUSY);
  }

  @Test
  void primaryIsBriskWhileAStandbyIsGoneOrLate() {
    primary.on(primarySees("0/7000000"));
    assertThat(primary.pace()).isEqualTo(Pace.BRISK);
    primary.on(primarySees("0/7000000", streaming(SLAVES, "0/7000000")));
    assertThat(primary.pace()).isEqualTo(Pace.CALM);
    primary.on(primarySees("0/8000000", streaming(SLAVES, "0/6000000")));
    assertThat(primary.pace()).isEqualTo(Pace.BRISK);
  }

  @Test
  void primaryIsBriskWhileClientsAreBlockedOrPostgresIsUnhealthy() {
    primary.on(new Event.ClientAccessChanged(false));
    assertThat(primary.pace()).isEqualTo(Pace.BRISK);
    primary.on(new Event.ClientAccessChanged(true));
    assertThat(primary.pace()).as("until the first write").isEqualTo(Pace.BRISK);
    assertThat(primary.later(SOME_SECONDS).pace()).isEqualTo(Pace.CALM);
    primary.on(new Event.Probed(new Health.Unresponsive("no answer")));
    assertThat(primary.pace()).isEqualTo(Pace.BRISK);
  }
}
