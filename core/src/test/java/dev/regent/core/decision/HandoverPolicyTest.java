package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.LEASE;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.THIRDS;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.primarySees;
import static dev.regent.core.decision.Fixtures.streaming;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.HandoverStep;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.values.Health;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** S14: planned stops and switchovers. */
class HandoverPolicyTest {
  private static final Event STOP = new Event.StopRequested();
  private static final Event CHECKPOINTED = new Event.Checkpointed(Optional.empty());
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final Position END = at(2, "0/6000080");
  private static final Duration HALF_A_LEASE = LEASE.dividedBy(2).plusMillis(1);
  private static final Event STOPPED = new Event.Stopped(Optional.of(END));

  private static TestNode asked(ClusterState clusterState) {
    return TestNode.primary(Fixtures.pair(MASTER), clusterState).on(STOP);
  }

  /** PostgreSQL has shut down cleanly, and its own witness has recorded this resignation. */
  private static TestNode resigning(Resignation resignation) {
    TestNode node = asked(PAIR).on(CHECKPOINTED).on(STOPPED);
    node.on(TestNode.resigned(PAIR, resignation));
    return node;
  }

  private static Resignation toSlave() {
    return new Resignation(epoch(1), MASTER, Optional.of(END), Optional.of(SLAVE));
  }

  private static Answer done() {
    return new Answer.ResignationRecorded(epoch(1));
  }

  /** Asserts the effects of a handover, in order. */
  private static void assertHandsOver(TestNode node) {
    assertThat(node.effects())
        .filteredOn(effect -> !(effect instanceof Effect.Ask))
        .containsExactly(new Effect.BlockClientAccess(), new Effect.Demote(SLAVES));
    assertThat(node.asked())
        .containsExactly(
            TestNode.asked(new Request.Resign(Resignation.ahead(epoch(1), MASTER, SLAVE)), MASTER));
  }

