package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.EVERYBODY;
import static dev.regent.core.decision.Fixtures.LEASE;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.THIRDS;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static dev.regent.core.decision.Fixtures.primarySees;
import static dev.regent.core.decision.Fixtures.streaming;
import static dev.regent.core.decision.PrimaryFixtures.ALONE;
import static dev.regent.core.decision.PrimaryFixtures.REDUNDANT;
import static dev.regent.core.decision.PrimaryFixtures.alone;
import static dev.regent.core.decision.PrimaryFixtures.redundant;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Demoting;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.values.Health;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrimaryPolicyTest {
  private static final Duration MOMENT = Duration.ofMillis(20);

  private static Effect.Ask write(TestNode node, Copy... copies) {
    InSyncSet set = InSyncSet.of(List.of(copies), 1);
    return new Effect.Ask(
        node.round(), Set.of(MASTER), new Request.RecordClusterState(REDUNDANT.withInSync(set)));
  }

  // S7

  @Test
  void s7AStandbyIsListedThenConfirmsThenIsRecorded() {
    TestNode node = alone();
    node.on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    assertThat(node.effects()).containsExactly(new Effect.SetSyncStandbys(ONLY_SLAVE));

    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/6000100")));
    assertThat(node.asked()).as("nothing is confirmed past the list's beginning").isEmpty();

    node.on(primarySees("0/6000200", streaming(SLAVES, "0/60000FF")));
    assertThat(node.asked()).as("one byte is missing").isEmpty();

    node.on(primarySees("0/6000200", streaming(SLAVES, "0/6000100")));
    assertThat(node.effects(Effect.Ask.class)).containsExactly(write(node, SLAVES));
  }

  @Test
  void s18ASecondStandbyJoinsOnlyWithTheWalUpToThePromotion() {
    TestNode node =
        TestNode.newPrimary(
            Fixtures.trio(MASTER, 1), Fixtures.clusterState(1, 4, MASTER, ONLY_SLAVE));
    node.on(primarySees("0/2000100", streaming(SLAVES, "0/2000100")));
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/2000100")));

    node.on(
        primarySees(
            "0/2000100", streaming(SLAVES, "0/2000100"), streaming(Fixtures.THIRDS, "0/1FFFFFF")));
    assertThat(node.phase(Primary.class).clusterState().inSync()).isEqualTo(ONLY_SLAVE);

    node.on(
        primarySees(
            "0/2000100", streaming(SLAVES, "0/2000100"), streaming(Fixtures.THIRDS, "0/2000000")));
    assertThat(node.phase(Primary.class).clusterState().inSync().contains(Fixtures.THIRDS))
        .isTrue();
  }

  @Test
  void s7NothingElseIsProposedWhileARevisionIsUnanswered() {
    TestNode node = alone();
    node.on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/6000000")));
    assertThat(node.asked()).hasSize(1);

    node.passes(Duration.ofSeconds(3), primarySees("0/6000000"));
    assertThat(node.effects(Effect.Ask.class)).isEmpty();
    assertThat(node.effects(Effect.SetSyncStandbys.class)).isEmpty();
  }

  @Test
  void s7NothingElseIsProposedWhileAListIsBeingSet() {
    TestNode node = alone();
    node.on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    node.passes(Duration.ofSeconds(3), primarySees("0/6000000"));
    assertThat(node.effects(Effect.Ask.class)).isEmpty();
    assertThat(node.effects(Effect.SetSyncStandbys.class)).isEmpty();
  }

  @Test
  void s7ARevisionGoesToTheLocalWitnessFirstAndIsInForceWithAMajority() {
    TestNode node = alone();
    node.on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/6000000")));
    ClusterState sent = node.phase(Primary.class).clusterState();

    node.recordedBy(MASTER);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RecordClusterState(sent), SLAVE, ARBITER));
    assertThat(node.phase(Primary.class).committed()).isEqualTo(ALONE);

    node.recordedBy(ARBITER);
    assertThat(node.phase(Primary.class).committed()).isEqualTo(sent);
    assertThat(node.effects()).contains(new Effect.SendHeartbeats(epoch(1), 5, EVERYBODY));
  }

  @Test
  void s7AFirstStandbyThatDoesNotConfirmIsRemovedFromTheList() {
    TestNode node = alone();
    node.on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/6000100")));
    node.passes(Duration.ofMillis(1500), primarySees("0/6000200", streaming(SLAVES, "0/6000000")));
    assertThat(node.effects(Effect.SetSyncStandbys.class))
        .containsExactly(new Effect.SetSyncStandbys(NOBODY));
    assertThat(node.effects(Effect.Ask.class)).isEmpty();
  }

  @ParameterizedTest(name = "{0} for {1} => {2}")
  @CsvSource({
    "it streams and confirms,              5000, stays",
    "it streams and confirms nothing more, 900,  stays",
    "it streams and confirms nothing more, 1200, is dropped",
    "its connection is gone,               200,  stays",
    "its connection is gone,               400,  is dropped",
  })
  void s7AStandbyIsDroppedWhenCommitsWaitedOrItsConnectionIsGone(
      String what, long millis, String outcome) {
    TestNode node = redundant();
    Event view =
        switch (what) {
          case "its connection is gone" -> primarySees("0/6000100");
          case "it streams and confirms" ->
              primarySees("0/6000100", streaming(SLAVES, "0/6000100"));
          default -> primarySees("0/6000100", streaming(SLAVES, "0/6000000"));
        };
    node.passes(Duration.ofMillis(millis), view);
    if (outcome.equals("stays")) {
      assertThat(node.effects(Effect.Ask.class)).isEmpty();
    } else {
      assertThat(node.effects()).contains(write(node));
    }
  }

  @Test
  void s7AStandbyThatIsAboutToStopIsDroppedAtOnce() {
    TestNode node = redundant().on(new Event.LeaveRequested(SLAVE));
    assertThat(node.effects()).containsExactly(write(node));
  }

  @Test
  void s7AStandbyThatAnnouncedAStopButKeepsStreamingIsListedAgain() {
    TestNode node = redundant().on(new Event.LeaveRequested(SLAVE)).recordedBy(MASTER, ARBITER);
    node.on(new Event.SyncStandbysSet(NOBODY, lsn("0/6000100")));
    Event streams = primarySees("0/6000100", streaming(SLAVES, "0/6000100"));
    node.passes(Duration.ofSeconds(4), streams);
    assertThat(node.effects(Effect.SetSyncStandbys.class)).isEmpty();
    node.passes(Duration.ofSeconds(2), streams);
    assertThat(node.effects(Effect.SetSyncStandbys.class)).isNotEmpty();
  }

  @Test
  void s7ADroppedStandbyIsListedAgainAfterABackoff() {
    TestNode node = redundant();
    node.passes(Duration.ofMillis(400), primarySees("0/6000100"));
    node.recordedBy(MASTER, ARBITER);
    node.on(new Event.SyncStandbysSet(NOBODY, lsn("0/6000100")));

    Event back = primarySees("0/6000100", streaming(SLAVES, "0/6000100"));
    node.passes(Duration.ofMillis(300), back);
    assertThat(node.effects(Effect.SetSyncStandbys.class)).isEmpty();
    node.passes(Duration.ofMillis(300), back);
    assertThat(node.effects(Effect.SetSyncStandbys.class))
        .containsExactly(new Effect.SetSyncStandbys(ONLY_SLAVE));
  }

  @Test
  void s7ANewPrimarySetsTheRecordedSyncStandbyListAgain() {
    TestNode node = TestNode.newPrimary(Fixtures.pair(MASTER), REDUNDANT).on(new Event.Ticked());
    assertThat(node.effects()).containsExactly(new Effect.SetSyncStandbys(ONLY_SLAVE));
  }

  @ParameterizedTest(name = "lag of {0} bytes => {1}")
  @CsvSource({"1000000, stays", "1000001, is dropped"})
  void asynchronousModesDropALaggingStandby(long bytes, String outcome) {
    TestNode node = TestNode.primary(Fixtures.asynchronousPair(MASTER), REDUNDANT);
    String end = "0/" + Long.toHexString(0x6000000 + bytes);
    node.on(primarySees(end, streaming(SLAVES, "0/6000000")));
    assertThat(node.asked()).hasSize(outcome.equals("stays") ? 0 : 1);
  }

  /**
   * Otherwise a lagging standby would join and leave, and a crash in between could lose more than
   * {@code maximum-lag}.
   */
  @ParameterizedTest(name = "lag of {0} bytes => {1}")
  @CsvSource({"1000000, joins", "1000001, stays out"})
  void asynchronousModesDoNotAddALaggingStandby(long bytes, String outcome) {
    TestNode node = TestNode.primary(Fixtures.asynchronousPair(MASTER), ALONE);
    String end = "0/" + Long.toHexString(0x6000000 + bytes);
    node.on(primarySees(end, streaming(SLAVES, "0/6000000")));
    assertThat(node.effects(Effect.SetSyncStandbys.class)).hasSize(outcome.equals("joins") ? 1 : 0);
  }

  @Test
  void s6TheLastStandbyLeavesTheClusterStateBeforeTheListIsEmptied() {
    TestNode node = redundant();
    node.passes(Duration.ofMillis(400), primarySees("0/6000100"));
    assertThat(node.effects(Effect.SetSyncStandbys.class)).isEmpty();
    node.recordedBy(MASTER);
    assertThat(node.effects(Effect.SetSyncStandbys.class)).isEmpty();
    node.recordedBy(ARBITER);
    assertThat(node.effects(Effect.SetSyncStandbys.class))
        .containsExactly(new Effect.SetSyncStandbys(NOBODY));
  }

  /** A witness without a record refuses, and learns the revision from the others later. */
  @Test
  void s7AWitnessThatRefusedARevisionIsAskedAgain() {
    TestNode node = alone();
    node.on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/6000000")));
    node.recordedBy(MASTER).refused(ARBITER, 1, ALONE, Refusal.NO_RECORD);
    node.passes(Duration.ofSeconds(2));
    assertThat(node.effects(Effect.Ask.class))
        .hasSize(1)
        .allSatisfy(ask -> assertThat(ask.to()).containsExactlyInAnyOrder(SLAVE, ARBITER));
    node.recordedBy(ARBITER);
    assertThat(node.phase(Primary.class).committed().inSync()).isEqualTo(ONLY_SLAVE);
  }

  @Test
  void s2AConfirmationCountsEvenIfTheRevisionHasBeenSentAgainSince() {
    TestNode node = alone();
    Event streams = primarySees("0/6000000", streaming(SLAVES, "0/6000000"));
    node.on(streams, new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/6000000"))).recordedBy(MASTER);
    long round = node.round();
    ClusterState sent = node.phase(Primary.class).clusterState();
    for (int lease = 0; lease < 20; lease++) {
      assertThat(node.later(Fixtures.LEASE.plus(Fixtures.TICK)).on(streams).asked())
          .containsExactly(TestNode.asked(new Request.RecordClusterState(sent), SLAVE, ARBITER));
    }
    Answer recorded = new Answer.ClusterStateRecorded(sent.epoch(), sent.revision());
    node.on(new Event.Answered(round - 1, ARBITER, recorded));
    assertThat(node.phase(Primary.class).committed()).isNotEqualTo(sent);
    node.on(new Event.Answered(round, ARBITER, recorded));
    assertThat(node.phase(Primary.class).committed()).isEqualTo(sent);
  }

  @Test
  void s12APrimaryStepsDownForAnyNewerStateThatItDidNotWrite() {
    TestNode node = alone();
    ClusterState newer = node.phase(Primary.class).clusterState().withPaused(true);
    assertThat(node.on(TestNode.witnessed(newer)).phase()).isInstanceOf(Phase.Demoting.class);
  }

  // Other cases

  @Test
  void s3APrimaryThatIsUnresponsiveForLongIsDemoted() {
    Event unhealthy = new Event.Probed(new Health.Unresponsive("no answer"));
    TestNode node = redundant().passes(Fixtures.UNRESPONSIVE, unhealthy);
    assertThat(node.phase()).isInstanceOf(Primary.class);
    node.passes(MOMENT.multipliedBy(2), unhealthy);
    assertThat(node.effects())
        .containsExactly(
            new Effect.BlockClientAccess(),
            new Effect.AdmitReaders(false),
            new Effect.StopHeartbeats(),
            new Effect.Kill());
  }

  @Test
  void s3APrimaryWhoseProcessesAreStoppedIsDemotedAtOnce() {
    Event stopped = new Event.Probed(new Health.Stopped("its postmaster is stopped"));
    assertThat(redundant().on(stopped).phase()).isInstanceOf(Demoting.class);
    assertThat(alone().on(stopped).phase()).as("alone too").isInstanceOf(Demoting.class);
  }

  @Test
  void s11AnUnresponsiveLonePrimaryIsDemotedMuchLater() {
    TestNode node = alone();
    node.passes(
        Fixtures.UNRESPONSIVE.multipliedBy(3),
        new Event.Probed(new Health.Unresponsive("no answer")));
    assertThat(node.phase()).isInstanceOf(Primary.class);
    node.passes(Duration.ofSeconds(1), new Event.Probed(new Health.Unresponsive("no answer")));
    assertThat(node.phase()).isInstanceOf(Demoting.class);
  }

  /**
   * No probes follow the first failure, because the node was frozen, and PostgreSQL may have been
   * too.
   */
  @Test
  void s3ALongGapBetweenProbesDoesNotDemoteThePrimary() {
    Event unhealthy = new Event.Probed(new Health.Unresponsive("no answer"));
    TestNode node =
        redundant().on(unhealthy).later(Duration.ofMinutes(1)).on(unhealthy, new Event.Ticked());
    assertThat(node.phase()).isInstanceOf(Primary.class);
  }

  @Test
  void s3OneSuccessfulProbeResetsTheUnresponsiveTime() {
    Event unhealthy = new Event.Probed(new Health.Unresponsive("no new connection"));
    TestNode node = redundant().passes(Duration.ofSeconds(9), unhealthy);
    node.on(new Event.Probed(new Health.Well())).passes(Duration.ofSeconds(9), unhealthy);
    assertThat(node.phase()).isInstanceOf(Primary.class);
  }

  @Test
  void aLaggingWitnessIsSentOnlyTheRevisionInForce() {
    TestNode node = redundant().on(new Event.WitnessBehind(ARBITER, 3));
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RecordClusterState(REDUNDANT), ARBITER));

    TestNode busy = redundant().on(new Event.LeaveRequested(SLAVE));
    busy.on(new Event.WitnessBehind(ARBITER, 3));
    assertThat(busy.asked()).as("a revision is under way").isEmpty();
  }

  @Test
  void anAnswerToAnotherRoundOrRevisionIsIgnored() {
    TestNode node = redundant().on(new Event.LeaveRequested(SLAVE)).recordedBy(MASTER);
    node.on(
        new Event.Answered(node.round() - 1, ARBITER, new Answer.ClusterStateRecorded(epoch(1), 5)),
        new Event.Answered(node.round(), ARBITER, new Answer.ClusterStateRecorded(epoch(1), 4)),
        new Event.Answered(node.round(), MASTER, new Answer.ClusterStateRecorded(epoch(1), 5)));
    assertThat(node.phase(Primary.class).committed()).isEqualTo(REDUNDANT);
  }

  @Test
  void s7TwoStandbysThatFailTogetherAreDropped() {
    ClusterState both = clusterState(1, 4, MASTER, Fixtures.set(1, SLAVES, Fixtures.THIRDS));
    TestNode node = TestNode.primary(Fixtures.trio(MASTER, 1), both);
    node.passes(Duration.ofSeconds(30), primarySees("0/6000100"));
    assertThat(node.phase(Primary.class).clusterState().inSync()).isEqualTo(NOBODY);
  }

  @Test
  void s6NoStandbyIsRecordedAfterAFailedChangeOfTheList() {
    Event slow = primarySees("0/6000200", streaming(SLAVES, "0/6000000"));
    Event well = primarySees("0/6000200", streaming(SLAVES, "0/6000200"));
    TestNode node = alone().on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/6000100")));
    node.passes(Duration.ofMillis(1100), slow);
    assertThat(node.effects(Effect.SetSyncStandbys.class))
        .containsExactly(new Effect.SetSyncStandbys(NOBODY));

    // The standby's penalty has expired when the failure is reported.
    node.later(Duration.ofSeconds(1));
    node.on(well, new Event.Failed(Event.Operation.SET_SYNC_STANDBYS, "the session was lost"));
    assertThat(node.asked())
        .as("PostgreSQL may have the empty list: nobody may be recorded")
        .isEmpty();
  }

  @Test
  void s7AMemberOfTheSetHasTimeToConnectAfterAPromotion() {
    TestNode node = TestNode.newPrimary(Fixtures.pair(MASTER), REDUNDANT).on(new Event.Ticked());
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/6000000")), primarySees("0/6000000"));
    assertThat(node.asked()).as("it had no time yet").isEmpty();
    node.passes(Duration.ofSeconds(1), primarySees("0/6000000"));
    assertThat(node.asked()).isEmpty();
    node.passes(Fixtures.TICK, primarySees("0/6000000"));
    assertThat(node.asked())
        .containsExactly(
            TestNode.asked(new Request.RecordClusterState(REDUNDANT.withInSync(NOBODY)), MASTER));
  }

  @Test
  void s11ALonePrimaryNeedsALeaseBeforeItRecordsAStandby() {
    TestNode node = alone().passes(LEASE.multipliedBy(3)); // No majority acknowledges.
    node.on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/6000000")), new Event.Ticked());
    assertThat(node.asked()).as("S10 would have nothing to go on from").isEmpty();

    Moment lease = node.now().plus(LEASE.dividedBy(2));
    node.on(new Event.LeaseExtended(epoch(1), lease));
    assertThat(node.asked())
        .containsExactly(
            TestNode.asked(new Request.RecordClusterState(ALONE.withInSync(ONLY_SLAVE)), MASTER));
    assertThat(node.effects(Effect.ToFence.class))
        .containsExactly(new Effect.OpenClientAccess(lease));
  }

  @Test
  void s7NoStandbyIsDroppedWithoutAFreshReplicationView() {
    TestNode node = redundant().on(primarySees("0/6000100", streaming(SLAVES, "0/6000000")));
    node.passes(Duration.ofSeconds(30));
    assertThat(node.asked()).as("PostgreSQL hangs, and says nothing of its standby").isEmpty();
  }

  @Test
  void s7AnUnhealthyPrimaryDropsNoStandby() {
    TestNode node = redundant().on(new Event.Probed(new Health.Unresponsive("no new connection")));
    node.passes(Duration.ofMillis(900), primarySees("0/6000100"));
    assertThat(node.asked()).isEmpty();
  }

  @Test
  void s6AFailedChangeOfTheListIsRetriedBeforeAnythingElse() {
    TestNode node = alone().on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    assertThat(node.effects(Effect.SetSyncStandbys.class))
        .containsExactly(new Effect.SetSyncStandbys(ONLY_SLAVE));
    node.on(new Event.Failed(Event.Operation.SET_SYNC_STANDBYS, "the session was lost"));
    node.passes(Duration.ofMillis(180), primarySees("0/6000000"));
    assertThat(node.effects(Effect.SetSyncStandbys.class)).isEmpty();
    node.passes(Fixtures.TICK, primarySees("0/6000000"));
    assertThat(node.effects(Effect.SetSyncStandbys.class))
        .containsExactly(new Effect.SetSyncStandbys(ONLY_SLAVE));
  }

  @Test
  void s6AnUnrequestedChangeOfTheListIsIgnored() {
    TestNode node = redundant().on(new Event.SyncStandbysSet(NOBODY, lsn("0/6000000")));
    assertThat(node.phase(Primary.class).replication().syncStandbys()).isEqualTo(ONLY_SLAVE);
  }

  // Strict

  private static TestNode strict(ClusterState clusterState) {
    return TestNode.primary(Fixtures.strict(Fixtures.pair(MASTER)), clusterState);
  }

  @Test
  void strictModeKeepsTheLastStandbyInSyncHoweverLongItIsGone() {
    TestNode node = strict(REDUNDANT);
    node.passes(Duration.ofSeconds(30), primarySees("0/6000000"));
    assertThat(node.effects(Effect.Ask.class)).isEmpty();
    assertThat(node.phase(Primary.class).committed().inSync()).isEqualTo(ONLY_SLAVE);
  }

  @Test
  void strictModeDropsTheLastStandbyOnceAnotherHasJoined() {
    TestNode node = TestNode.primary(Fixtures.strict(Fixtures.trio(MASTER, 1)), REDUNDANT);
    Event thirdOnly = primarySees("0/6000100", streaming(THIRDS, "0/6000100"));
    node.passes(Duration.ofSeconds(2), thirdOnly);
    assertThat(node.effects(Effect.Ask.class))
        .as("recorded beside the one that is gone, before that one goes")
        .containsExactly(write(node, SLAVES, THIRDS));
    node.recordedBy(MASTER, SLAVE);
    assertThat(node.effects(Effect.SetSyncStandbys.class))
        .containsExactly(new Effect.SetSyncStandbys(Fixtures.set(1, THIRDS)));
  }

  @Test
  void strictModeAdmitsNoClientBeforeAStandbyHasConfirmed() {
    TestNode node = TestNode.newPrimary(Fixtures.strict(Fixtures.pair(MASTER)), ALONE);
    node.passes(Duration.ofSeconds(5), primarySees("0/6000000"));
    assertThat(node.effects(Effect.OpenClientAccess.class)).isEmpty();

    Event slave = primarySees("0/6000000", streaming(SLAVES, "0/6000000"));
    node.on(slave).on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/6000000")));
    node.on(new Event.LeaseExtended(epoch(1), node.leaseFromNow())).on(slave);
    assertThat(node.effects(Effect.OpenClientAccess.class)).isEmpty();
    node.recordedBy(MASTER, ARBITER);
    assertThat(node.effects(Effect.OpenClientAccess.class)).hasSize(1);
  }

  @Test
  void aStandbyThatIsNotPromotableDoesNotJoinTheInSyncSet() {
    TestNode node = TestNode.primary(Fixtures.withPromotable(Fixtures.pair(MASTER), MASTER), ALONE);
    node.passes(Duration.ofSeconds(2), primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    assertThat(node.effects(Effect.SetSyncStandbys.class)).isEmpty();
  }

  @Test
  void aStandbyThatIsNoLongerPromotableIsDropped() {
    TestNode node =
        TestNode.primary(Fixtures.withPromotable(Fixtures.pair(MASTER), MASTER), REDUNDANT);
    node.on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    assertThat(node.phase(Primary.class).clusterState().inSync()).isEqualTo(NOBODY);
  }
}
