package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.THIRD;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static dev.regent.core.decision.Fixtures.standbySees;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase.Stopping;
import dev.regent.core.report.Observation;
import dev.regent.core.values.Health;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Position;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandbyPolicyTest {
  /** Long after the first promotion: pg-slave was promoted in epoch 3, at 3:0/5000000. */
  private static final ClusterState OF_SLAVE = clusterState(3, 2, SLAVE, NOBODY);

  private static final ClusterState OF_MASTER = clusterState(1, 4, MASTER, ONLY_SLAVE);

  private static final Event SLAVE_HEARTBEATS = Fixtures.heartbeat(SLAVE, epoch(3));
  private static final Event MASTER_HEARTBEATS = Fixtures.heartbeat(MASTER, epoch(1));

  /** The old primary, in recovery again, with no WAL that pg-slave lacks. */
  private static TestNode oldMaster() {
    return TestNode.restarted(Fixtures.pair(MASTER), OF_SLAVE)
        .knows(standbySees(at(2, "0/4000000"), false));
  }

  @ParameterizedTest(name = "detached in epoch {0}, primary of epoch 1 => follows: {1}")
  @CsvSource({"0, true", "1, true", "2, false"})
  void s5AStandbyDoesNotFollowAPrimaryBelowTheDetachedEpoch(long detached, boolean follows) {
    TestNode node =
        TestNode.restarted(Fixtures.pair(SLAVE), OF_MASTER)
            .knows(TestNode.detached(detached, OF_MASTER))
            .on(MASTER_HEARTBEATS);
    assertThat(node.effects(Effect.Follow.class)).hasSize(follows ? 1 : 0);
  }

  @Test
  void s12AStandbyFollowsTheNewlyRecordedPrimary() {
    TestNode node = TestNode.standby(Fixtures.trio(Fixtures.THIRD, 1), OF_MASTER);
    node.knows(standbySees(at(2, "0/4000000"), true));
    node.on(TestNode.witnessed(OF_SLAVE)).on(SLAVE_HEARTBEATS);
    assertThat(node.effects(Effect.Follow.class)).containsExactly(new Effect.Follow(SLAVE));
  }

  @Test
  void aFailedFollowIsTriedAgainAfterASecond() {
    TestNode node = oldMaster().on(SLAVE_HEARTBEATS);
    node.on(new Event.Failed(Event.Operation.FOLLOW, "no session"));
    node.passes(Duration.ofSeconds(1), SLAVE_HEARTBEATS);
    assertThat(node.effects(Effect.Follow.class)).isEmpty();
    node.passes(Fixtures.TICK, SLAVE_HEARTBEATS);
    assertThat(node.effects(Effect.Follow.class)).hasSize(1);
  }

  @Test
  void aStandbyEmitsNoEffectWhileAChangeOfUpstreamIsPending() {
    TestNode node = oldMaster().on(SLAVE_HEARTBEATS);
    node.passes(Duration.ofSeconds(30), SLAVE_HEARTBEATS);
    assertThat(node.effects()).isEmpty();
  }

  @Test
  void s8AServerThatExitedIsRestartedInRecoveryAfterASecond() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), OF_MASTER).on(new Event.Exited());
    assertThat(node.effects()).isEmpty();
    node.passes(Duration.ofMillis(1100), MASTER_HEARTBEATS);
    assertThat(node.effects()).containsExactly(new Effect.Start());
    node.on(new Event.Started(new Position(2, lsn("0/6000000"))));
    assertThat(node.effects())
        .as("it follows nobody until it is told to")
        .containsExactly(new Effect.BlockUpstream(Optional.empty()), new Effect.Follow(MASTER));
    node.on(new Event.Followed(MASTER)).on(standbySees(at(2, "0/6000000"), true));
    assertThat(node.effects())
        .as("S9: readers come in when it follows, not before")
        .contains(new Effect.AdmitReaders(true));
    assertThat(Observation.of(node.rules(), node.state(), node.now()).readable())
        .as("health checks wait for the fence")
        .isFalse();
    node.on(new Event.ReaderAccessChanged(true));
    assertThat(Observation.of(node.rules(), node.state(), node.now()).readable()).isTrue();
  }

  @ParameterizedTest(name = "exit {0} => restarted after {1} s")
  @CsvSource({"2, 1", "9, 1", "200, 2"})
  void theRestartDelayGrowsOnlyAfterHundredsOfExits(int exits, int seconds) {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), OF_MASTER);
    for (int i = 1; i < exits; i++) {
      node.on(new Event.Exited()).passes(Duration.ofSeconds(3), MASTER_HEARTBEATS);
      node.on(new Event.Started(new Position(2, lsn("0/6000000"))));
    }
    node.on(new Event.Exited());
    String said = "PostgreSQL exited; restarting in %d s, attempt %d".formatted(seconds, exits);
    assertThat(node.effects(Effect.Log.class)).extracting(Effect.Log::sentence).contains(said);
    node.passes(Duration.ofSeconds(seconds).minus(Fixtures.TICK), MASTER_HEARTBEATS);
    assertThat(node.effects(Effect.Start.class)).isEmpty();
    node.passes(Fixtures.TICK.multipliedBy(2), MASTER_HEARTBEATS);
    assertThat(node.effects(Effect.Start.class)).hasSize(1);
  }

  @Test
  void theRestartDelayIsResetOnceTheServerHasRunForAWhile() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), OF_MASTER);
    for (int i = 0; i < 3; i++) {
      node.on(new Event.Exited()).passes(Duration.ofMinutes(10), MASTER_HEARTBEATS);
      node.on(new Event.Started(new Position(2, lsn("0/6000000"))));
    }
    node.on(new Event.Exited()).passes(Duration.ofMillis(1100), MASTER_HEARTBEATS);
    assertThat(node.effects(Effect.Start.class)).hasSize(1);
  }

  @Test
  void s7AStoppingStandbyLeavesTheInSyncSetFirst() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), OF_MASTER).on(new Event.StopRequested());
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.Leave(), MASTER));
    assertThat(node.effects(Effect.ToLifecycle.class)).isEmpty();

    node.on(TestNode.witnessed(clusterState(1, 5, MASTER, NOBODY)));
    assertThat(node.effects(Effect.ToLifecycle.class)).containsExactly(new Effect.Stop());
    assertThat(node.phase()).isInstanceOf(Stopping.class);

    node.on(new Event.Stopped(Optional.empty()));
    assertThat(node.effects(Effect.Exit.class)).hasSize(1);
  }

  @Test
  void aStandbyStopsAfterATimeoutIfThePrimaryDoesNotDropIt() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), OF_MASTER).on(new Event.StopRequested());
    node.passes(Duration.ofMillis(1100), MASTER_HEARTBEATS);
    assertThat(node.effects(Effect.Stop.class)).hasSize(1);
  }

  @Test
  void aStandbyWithoutHeartbeatsAsksTheOthersForTheClusterState() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), clusterState(1, 4, MASTER, NOBODY));
    node.passes(Duration.ofMillis(1100));
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.Inquire(), MASTER, Fixtures.ARBITER));
  }

  @Test
  void aPromotionRequestDoesNotKeepAnUnelectableStandbyFromStreaming() {
    TestNode node =
        TestNode.standby(Fixtures.trio(THIRD, 1), OF_MASTER).on(new Event.PromotionRequested());
    node.knows(standbySees(at(2, "0/4000000"), false));
    node.on(TestNode.witnessed(OF_SLAVE)).on(SLAVE_HEARTBEATS);
    assertThat(node.effects(Effect.Follow.class)).containsExactly(new Effect.Follow(SLAVE));
  }

  @Test
  void s8AStandbyWhoseServerHasLeftRecoveryIsKilledAndRestarted() {
    TestNode node =
        TestNode.standby(Fixtures.pair(SLAVE), OF_MASTER).on(Fixtures.primarySees("0/6000000"));
    assertThat(node.effects())
        .containsExactly(
            new Effect.BlockClientAccess(),
            new Effect.AdmitReaders(false),
            new Effect.StopHeartbeats(),
            new Effect.Kill());
    node.on(new Event.Stopped(Optional.empty()));
    assertThat(node.effects()).containsExactly(new Effect.Start());
  }

  @Test
  void s3AnUnresponsiveStandbyIsKilledAndRestarted() {
    Event unhealthy = new Event.Probed(new Health.Unresponsive("no answer"));
    TestNode node =
        TestNode.standby(Fixtures.pair(SLAVE), OF_MASTER)
            .knows(new Event.ReaderAccessChanged(true));
    node.passes(Fixtures.UNRESPONSIVE, unhealthy, MASTER_HEARTBEATS);
    assertThat(node.effects(Effect.ToLifecycle.class)).isEmpty();
    node.passes(Fixtures.TICK.multipliedBy(2), unhealthy, MASTER_HEARTBEATS);
    assertThat(node.effects()).containsExactly(new Effect.AdmitReaders(false), new Effect.Kill());
    node.on(new Event.Stopped(Optional.empty()));
    node.passes(Duration.ofMillis(1100), MASTER_HEARTBEATS);
    assertThat(node.effects()).containsExactly(new Effect.Start());
  }

  /** Otherwise clients would wait for this setting after the standby's promotion. */
  @Test
  void s7AStandbyPresetsItsSyncStandbyListWheneverTheInSyncSetChanges() {
    ClusterState both =
        Fixtures.amongThree(1, 5, MASTER, Fixtures.set(1, Fixtures.SLAVES, Fixtures.THIRDS));
    ClusterState alone = both.withInSync(Fixtures.ONLY_SLAVE);
    Event streams = standbySees(at(2, "0/6000000"), true);
    TestNode node = TestNode.standby(Fixtures.trio(SLAVE, 1), both).on(streams);
    assertThat(node.effects())
        .contains(new Effect.SetSyncStandbys(Fixtures.set(1, Fixtures.THIRDS)));
    node.passes(Duration.ofSeconds(2), streams, MASTER_HEARTBEATS);
    assertThat(node.effects(Effect.SetSyncStandbys.class)).isEmpty();
    node.on(TestNode.witnessed(alone), streams);
    assertThat(node.effects(Effect.SetSyncStandbys.class))
        .containsExactly(new Effect.SetSyncStandbys(Fixtures.NOBODY));
  }

  @Test
  void s9ReadersAreAdmittedEvenIfTheUpstreamWasSetDuringACandidacy() {
    TestNode node = TestNode.restarted(Fixtures.pair(SLAVE), OF_MASTER).on(MASTER_HEARTBEATS);
    node.on(new Event.GossipObserved(Set.of(MASTER)));
    node.on(new Event.Followed(MASTER), new Event.GossipObserved(Set.of()));
    node.passes(Duration.ofSeconds(2), standbySees(at(2, "0/6000000"), true), MASTER_HEARTBEATS);
    assertThat(node.effects()).contains(new Effect.AdmitReaders(true));
  }
}
