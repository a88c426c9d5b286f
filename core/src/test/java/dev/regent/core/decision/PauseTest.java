package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.primarySees;
import static dev.regent.core.decision.Fixtures.streaming;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Candidate;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.values.Health;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * During a pause, PostgreSQL is left as it is, no failover happens, and the lease is still renewed.
 */
class PauseTest {
  private static final ClusterState RUNNING = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final ClusterState PAUSED = RUNNING.withPaused(true);
  private static final Event PAUSE = new Event.CommandReceived(new OperatorCommand.Pause(), 7);
  private static final Event RESUME =
      new Event.CommandReceived(new OperatorCommand.Resume(false), 7);

  private static TestNode primary(ClusterState clusterState) {
    return TestNode.primary(Fixtures.pair(MASTER), clusterState);
  }

  private static TestNode orphan(ClusterState clusterState) {
    return TestNode.standby(Fixtures.pair(SLAVE), clusterState)
        .knows(new Event.GossipObserved(Set.of(MASTER)))
        .later(Duration.ofSeconds(2));
  }

  @Test
  void aPauseIsRecordedInTheClusterState() {
    TestNode node = primary(RUNNING).on(PAUSE);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RecordClusterState(PAUSED), MASTER));
    node.recordedBy(MASTER, ARBITER);
    assertThat(node.phase(Primary.class).committed()).isEqualTo(PAUSED);
  }

  @Test
  void aResumeIsRecordedInTheClusterState() {
    TestNode node = primary(PAUSED).on(RESUME);
    assertThat(node.asked())
        .containsExactly(
            TestNode.asked(new Request.RecordClusterState(PAUSED.withPaused(false)), MASTER));
  }

  @Test
  void noStandbyBecomesACandidateDuringAPause() {
    TestNode node = orphan(PAUSED).passes(Duration.ofSeconds(20));
    assertThat(node.phase()).isInstanceOf(Standby.class);
    node.on(new Event.PromotionRequested(), new Event.Ticked());
    assertThat(node.phase()).isInstanceOf(Standby.class);
  }

  @Test
  void aCandidateThatLearnsOfThePauseFromTheVotesWithdraws() {
    TestNode node = orphan(RUNNING).electedIn(2, ARBITER, PAUSED);
    assertThat(node.phase()).isInstanceOf(Standby.class);
    assertThat(node.effects(Effect.Detach.class)).isEmpty();
  }

  @Test
  void theRecordedPrimaryCanBeReelectedDuringAPause() {
    TestNode node = TestNode.restarted(Fixtures.pair(MASTER), PAUSED);
    node.later(Duration.ofSeconds(2)).electedIn(2, ARBITER, PAUSED);
    assertThat(node.phase(Phase.Promoting.class).clusterState().paused()).isTrue();
  }

  @Test
  void aResumeWithoutAPrimaryStartsAnElection() {
    TestNode node = orphan(PAUSED).on(RESUME);
    assertThat(node.effects())
        .contains(new Effect.Reply(7, new Answer.Accepted("pg-slave is requesting votes")));
    node.passes(Duration.ofMillis(600));
    assertThat(node.phase()).isInstanceOf(Candidate.class);
    node.passes(Duration.ofSeconds(10));
    assertThat(node.phase()).as("again, when nobody votes").isInstanceOf(Candidate.class);
    assertThat(PAUSED.succeededBy(epoch(2), SLAVE, Fixtures.NOBODY).paused()).isFalse();
  }

  @Test
  void aStandbyRejectsAResumeWhileThePrimaryIsReachable() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), PAUSED).on(RESUME);
    assertThat(node.effects())
        .containsExactly(
            new Effect.Reply(
                7,
                new Answer.Declined("only the primary, pg-master, can resume the cluster", true)));
  }

  @Test
  void aServerThatExitedOrHangsIsNeitherStartedNorKilled() {
    TestNode ended = TestNode.standby(Fixtures.pair(SLAVE), PAUSED).on(new Event.Exited());
    ended.passes(Duration.ofSeconds(10), Fixtures.heartbeat(MASTER, epoch(1)));
    assertThat(ended.effects()).isEmpty();

    TestNode hangs = TestNode.standby(Fixtures.pair(SLAVE), PAUSED);
    hangs.passes(
        Duration.ofSeconds(20),
        Fixtures.heartbeat(MASTER, epoch(1)),
        new Event.Probed(new Health.Unresponsive("no answer")));
    assertThat(hangs.effects(Effect.Kill.class)).isEmpty();
  }

  @Test
  void aPrimaryWhosePostgresExitedBlocksClientsAndStaysStoppedUntilResumed() {
    TestNode node = primary(PAUSED).on(new Event.Exited());
    assertThat(node.effects()).contains(new Effect.BlockClientAccess());
    node.on(new Event.Stopped(Optional.empty()));
    node.knows(
        TestNode.resigned(
            PAUSED, new Resignation(epoch(1), MASTER, Optional.empty(), Optional.empty())));
    node.answered(MASTER, new Answer.ResignationRecorded(epoch(1)));
    assertThat(node.phase(Standby.class).server()).isEqualTo(ServerState.LEFT_STOPPED);
    node.passes(Duration.ofSeconds(10));
    assertThat(node.effects(Effect.Start.class)).isEmpty();

    node.on(RESUME);
    assertThat(node.effects(Effect.Start.class)).as("resumed").hasSize(1);
  }

  /** The events may arrive in either order, because the guard is a separate process. */
  @Test
  void aServerThatTheFenceKilledIsRestartedDuringAPause() {
    TestNode standby = TestNode.standby(Fixtures.pair(SLAVE), PAUSED);
    standby.on(new Event.Exited()).passes(Duration.ofSeconds(2));
    assertThat(standby.effects(Effect.Start.class)).isEmpty();
    standby.on(new Event.Killed());
    assertThat(standby.effects(Effect.Start.class)).hasSize(1);

    TestNode primary = primary(PAUSED).on(new Event.Killed(), new Event.Exited());
    primary.on(new Event.Stopped(Optional.empty()));
    primary.answered(
        MASTER, new Answer.Refused(epoch(1), Optional.empty(), Optional.empty(), Refusal.UNABLE));
    assertThat(primary.effects()).containsExactly(new Effect.Start());
  }

  /** The pause was recorded while the kill was under way. */
  @Test
  void aServerThatTheNodeKilledIsRestartedDuringAPause() {
    TestNode node =
        primary(RUNNING).on(new Event.Probed(new Health.Stopped("its postmaster is stopped")));
    node.knows(TestNode.witnessed(PAUSED)).on(new Event.Stopped(Optional.empty()));
    node.answered(
        MASTER, new Answer.Refused(epoch(1), Optional.empty(), Optional.empty(), Refusal.UNABLE));
    assertThat(node.effects()).containsExactly(new Effect.Start());
  }

  @Test
  void anUnhealthyPrimaryIsNotDemotedButALostStandbyIsStillDropped() {
    TestNode node = primary(PAUSED);
    node.passes(Duration.ofSeconds(20), new Event.Probed(new Health.Unresponsive("no answer")));
    node.on(new Event.Probed(new Health.Stopped("its postmaster is stopped")));
    assertThat(node.phase()).isInstanceOf(Primary.class);

    TestNode alone = primary(PAUSED);
    alone.passes(Duration.ofSeconds(2), primarySees("0/6000000"));
    assertThat(alone.phase(Primary.class).clusterState().inSync().isEmpty()).isTrue();
  }

  @Test
  void aPlannedStopHasNoTargetAndASwitchoverIsRejected() {
    TestNode node = primary(PAUSED).on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    node.on(
        new Event.CommandReceived(
            new OperatorCommand.SwitchOver(Optional.empty(), Optional.empty()), 7));
    assertThat(node.effects())
        .containsExactly(
            new Effect.Reply(
                7, new Answer.Declined("the cluster is paused: run regent resume first", false)));
    node.on(new Event.StopRequested());
    assertThat(node.phase(HandingOver.class).target()).isEmpty();
  }

  /**
   * An election may need the LSNs of all in-sync standbys, so a hung standby would prolong the
   * pause.
   */
  @Test
  void aStandbyThatReceivesAResumeFirstKillsItsHungServer() {
    TestNode hangs = orphan(PAUSED);
    hangs.passes(Duration.ofSeconds(11), new Event.Probed(new Health.Unresponsive("no answer")));
    assertThat(hangs.effects(Effect.Kill.class)).isEmpty();
    hangs.on(RESUME).on(new Event.Ticked());
    assertThat(hangs.effects()).contains(new Effect.Kill());
  }

  @Test
  void aRepeatedResumeDoesNotChangeTheTimeOfTheCandidacy() {
    TestNode node = orphan(PAUSED).on(RESUME);
    Moment candidateAt = node.phase(Standby.class).candidateAt();
    node.later(Duration.ofMillis(100)).on(RESUME);
    assertThat(node.phase(Standby.class).candidateAt()).isEqualTo(candidateAt);
  }
}
