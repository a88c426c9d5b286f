package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.MASTERS;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.epoch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.values.Health;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.status.ReplayStatus;
import dev.regent.protocol.status.Wait;
import dev.regent.protocol.status.WaitReason;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every wait has a name, and a backlog costs only its replay. */
class WaitsTest {
  private static final ClusterState PAIR = Fixtures.clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final Event MASTER_LOST = new Event.GossipObserved(Set.of(MASTER));
  private static final Position END = at(2, "0/9000000");
  private static final long MEGABYTE = 1 << 20;

  private static Wait waitOf(TestNode node) {
    return StatusBuilder.of(node.rules(), node.state(), node.now()).waitingFor().orElseThrow();
  }

  private static Event unreplayed(long megabytes) {
    return Fixtures.standbySees(END, END.lsn(), new Lsn(END.lsn().value() - megabytes * MEGABYTE));
  }

  /** Returns a standby that has 30 MB left, and replays 1 MB per second. */
  private static TestNode replaying() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), PAIR).on(unreplayed(32));
    return node.later(Duration.ofSeconds(1))
        .on(unreplayed(31))
        .later(Duration.ofSeconds(1))
        .on(unreplayed(30));
  }

  @Test
  void aLongerLeaseThatWasAlreadyGrantedIsNamedWithItsEnd() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), PAIR);
    node.on(new Event.HeartbeatHeard(MASTER, epoch(1), Duration.ofMinutes(2)));
    node.later(Duration.ofSeconds(2)).on(Fixtures.heartbeat(MASTER, epoch(1)));
    node.passes(Duration.ofSeconds(25), MASTER_LOST);
    assertThat(waitOf(node).sentence())
        .isEqualTo(
            "pg-slave waits for the lease of pg-master to expire; 25 s so far, about 96 s left");
  }

  @Test
  void aBacklogDelaysTheCandidacyAndGivesTheEstimate() {
    TestNode node = replaying();
    assertThat(node.phase()).isInstanceOf(Phase.Standby.class);
    assertThat(waitOf(node).sentence())
        .isEqualTo(
            "pg-slave waits for the replay of the WAL that it has received; 2 s so far, about 30 s left");
    assertThat(StatusBuilder.of(node.rules(), node.state(), node.now()).replay())
        .contains(new ReplayStatus(30 * MEGABYTE, Optional.of(30_000L)));
  }

  @Test
  void aReplayThatStopsHasNoEstimateAndDelaysNoElection() {
    TestNode node = replaying().passes(Duration.ofMillis(2100), unreplayed(30));
    assertThat(node.phase()).isInstanceOf(Phase.Candidate.class);
    assertThat(StatusBuilder.of(node.rules(), node.state(), node.now()).replay())
        .contains(new ReplayStatus(30 * MEGABYTE, Optional.empty()));
    assertThat(waitOf(node))
        .extracting(Wait::reason, Wait::member, Wait::leftMillis)
        .containsExactly(WaitReason.VOTES, "arbiter", Optional.empty());
  }

  @Test
  void aShutdownIsNotCountedFromTheTimeWhenClientsWereAdmitted() {
    TestNode node = PrimaryFixtures.redundant();
    node.later(Duration.ofMillis(300)).on(new Event.Probed(new Health.Stopped("it is suspended")));
    assertThat(waitOf(node))
        .extracting(Wait::reason, Wait::forMillis)
        .containsExactly(WaitReason.SHUTDOWN, 0L);
  }

  @Test
  void aLonePrimaryNamesTheStandbyThatItWaitsFor() {
    TestNode node =
        TestNode.primary(Fixtures.pair(MASTER), Fixtures.clusterState(1, 5, MASTER, NOBODY));
    assertThat(waitOf(node.later(Duration.ofSeconds(7))).sentence())
        .isEqualTo(
            "pg-master waits for pg-slave to start streaming; 7 s so far, no estimate of the end");
  }

  @Test
  void aCloneIsNotReportedAsHavingNoEstimate() {
    assertThat(new Wait(WaitReason.COPY, "s", "s waits", 7000, Optional.empty()).sentence())
        .isEqualTo("s waits; 7 s so far");
  }

  @ParameterizedTest(name = "without subscriptions: {0}, {1} MB unreplayed => electable: {2}")
  @CsvSource({"true, 0, true", "false, 0, false", "true, 1, false"})
  void s4TheOldPrimaryIsInSyncUntilThePromotionIsRecorded(
      boolean without, long megabytes, boolean electable) {
    Event.ReplicationSeen seen = (Event.ReplicationSeen) unreplayed(megabytes);
    TestNode node =
        TestNode.standby(Fixtures.pair(SLAVE), PAIR)
            .knows(MASTER_LOST, new Event.ReplicationSeen(seen.view().withWithoutWorkers(without)));
    node.electedIn(2, ARBITER, PAIR).detachedIn(2, END);
    assertThat(node.phase(Phase.Promoting.class).clusterState().inSync().contains(MASTERS))
        .isEqualTo(electable);

    assertThat(node.recordedBy(SLAVE, ARBITER).effects())
        .contains(new Effect.SetSyncStandbys(NOBODY));
    node.on(new Event.SyncStandbysSet(NOBODY, Lsn.ZERO));
    node.on(new Event.Promoted(new PromotionRecord(epoch(2), SLAVE, 3, END.lsn())));
    assertThat(node.phase(Phase.Promoting.class).clusterState().inSync()).isEqualTo(NOBODY);
  }

  @Test
  void s18ADelayedStandbyReportsTheWalOnItsDisk() {
    TestNode node =
        TestNode.standby(Fixtures.pair(SLAVE), PAIR).on(unreplayed(32), new Event.WalFound(END));
    Answer.Known known =
        new Answer.Known(true, true, epoch(1), Optional.of(PAIR), Optional.empty(), 0, 0);
    assertThat(SnapshotPolicy.describe(known, node.state()).walEnd()).contains(END);
  }
}
