package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.EVERYBODY;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SYSTEM;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Demoting;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.PromotionStep;
import dev.regent.core.values.BegunPromotion;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PromotionPolicyTest {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final PromotionRecord TERM =
      new PromotionRecord(epoch(2), SLAVE, 3, lsn("0/7000000"));

  /** pg-slave, elected in epoch 2 after pg-master was lost. */
  private static TestNode elected() {
    return TestNode.standby(Fixtures.pair(SLAVE), PAIR)
        .knows(new Event.GossipObserved(Set.of(MASTER)))
        .electedIn(2, ARBITER, PAIR)
        .detachedIn(2, at(2, "0/7000000"));
  }

  private static TestNode promoting() {
    return elected().recordedBy(SLAVE, ARBITER).on(new Event.SyncStandbysSet(NOBODY, lsn("0/0")));
  }

  private static PromotionStep step(TestNode node) {
    return node.phase(Promoting.class).step();
  }

  @Test
  void aPromotionRecordsTheElectionSetsTheListPromotesAndRecordsTheTimeline() {
    ClusterState first = PAIR.succeededBy(epoch(2), SLAVE, NOBODY).withPrimaryCopy(Fixtures.SLAVES);
    TestNode node = elected();
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RecordClusterState(first), SLAVE));

    node.recordedBy(SLAVE);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RecordClusterState(first), MASTER, ARBITER));

    node.recordedBy(ARBITER);
    assertThat(node.effects())
        .containsExactly(
            new Effect.SendHeartbeats(epoch(2), 1, EVERYBODY), new Effect.SetSyncStandbys(NOBODY));

    node.on(new Event.SyncStandbysSet(NOBODY, lsn("0/0")));
    assertThat(node.effects()).containsExactly(new Effect.Promote(epoch(2), 3));

    node.on(new Event.Promoted(TERM));
    assertThat(node.asked())
        .containsExactly(
            TestNode.asked(new Request.RecordClusterState(first.withPromotion(TERM, 200)), SLAVE));

    node.recordedBy(SLAVE);
    assertThat(node.phase()).isInstanceOf(Promoting.class);
    node.recordedBy(ARBITER);
    assertThat(node.phase(Primary.class).committed()).isEqualTo(first.withPromotion(TERM, 200));
  }

  /** After a clean shutdown, the next timeline begins where the old primary's WAL ends. */
  @ParameterizedTest(name = "it begins at {0}, recorded meanwhile: {1} => {2}")
  @CsvSource({
    "0/7000000, true,  primary",
    "0/7000000, false, records it",
    "0/7000008, true,  records another",
  })
  void s13APromotionWithAKnownStartLsnIsRecordedWhileItRuns(
      String began, boolean recorded, String outcome) {
    Position end = at(2, "0/7000000");
    Resignation handedOver =
        new Resignation(epoch(1), MASTER, Optional.of(end), Optional.of(SLAVE));
    TestNode node =
        TestNode.standby(Fixtures.pair(SLAVE), PAIR)
            .knows(Fixtures.standbySees(end, false), TestNode.resigned(PAIR, handedOver))
            .electedIn(2, ARBITER, PAIR)
            .recordedBy(SLAVE, ARBITER)
            .on(new Event.SyncStandbysSet(NOBODY, lsn("0/0")));
    assertThat(node.effects()).contains(new Effect.Promote(epoch(2), 3));
    ClusterState foreseen =
        PAIR.succeededBy(epoch(2), SLAVE, NOBODY)
            .withPrimaryCopy(Fixtures.SLAVES)
            .withPromotion(TERM, 200);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RecordClusterState(foreseen), SLAVE));

    if (recorded) {
      node.recordedBy(SLAVE, ARBITER);
    }
    assertThat(step(node)).isEqualTo(PromotionStep.PROMOTING);
    PromotionRecord promotion = new PromotionRecord(epoch(2), SLAVE, 3, lsn(began));
    node.on(new Event.Promoted(promotion));
    switch (outcome) {
      case "primary" -> assertThat(node.phase(Primary.class).committed()).isEqualTo(foreseen);
      case "records it" -> {
        assertThat(node.asked()).isEmpty();
        node.recordedBy(SLAVE, ARBITER);
        assertThat(node.phase(Primary.class).committed()).isEqualTo(foreseen);
      }
      default -> {
        assertThat(step(node)).isEqualTo(PromotionStep.RECORDING_PROMOTION);
        assertThat(node.phase(Promoting.class).clusterState().history())
            .endsWith(promotion)
            .doesNotContain(TERM);
      }
    }
  }

  @Test
  void s8NoPromotionBeginsUntilTheElectionIsInForce() {
    TestNode node = elected().recordedBy(SLAVE);
    node.on(
        new Event.SyncStandbysSet(NOBODY, lsn("0/0")),
        new Event.Started(at(2, "0/7000000")),
        new Event.Promoted(TERM),
        new Event.Answered(node.round(), SLAVE, new Answer.ClusterStateRecorded(epoch(2), 1)));
    assertThat(node.effects()).isEmpty();
    assertThat(step(node)).isEqualTo(PromotionStep.RECORDING_ELECTION);
  }

  @Test
  void anOutdatedListOfSynchronousStandbysIsSetAgain() {
    TestNode node = elected().recordedBy(SLAVE, ARBITER);
    node.on(new Event.SyncStandbysSet(NOBODY.with(Fixtures.MASTERS, 1), lsn("0/0")));
    assertThat(node.effects()).containsExactly(new Effect.SetSyncStandbys(NOBODY));
  }

  @Test
  void s9ReadersAreBlockedBeforeThePromotion() {
    TestNode node = elected();
    assertThat(node.effects()).contains(new Effect.AdmitReaders(false));
    assertThat(node.effects(Effect.Promote.class)).isEmpty();
  }

  @Test
  void s9NoClientIsAdmittedWhilePromoting() {
    TestNode node = promoting().passes(Fixtures.LEASE.multipliedBy(3), leaseOf(2));
    assertThat(node.effects(Effect.OpenClientAccess.class)).isEmpty();
  }

  private static Event leaseOf(long epoch) {
    return new Event.LeaseExtended(epoch(epoch), new Moment(Long.MAX_VALUE));
  }

  @Test
  void s13TheHistoryIsExtendedBeforeClientsAreAdmitted() {
    TestNode node = promoting().on(new Event.Promoted(TERM), leaseOf(2)).recordedBy(SLAVE);
    assertThat(node.effects(Effect.OpenClientAccess.class)).isEmpty();
    node.recordedBy(ARBITER).on(leaseOf(2), new Event.Ticked());
    assertThat(node.effects(Effect.OpenClientAccess.class)).isNotEmpty();
  }

  /**
   * The old primary resumed and obtained a promise for a higher epoch before it learned of its
   * successor.
   */
  @Test
  void s12AnElectionThatIsOvertakenByAPromiseIsRenewedAboveIt() {
    TestNode node = elected().on(TestNode.witnessed(3, PAIR));
    assertThat(node.effects())
        .as("nothing is blocked or ended")
        .hasSize(1)
        .first()
        .isInstanceOf(Effect.Ask.class);
    ClusterState own = node.phase(Promoting.class).clusterState();
    node.granted(SLAVE, 4, own).granted(ARBITER, 4, PAIR);
    ClusterState next = own.succeededBy(epoch(4), SLAVE, NOBODY).withPrimaryCopy(Fixtures.SLAVES);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RecordClusterState(next), SLAVE));
    node.recordedBy(SLAVE, ARBITER).on(new Event.SyncStandbysSet(NOBODY, lsn("0/0")));
    assertThat(node.effects()).containsExactly(new Effect.Promote(epoch(4), 5));
  }

  @ParameterizedTest(name = "promoted while it is elected again: {0}")
  @ValueSource(booleans = {false, true})
  void s12AFinishedPromotionIsKeptWhenAWitnessHasPromisedANewerEpoch(boolean meanwhile) {
    TestNode node = promoting();
    if (!meanwhile) {
      node.on(new Event.Promoted(TERM));
    }
    ClusterState own = node.phase(Promoting.class).clusterState();
    node.on(TestNode.witnessed(3, own));
    if (meanwhile) {
      node.on(new Event.Promoted(TERM)).on(new Event.Ticked());
    }
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RequestVote(epoch(4)), SLAVE));
    node.granted(SLAVE, 4, own).granted(ARBITER, 4, own).recordedBy(SLAVE, ARBITER);
    assertThat(node.effects(Effect.ToServer.class)).isEmpty();
    Primary primary = node.phase(Primary.class);
    assertThat(primary.committed().epoch()).isEqualTo(epoch(4));
    assertThat(primary.committed().history()).endsWith(TERM);
  }

  @Test
  void s12ANewerPrimaryAmongTheVotesEndsThePromotion() {
    TestNode node = promoting().on(new Event.Promoted(TERM), TestNode.witnessed(3, PAIR));
    node.granted(SLAVE, 4, PAIR).granted(ARBITER, 4, clusterState(3, 1, MASTER, NOBODY));
    assertThat(node.phase(Demoting.class).reason()).isEqualTo(Phase.DemotionReason.REPLACED);
  }

  @Test
  void s12AMerePromiseDoesNotUndoAnElectionThatIsInForce() {
    TestNode node = promoting().on(TestNode.witnessed(3, PAIR));
    assertThat(node.effects()).isEmpty();
    assertThat(step(node)).isEqualTo(PromotionStep.PROMOTING);
  }

  @Test
  void s12AnotherClusterStateEndsThePromotionAtEveryStep() {
    for (PromotionStep step : PromotionStep.values()) {
      TestNode node = promoting();
      node.in(node.phase(Promoting.class).withStep(step));
      node.on(TestNode.witnessed(clusterState(3, 1, MASTER, NOBODY)));
      assertThat(node.effects())
          .as("%s", step)
          .containsExactly(
              new Effect.BlockClientAccess(),
              new Effect.AdmitReaders(false),
              new Effect.StopHeartbeats(),
              new Effect.Kill());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "INITIALIZING, INITIALIZE",
    "STARTING, START",
    "SETTING_SYNC_STANDBYS, SET_SYNC_STANDBYS",
    "PROMOTING, PROMOTE"
  })
  void aFailedPromotionStepBlocksClientsAndRestartsPostgres(
      PromotionStep step, Event.Operation operation) {
    TestNode node = promoting();
    node.in(node.phase(Promoting.class).withStep(step));
    for (Event.Operation other : Event.Operation.values()) {
      if (other != operation) {
        node.on(new Event.Failed(other, "an order of the time before"));
        assertThat(step(node)).isEqualTo(step);
      }
    }
    node.on(new Event.Failed(operation, "the disk is full"));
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
  void theFirstPrimaryIsRecordedThenInitializedThenStartedThenPromoted() {
    Directory made = Fixtures.directory(Fixtures.MASTERS);
    TestNode node = founder();
    ClusterState first = ClusterState.founding(MASTER, EVERYBODY);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RecordClusterState(first), MASTER));

    node.recordedBy(MASTER, SLAVE);
    assertThat(node.effects())
        .endsWith(new Effect.SendHeartbeats(epoch(1), 1, EVERYBODY), new Effect.Initialize());

    node.on(new Event.DirectoryMade(made));
    ClusterState named = first.withSystemId(SYSTEM).withPrimaryCopy(Fixtures.MASTERS);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RecordClusterState(named), MASTER));

    node.recordedBy(MASTER, ARBITER);
    assertThat(node.effects()).endsWith(new Effect.Start());
    node.on(new Event.Started(new Position(1, lsn("0/1800000"))));
    assertThat(node.effects()).containsExactly(new Effect.SetSyncStandbys(NOBODY));
    node.on(new Event.SyncStandbysSet(NOBODY, lsn("0/0")));
    assertThat(node.effects()).containsExactly(new Effect.Promote(epoch(1), 2));
  }

  @Test
  void anInterruptedBootstrapResumesAfterAnElection() {
    ClusterState unfinished = ClusterState.founding(MASTER, EVERYBODY);
    TestNode node = TestNode.started(Fixtures.pair(MASTER));
    node.knows(TestNode.witnessed(unfinished), new Event.DirectoryFound(Directory.ABSENT));
    node.in(Phase.Standby.begin(Phase.ServerState.ABSENT, node.now(), node.now()));
    node.electedIn(2, SLAVE, unfinished);
    assertThat(node.phase(Promoting.class).clusterState())
        .isEqualTo(unfinished.succeededBy(epoch(2), MASTER, NOBODY));
    node.recordedBy(MASTER, SLAVE);
    assertThat(node.effects()).endsWith(new Effect.Initialize());
  }

  @Test
  void aCreationThatFailedIsTriedAgainAfterAWhile() {
    TestNode node = founder().recordedBy(MASTER, SLAVE);
    node.on(TestNode.witnessed(ClusterState.founding(MASTER, EVERYBODY)));
    node.on(new Event.Failed(Event.Operation.INITIALIZE, "the disk is full"));
    node.on(new Event.Stopped(Optional.empty()));
    node.later(Duration.ofSeconds(9)).on(new Event.Ticked());
    assertThat(node.phase()).isInstanceOf(Phase.Standby.class);
    node.later(Duration.ofSeconds(2)).on(new Event.Ticked());
    assertThat(node.phase()).isInstanceOf(Phase.Candidate.class);
  }

  private static TestNode founder() {
    TestNode node = TestNode.started(Fixtures.pair(MASTER));
    node.knows(new Event.DirectoryFound(Directory.ABSENT));
    node.on(new Event.WitnessReported(Epoch.NONE, Optional.empty(), Optional.empty(), Epoch.NONE));
    Answer.Known nothing =
        new Answer.Known(true, false, Epoch.NONE, Optional.empty(), Optional.empty(), 0, 0)
            .withConfigured(Fixtures.pair(MASTER).memberList().names());
    return node.answered(SLAVE, nothing).answered(ARBITER, nothing);
  }

  @Test
  void aFailureOfAnOperationFromBeforeTheElectionDoesNotAbortThePromotion() {
    TestNode node = elected().on(new Event.Failed(Event.Operation.FOLLOW, "the primary is dead"));
    assertThat(node.phase()).isInstanceOf(Phase.Promoting.class);
  }

  @Test
  void thePromotionWaitsForTheSyncStandbyListOfTheElection() {
    TestNode node = elected().recordedBy(SLAVE, ARBITER);
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/0")));
    assertThat(node.effects(Effect.Promote.class)).isEmpty();
    node.on(new Event.SyncStandbysSet(NOBODY, lsn("0/0")));
    assertThat(node.effects(Effect.Promote.class)).hasSize(1);
  }

  @Test
  void s9ThePromotionWaitsUntilReadersAreBlocked() {
    TestNode node = elected().knows(new Event.ReaderAccessChanged(true)).recordedBy(SLAVE, ARBITER);
    node.on(new Event.SyncStandbysSet(NOBODY, lsn("0/0")));
    assertThat(node.effects()).isEmpty();
    node.on(new Event.ReaderAccessChanged(false));
    assertThat(node.effects()).containsExactly(new Effect.Promote(epoch(2), 3));
  }

  @Test
  void s13APromotionIsMarkedAsSoonAsItIsRequested() {
    TestNode node = promoting();
    assertThat(node.state().facts().data().directory().orElseThrow().promotion())
        .contains(new BegunPromotion(epoch(2), 3));
  }

  @Test
  void s9AnUpstreamChangeFromBeforeTheElectionDoesNotDelayThePromotion() {
    TestNode node = elected().on(new Event.ReaderAccessChanged(false), new Event.Followed(MASTER));
    node.recordedBy(SLAVE, ARBITER).on(new Event.SyncStandbysSet(NOBODY, lsn("0/0")));
    assertThat(node.effects(Effect.Promote.class)).hasSize(1);
  }

  @Test
  void s9BlockingReadersDoesNotSetAPendingSyncStandbyListTwice() {
    TestNode node = elected().knows(new Event.ReaderAccessChanged(true)).recordedBy(SLAVE, ARBITER);
    assertThat(node.effects(Effect.SetSyncStandbys.class)).hasSize(1);
    node.on(new Event.ReaderAccessChanged(false));
    assertThat(node.effects()).isEmpty();
  }
}