  @Test
  void s14CheckpointThenBlockedClientsThenStopThenResignation() {
    TestNode node = asked(PAIR);
    assertThat(node.effects())
        .containsExactly(
            new Effect.Checkpoint(
                Optional.of(SLAVE), Duration.ofNanos(Fixtures.HANDOVER.toNanos() / 4)));
    assertThat(node.phase(HandingOver.class).target()).contains(SLAVE);

    node.on(CHECKPOINTED);
    assertHandsOver(node);

    node.on(new Event.ShutDown(END));
    assertThat(node.effects()).first().isEqualTo(new Effect.StopHeartbeats());
    assertThat(node.asked())
        .as("its own witness comes first")
        .containsExactly(TestNode.asked(new Request.Resign(toSlave()), MASTER));

    node.on(TestNode.resigned(PAIR, toSlave())).answered(MASTER, done());
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.Resign(toSlave()), SLAVE, ARBITER));
    assertThat(node.effects(Effect.Exit.class)).isEmpty();
  }

  /** The election and PostgreSQL's shutdown both take time, so they run in parallel. */
  @Test
  void s14TheOnlyInSyncStandbyCanCollectVotesWhilePostgresShutsDown() {
    Resignation ahead = Resignation.ahead(epoch(1), MASTER, SLAVE);
    TestNode node = asked(PAIR).on(CHECKPOINTED);
    assertThat(node.asked())
        .as("its own witness comes first, and heartbeats go on until then")
        .containsExactly(TestNode.asked(new Request.Resign(ahead), MASTER));
    assertThat(node.effects(Effect.StopHeartbeats.class)).isEmpty();

    node.on(TestNode.resigned(PAIR, ahead)).answered(MASTER, done());
    assertThat(node.effects(Effect.StopHeartbeats.class)).hasSize(1);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.Resign(ahead), SLAVE, ARBITER));

    node.on(new Event.ShutDown(END));
    assertThat(node.asked())
        .as("its epoch has ended already")
        .containsExactly(TestNode.asked(new Request.Resign(toSlave()), MASTER, SLAVE, ARBITER));
  }

  /** Its successor may have detached by then, and would wait for WAL that it cannot get. */
  @Test
  void s14ALateShutdownAfterAnEarlyResignationReportsNoFinalLsn() {
    Resignation ahead = Resignation.ahead(epoch(1), MASTER, SLAVE);
    Resignation late = new Resignation(epoch(1), MASTER, Optional.empty(), Optional.empty(), true);
    TestNode node = asked(PAIR).on(CHECKPOINTED);
    node.on(TestNode.resigned(PAIR, ahead)).answered(MASTER, done());
    node.later(Duration.ofSeconds(2)).on(new Event.ShutDown(END));
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.Resign(late), MASTER, SLAVE, ARBITER));
  }

  /** Otherwise the successor might never learn where the WAL ended. */
  @Test
  void s14WithAsynchronousCommitsThePrimaryDoesNotResignBeforeItsShutdown() {
    TestNode node = TestNode.primary(Fixtures.asynchronousPair(MASTER), PAIR);
    assertThat(node.on(STOP, CHECKPOINTED).effects(Effect.Demote.class)).hasSize(1);
    assertThat(node.asked()).isEmpty();
  }

  @Test
  void s14WithSeveralInSyncStandbysThePrimaryDoesNotResignBeforeItsShutdown() {
    ClusterState both = clusterState(1, 4, MASTER, Fixtures.set(1, SLAVES, THIRDS));
    TestNode node = TestNode.primary(Fixtures.trio(MASTER, 1), both).on(STOP, CHECKPOINTED);
    assertThat(node.effects(Effect.Demote.class)).hasSize(1);
    assertThat(node.asked()).isEmpty();
  }

  @Test
  void s14ClientsAreServedUntilTheCheckpointCompletes() {
    TestNode node = asked(PAIR).later(Duration.ofMillis(100));
    node.on(new Event.LeaseExtended(epoch(1), node.leaseFromNow()));
    assertThat(node.effects()).containsExactly(new Effect.OpenClientAccess(node.leaseFromNow()));
  }

  @Test
  void aPrimaryThatHandsOverIsReadyWhileItServesClients() {
    TestNode node = asked(PAIR);
    assertThat(isReady(node)).isTrue();
    node.later(Fixtures.LEASE);
    assertThat(isReady(node)).as("the kernel has blocked clients").isFalse();
    node.on(new Event.LeaseExtended(epoch(1), node.leaseFromNow()));
    assertThat(isReady(node)).isTrue();
    node.on(CHECKPOINTED);
    assertThat(isReady(node)).isFalse();
  }

  private static boolean isReady(TestNode node) {
    return StatusBuilder.of(node.rules(), node.state(), node.now()).ready();
  }

  @Test
  void s14AfterClientsAreBlockedNoLeaseAdmitsThemAgain() {
    TestNode node = asked(PAIR).on(CHECKPOINTED);
    node.on(new Event.LeaseExtended(epoch(1), node.leaseFromNow()), new Event.Ticked());
    assertThat(node.effects()).isEmpty();
  }

  @Test
  void s14TheNodeExitsWhenTheSuccessorIsRecorded() {
    TestNode node = resigning(toSlave()).answered(MASTER, done()).answered(ARBITER, done());
    assertThat(node.effects()).as("the target may need this member's vote").isEmpty();
    node.on(TestNode.witnessed(clusterState(2, 1, SLAVE, NOBODY)));
    assertThat(node.effects()).as("its end would cost the successor processor time").isEmpty();
    node.later(HALF_A_LEASE).on(new Event.Ticked());
    assertThat(node.effects()).containsExactly(new Effect.Exit(0, "handed over"));
  }

  /**
   * The target has just restarted. It is in sync but not yet back in the gossip ring, and still
   * takes over.
   */
  @ParameterizedTest
  @CsvSource({"true, handed over", "false, resigned as primary"})
  void s14ATargetThatGossipHasLostGetsTheTimeForAnElection(boolean elected, String how) {
    TestNode node = resigning(toSlave()).on(new Event.GossipObserved(Set.of(SLAVE)));
    node.answered(MASTER, done()).answered(ARBITER, done());
    assertThat(node.effects(Effect.Exit.class)).isEmpty();
    if (elected) {
      node.on(TestNode.witnessed(clusterState(2, 1, SLAVE, NOBODY)));
    }
    node.later(Fixtures.LEASE.multipliedBy(2).plusMillis(1)).on(new Event.Ticked());
    assertThat(node.effects()).containsExactly(new Effect.Exit(0, how));
  }

  /**
   * The successor serves clients while an archive_command is still running. The node exits when
   * that command finishes.
   */
  @Test
  void s14TheNodeExitsOnlyAfterTheLastPostgresProcess() {
    TestNode node = asked(PAIR).on(CHECKPOINTED).on(new Event.ShutDown(END));
    node.on(TestNode.resigned(PAIR, toSlave())).answered(MASTER, done());
    node.on(TestNode.witnessed(clusterState(2, 1, SLAVE, NOBODY)));
    assertThat(node.effects(Effect.Exit.class)).isEmpty();
    node.passes(Duration.ofSeconds(30));
    assertThat(node.effects(Effect.Exit.class)).isEmpty();
    node.on(STOPPED);
    assertThat(node.effects()).containsExactly(new Effect.Exit(0, "no member took over in time"));
  }

  @Test
  void s14AStopWithoutATargetResignsTooAndWaitsForAMajority() {
    ClusterState alone = clusterState(1, 4, MASTER, NOBODY);
    Resignation toNobody = new Resignation(epoch(1), MASTER, Optional.of(END), Optional.empty());
    TestNode node = asked(alone).on(CHECKPOINTED).on(STOPPED);
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.Resign(toNobody), MASTER));
    node.on(TestNode.resigned(alone, toNobody)).answered(MASTER, done());
    assertThat(node.effects(Effect.Exit.class)).isEmpty();
    node.answered(ARBITER, done());
    assertThat(node.effects()).containsExactly(new Effect.Exit(0, "resigned as primary"));
  }

  /** All members are being stopped, so no member is left to take over. */
  @Test
  void s14ALonePrimaryDoesNotWaitLongForMembersThatAreStoppingToo() {
    TestNode node = asked(clusterState(1, 4, MASTER, NOBODY)).on(CHECKPOINTED, STOPPED);
    node.passes(Fixtures.LEASE.multipliedBy(2));
    assertThat(node.effects(Effect.Exit.class)).isEmpty();
    node.passes(Fixtures.TICK);
    assertThat(node.effects(Effect.Exit.class)).hasSize(1);
  }

  /** The standby has just stopped too. It could return with less WAL and be elected. */
  @Test
  void s14APrimaryWithAnElectableStandbyAnnouncesItsResignationUntilTheDeadline() {
    TestNode node = asked(PAIR).on(CHECKPOINTED, STOPPED, new Event.LeaveRequested(SLAVE));
    node.passes(Duration.ofSeconds(20));
    assertThat(node.effects(Effect.Exit.class)).isEmpty();
    node.passes(Fixtures.TICK);
    assertThat(node.effects(Effect.Exit.class)).hasSize(1);
  }

  @Test
  void s14AResignationWithoutAFinalLsnNamesNoTarget() {
    TestNode node = asked(PAIR).on(CHECKPOINTED).on(new Event.Stopped(Optional.empty()));
    assertThat(node.asked()).containsExactly(resignation(Optional.empty()));
  }

  @ParameterizedTest(name = "pg-slave {0}, pg-third {1} => {2}")
  @CsvSource({
    "0/6000000, 0/6000001, pg-third",
    "0/6000001, 0/6000000, pg-slave",
    "gone,      0/6000000, pg-third",
    "gone,      gone,      nobody",
  })
  void s14TheTargetIsTheStreamingStandbyWithTheMostWal(String slave, String third, String target) {
    ClusterState both = clusterState(1, 4, MASTER, Fixtures.set(1, SLAVES, THIRDS));
    TestNode node = TestNode.primary(Fixtures.trio(MASTER, 1), both);
    ReplicationView.Standby[] standbys =
        Stream.of(seen(SLAVES, slave), seen(THIRDS, third))
            .flatMap(Optional::stream)
            .toArray(ReplicationView.Standby[]::new);
    node.later(Duration.ofMillis(400));
    node.knows(STOP).on(primarySees("0/6000001", standbys));
    assertThat(node.phase(HandingOver.class).target().map(MemberId::name).orElse("nobody"))
        .isEqualTo(target);
  }

  private static Optional<ReplicationView.Standby> seen(Copy copy, String confirmed) {
    return confirmed.equals("gone") ? Optional.empty() : Optional.of(streaming(copy, confirmed));
  }

  @Test
  void s14AStandbyThatWasDroppedIsNoTarget() {
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), clusterState(1, 4, MASTER, NOBODY));
    node.knows(STOP).on(primarySees("0/6000001", streaming(SLAVES, "0/6000001")));
    assertThat(node.phase(HandingOver.class).target()).isEmpty();
  }

  @Test
  void s14AStopWhoseCheckpointTakesTooLongHandsOverWithoutIt() {
    TestNode node = asked(PAIR).passes(Duration.ofSeconds(10));
    assertThat(node.effects(Effect.Demote.class)).isEmpty();
    node.passes(Fixtures.TICK);
    assertThat(node.effects()).contains(new Effect.BlockClientAccess(), new Effect.Demote(SLAVES));
  }

  /**
   * The standby is lost during a checkpoint that takes minutes. Commits must not wait for either.
   */
  @Test
  void s7AStandbyThatIsLostDuringTheCheckpointIsDropped() {
    TestNode node = asked(PAIR).on(primarySees("0/6000000")).later(Duration.ofSeconds(2));
    node.on(primarySees("0/6000000"));
    assertThat(node.asked())
        .containsExactly(
            TestNode.asked(
                new Request.RecordClusterState(clusterState(1, 5, MASTER, NOBODY)), MASTER));
    node.on(CHECKPOINTED);
    assertThat(node.effects(Effect.BlockClientAccess.class))
        .as("a revision is under way")
        .isEmpty();
    node.recordedBy(MASTER, ARBITER);
    assertThat(node.effects()).contains(new Effect.BlockClientAccess(), new Effect.Stop());
  }

  @Test
  void s14APostgresThatDoesNotStopIsKilledAndTheResignationHasNoFinalLsn() {
    TestNode node = asked(PAIR).on(CHECKPOINTED).passes(Duration.ofSeconds(20));
    assertThat(node.effects(Effect.Kill.class)).isEmpty();
    node.passes(Fixtures.TICK);
    assertThat(node.effects())
        .as("S3: it may never end, and must not veto for ever")
        .containsExactly(new Effect.StopHeartbeats(), new Effect.Kill());
    node.passes(Duration.ofSeconds(60));
    assertThat(node.effects()).as("a kill is repeated where it is made").isEmpty();
    node.on(new Event.Stopped(Optional.empty()));
    assertThat(node.asked()).containsExactly(resignation(Optional.empty()));
  }

  @ParameterizedTest(name = "stuck in {0}")
  @CsvSource({"RESIGNING_ALONE", "RESIGNING"})
  void s14AStoppingNodeExitsAtItsDeadlineInEveryStep(HandoverStep step) {
    TestNode node = asked(PAIR).on(CHECKPOINTED, STOPPED);
    node.in(node.phase(HandingOver.class).at(step, node.round()));
    node.passes(Duration.ofSeconds(20));
    assertThat(node.effects(Effect.Exit.class)).isEmpty();
    node.passes(Fixtures.TICK);
    assertThat(node.effects(Effect.Exit.class)).hasSize(1);
  }

  @Test
  void s14AShutdownThatCompletesAfterTheDeadlineStillLeadsToAResignation() {
    TestNode node = asked(PAIR).on(CHECKPOINTED).later(Duration.ofSeconds(21));
    node.on(STOPPED);
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.Resign(toSlave()), MASTER));
    node.passes(Fixtures.LEASE.multipliedBy(2));
    assertThat(node.effects(Effect.Exit.class)).as("the others have to be told").isEmpty();
    node.passes(Fixtures.TICK);
    assertThat(node.effects(Effect.Exit.class)).hasSize(1);
  }

  private static TestNode.Asked resignation(Optional<Position> end) {
    return TestNode.asked(
        new Request.Resign(new Resignation(epoch(1), MASTER, end, Optional.empty(), end.isEmpty())),
        MASTER);
  }

  @Test
  void s14AHandoverWaitsForAPendingRevision() {
    TestNode node =
        TestNode.primary(Fixtures.pair(MASTER), PAIR).on(new Event.LeaveRequested(SLAVE));
    node.on(STOP);
    assertThat(node.phase()).isInstanceOf(Primary.class);
    node.recordedBy(MASTER, ARBITER).on(new Event.Ticked());
    assertThat(node.phase(HandingOver.class).target()).isEmpty();
  }

  @Test
  void aCrashDuringTheCheckpointLeadsToAResignation() {
    TestNode node = asked(PAIR).on(new Event.Exited());
    assertThat(node.effects())
        .as("its backends may live on for a moment")
        .containsExactly(
            new Effect.BlockClientAccess(), new Effect.StopHeartbeats(), new Effect.Kill());
    node.on(new Event.Stopped(Optional.empty()));
    assertThat(node.effects()).first().isEqualTo(new Effect.StopHeartbeats());
    assertThat(node.phase(HandingOver.class).step()).isEqualTo(HandoverStep.RESIGNING_ALONE);
  }

  @Test
  void s14AStopWhileARevisionCannotBeRecordedIsAnOrdinaryStopThatResigns() {
    TestNode node =
        TestNode.primary(Fixtures.pair(MASTER), PAIR)
            .on(new Event.LeaveRequested(SLAVE))
            .on(new Event.StopRequested());
    node.passes(Duration.ofSeconds(21));
    assertThat(node.effects()).contains(new Effect.BlockClientAccess(), new Effect.Stop());
    node.on(STOPPED);
    assertThat(node.asked()).containsExactly(resignation(Optional.of(END)));
  }

  @Test
  void s12ANewerPrimaryDuringAHandoverBlocksClientsAtOnce() {
    TestNode node =
        TestNode.primary(Fixtures.pair(MASTER), PAIR)
            .on(new Event.StopRequested())
            .on(TestNode.witnessed(clusterState(2, 2, SLAVE, NOBODY)));
    assertThat(node.effects()).contains(new Effect.BlockClientAccess());
  }

  @Test
  void s9AHandoverDoesNotAdmitClientsThatWereBlockedBefore() {
    TestNode node = TestNode.newPrimary(Fixtures.pair(MASTER), PAIR).on(new Event.Ticked());
    node.on(STOP, new Event.LeaseExtended(epoch(1), node.leaseFromNow()), new Event.Ticked());
    assertThat(node.phase(HandingOver.class).step()).isEqualTo(HandoverStep.CHECKPOINTING);
    assertThat(node.effects(Effect.OpenClientAccess.class)).isEmpty();
  }

  private static TestNode switching() {
    return switching(Fixtures.pair(MASTER));
  }

  private static TestNode switching(Rules rules) {
    return TestNode.primary(rules, PAIR)
        .on(
            new Event.CommandReceived(
                new OperatorCommand.SwitchOver(Optional.of(SLAVE), Optional.empty()), 7));
  }

  @Test
  void s14ASwitchoverResignsAndComesBackAsAStandby() {
    TestNode node = switching();
    assertThat(node.effects())
        .last()
        .isEqualTo(new Effect.Checkpoint(Optional.of(SLAVE), Fixtures.HANDOVER));
    node.on(CHECKPOINTED);
    assertHandsOver(node);
    node.on(new Event.ShutDown(END), TestNode.resigned(PAIR, toSlave()));
    node.answered(MASTER, done());
    assertThat(node.effects(Effect.Start.class)).isEmpty();
    node.on(TestNode.witnessed(clusterState(2, 1, SLAVE, NOBODY)));
    assertThat(node.effects()).as("clients wait for the successor only").isEmpty();
    node.later(HALF_A_LEASE).on(new Event.Ticked());
    assertThat(node.effects()).containsExactly(new Effect.Start());
    assertThat(node.phase(Standby.class).candidateAt()).isEqualTo(node.leaseFromNow());
  }

  /** The successor admits no client without a standby. */
  @Test
  void s14InStrictModeTheOldPrimaryRestartsAtOnce() {
    TestNode node = switching(Fixtures.strict(Fixtures.pair(MASTER))).on(CHECKPOINTED, STOPPED);
    node.on(TestNode.resigned(PAIR, toSlave())).answered(MASTER, done()).answered(ARBITER, done());
    assertThat(node.effects()).containsExactly(new Effect.Start());
  }

  @Test
  void s14ClientsAreServedWhileASwitchoverWaitsForItsCheckpoint() {
    TestNode node = switching();
    for (int minute = 0; minute < 5; minute++) {
      node.later(Duration.ofMinutes(1))
          .on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
      node.on(new Event.LeaseExtended(epoch(1), node.leaseFromNow()));
      assertThat(node.effects()).containsExactly(new Effect.OpenClientAccess(node.leaseFromNow()));
    }
    node.on(CHECKPOINTED);
    assertHandsOver(node);
  }

  @Test
  void s14APostgresThatDoesNotStopForASwitchoverIsKilled() {
    TestNode node = switching().on(CHECKPOINTED);
    node.passes(Duration.ofSeconds(20).plus(Fixtures.TICK));
    assertThat(node.effects()).contains(new Effect.Kill());
    node.on(new Event.Stopped(Optional.empty()));
    assertThat(node.asked())
        .as("its commits are on the whole set")
        .containsExactly(resignation(Optional.empty()));
  }

  @Test
  void s14IfNoStandbyTakesOverTheOldPrimaryRestartsAndBecomesACandidate() {
    TestNode node = switching().on(CHECKPOINTED).on(STOPPED);
    node.on(TestNode.resigned(PAIR, toSlave())).answered(MASTER, done());
    node.passes(Duration.ofSeconds(20).plus(Fixtures.TICK));
    assertThat(node.effects()).contains(new Effect.Start());
    node.on(new Event.Started(END), Fixtures.replayed(END, true)).passes(Duration.ofSeconds(4));
    assertThat(node.phase()).isInstanceOf(Phase.Candidate.class);
  }

  @Test
  void s14AStopDuringASwitchoverMakesTheNodeExit() {
    TestNode node = switching().on(STOP, CHECKPOINTED).on(STOPPED);
    node.on(TestNode.resigned(PAIR, toSlave())).answered(MASTER, done());
    node.answered(Fixtures.ARBITER, done());
    node.on(TestNode.witnessed(clusterState(2, 1, SLAVE, NOBODY)));
    node.later(HALF_A_LEASE).on(new Event.Ticked());
    assertThat(node.effects()).containsExactly(new Effect.Exit(0, "handed over"));
  }

  @Test
  void s14ALastingObstacleBeforeTheShutdownCancelsTheSwitchover() {
    assertThat(switching().on(new Event.Checkpointed(Optional.of("the checkpoint failed"))).phase())
        .as("the stop would fail too")
        .isInstanceOf(Primary.class);
    for (Event lasting :
        List.of(
            new Event.LeaveRequested(SLAVE),
            new Event.Probed(new Health.Unresponsive("no answer")),
            primarySees("0/7000000", streaming(SLAVES, "0/6000000")))) {
      TestNode node = switching().on(lasting, CHECKPOINTED);
      assertThat(node.phase()).as("%s", lasting).isInstanceOf(HandingOver.class);
      node.later(Duration.ofMillis(10_001)).on(lasting);
      assertThat(node.phase()).as("%s", lasting).isInstanceOf(Primary.class);
      assertThat(node.effects(Effect.Stop.class)).isEmpty();
    }
  }

  @Test
  void s14ABusyStandbyThatLagsForAMomentOnlyDelaysASwitchover() {
    TestNode node = switching().on(primarySees("0/7000000", streaming(SLAVES, "0/6000000")));
    node.on(CHECKPOINTED);
    assertThat(node.effects(Effect.Demote.class)).isEmpty();
    node.on(primarySees("0/7000000", streaming(SLAVES, "0/7000000")));
    assertHandsOver(node);
  }

  @Test
  void s14TheOldPrimaryRestartsOnceAMajorityHasItsResignation() {
    TestNode node = switching().on(CHECKPOINTED).on(STOPPED);
    node.on(TestNode.resigned(PAIR, toSlave())).answered(MASTER, done());
    node.later(HALF_A_LEASE).on(new Event.Ticked());
    assertThat(node.effects()).as("no majority knows yet").isEmpty();
    node.answered(ARBITER, done());
    assertThat(node.effects()).containsExactly(new Effect.Start());
  }
}
