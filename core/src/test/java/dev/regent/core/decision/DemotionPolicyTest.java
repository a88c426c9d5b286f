package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.LEASE;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Candidate;
import dev.regent.core.decision.state.Phase.Demoting;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Phase.Stopping;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DemotionPolicyTest {
  private static final Event EXITED = new Event.Exited();
  private static final Event STOPPED = new Event.Stopped(Optional.empty());
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final ClusterState ALONE = clusterState(1, 4, MASTER, NOBODY);
  private static final ClusterState SUCCESSOR = clusterState(2, 1, SLAVE, NOBODY);

  private static final Resignation CRASH =
      new Resignation(epoch(1), MASTER, Optional.empty(), Optional.empty());

  private static TestNode primary(ClusterState clusterState) {
    return TestNode.primary(Fixtures.pair(MASTER), clusterState);
  }

  @Test
  void s12AReplacedPrimaryRestartsAsAStandby() {
    TestNode node = primary(PAIR).on(TestNode.witnessed(SUCCESSOR)).on(STOPPED);
    assertThat(node.effects()).containsExactly(new Effect.Start());
    assertThat(node.phase(Standby.class).server()).isEqualTo(Phase.ServerState.STARTING);
  }

  @Test
  void s12PostgresIsNotStartedUntilEveryProcessHasExited() {
    TestNode node = primary(PAIR).on(TestNode.witnessed(SUCCESSOR));
    node.passes(LEASE.multipliedBy(10), EXITED, new Event.Started(at(2, "0/6000000")));
    assertThat(node.effects()).isEmpty();
  }

  @Test
  void s3ACrashedPrimaryResignsSoThatNoMemberWaitsForItsLease() {
    TestNode node = primary(PAIR).on(EXITED);
    assertThat(node.effects())
        .containsExactly(
            new Effect.BlockClientAccess(),
            new Effect.AdmitReaders(false),
            new Effect.StopHeartbeats(),
            new Effect.Kill());

    node.on(STOPPED);
    assertThat(node.asked())
        .as("every backend is dead; its own witness comes first")
        .containsExactly(TestNode.asked(new Request.Resign(CRASH), MASTER));

    node.on(TestNode.resigned(PAIR, CRASH));
    node.answered(MASTER, new Answer.ResignationRecorded(epoch(1)));
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.Resign(CRASH), SLAVE, ARBITER));
    assertThat(node.effects()).endsWith(new Effect.Start());
  }

  @Test
  void s14AResignedPrimaryLeavesItsEpochAndBecomesACandidateInAHigherOne() {
    TestNode node = primary(PAIR).on(EXITED).on(STOPPED).on(TestNode.resigned(PAIR, CRASH));
    node.answered(MASTER, new Answer.ResignationRecorded(epoch(1)));
    node.on(new Event.Started(at(2, "0/6000000")), Fixtures.replayed(at(2, "0/6000000"), true));
    node.passes(LEASE);
    assertThat(node.effects(Effect.SendHeartbeats.class)).isEmpty();
    node.passes(Fixtures.TICK);
    assertThat(node.phase(Candidate.class).voteRound().epoch()).isEqualTo(epoch(2));
  }

  /**
   * Returns how long the old primary leaves the election to others after its PostgreSQL has exited.
   */
  private static Duration timeout(TestNode node) {
    return node.phase(Standby.class).candidateAt().since(node.now());
  }

  /** Each epoch has only one promotion. */
  @Test
  void s11ACrashedLonePrimaryDoesNotResignAndIsACandidateAtOnce() {
    TestNode node = primary(ALONE).on(EXITED);
    assertThat(node.effects()).doesNotHaveAnyElementsOfTypes(Effect.Ask.class);
    node.on(STOPPED);
    assertThat(node.effects()).containsExactly(new Effect.Start());
    assertThat(timeout(node)).isZero();

    node.on(new Event.Started(at(2, "0/6000000"))).electedIn(2, ARBITER, ALONE);
    assertThat(node.phase(Promoting.class).clusterState())
        .isEqualTo(ALONE.succeededBy(epoch(2), MASTER, NOBODY).withPrimaryCopy(Fixtures.MASTERS));
  }

  /** If backends are killed repeatedly, a lone primary must restart at once each time. */
  @Test
  void aLonePrimaryThatCrashesAgainAndAgainIsStartedAtOnce() {
    for (int before = 0; before < 20; before++) {
      assertThat(crashedAgainAfter(before).effects()).containsExactly(new Effect.Start());
    }
  }

  /** Each restart is a promotion, and adds a history file that lists all earlier ones. */
  @Test
  void aLonePrimaryDelaysItsRestartOnlyAfterAHundredCrashesInARow() {
    assertThat(crashedAgainAfter(98).effects()).containsExactly(new Effect.Start());
    TestNode node = crashedAgainAfter(99);
    assertThat(node.effects(Effect.Start.class)).isEmpty();
    node.passes(Duration.ofSeconds(1));
    assertThat(node.effects(Effect.Start.class)).isEmpty();
    node.passes(Fixtures.TICK);
    assertThat(node.effects(Effect.Start.class)).hasSize(1);
  }

  private static TestNode crashedAgainAfter(int crashes) {
    TestNode node = primary(ALONE);
    for (int i = 0; i < crashes; i++) {
      node.knows(EXITED).later(Duration.ofSeconds(4));
    }
    return node.on(EXITED).on(STOPPED);
  }

  @Test
  void s11APrimaryThatSentARevisionWithAStandbyResignsAfterACrash() {
    TestNode node = primary(ALONE);
    node.on(Fixtures.primarySees("0/6000000", Fixtures.streaming(Fixtures.SLAVES, "0/6000000")));
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/6000000")));
    assertThat(node.asked()).hasSize(1);
    node.on(EXITED).on(STOPPED);
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.Resign(CRASH), MASTER));
  }

  @Test
  void s11APrimaryIsNoLongerLoneOnceAHigherEpochIsPromised() {
    TestNode node = primary(ALONE).knows(TestNode.witnessed(2, ALONE)).on(EXITED);
    assertThat(node.phase(Demoting.class).alone()).isFalse();
  }

  @Test
  void s11ALonePrimaryThatIsReplacedWhilePostgresStopsDoesNotResign() {
    TestNode node = primary(ALONE).on(EXITED).on(TestNode.witnessed(SUCCESSOR)).on(STOPPED);
    assertThat(node.effects()).containsExactly(new Effect.Start());
  }

  @Test
  void s14ACrashedPrimaryResignsBeforeItsNodeExits() {
    TestNode node = primary(PAIR).on(EXITED).on(new Event.StopRequested()).on(STOPPED);
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.Resign(CRASH), MASTER));
    node.on(TestNode.resigned(PAIR, CRASH));
    node.answered(MASTER, new Answer.ResignationRecorded(epoch(1)));
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.Resign(CRASH), SLAVE, ARBITER));
    assertThat(node.effects()).endsWith(new Effect.Exit(0, "stopped"));
  }

  @Test
  void aNodeThatCannotWriteItsResignationExitsAfterATimeout() {
    TestNode node = primary(PAIR).on(EXITED).on(new Event.StopRequested()).on(STOPPED);
    node.passes(Duration.ofSeconds(20));
    assertThat(node.effects(Effect.Exit.class)).isEmpty();
    node.passes(Fixtures.TICK);
    assertThat(node.effects(Effect.Exit.class)).hasSize(1);
    assertThat(node.phase()).isInstanceOf(Stopping.class);
  }

  @Test
  void aServerThatDoesNotStopIsKilledOnceAndThenTheNodeExits() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), clusterState(1, 4, MASTER, NOBODY));
    Event failed = new Event.Failed(Event.Operation.STOP, "it hangs");
    node.on(new Event.StopRequested()).on(failed);
    assertThat(node.effects(Effect.Kill.class)).hasSize(1);
    assertThat(node.on(failed).effects()).as("a kill is repeated where it is made").isEmpty();
    assertThat(node.on(STOPPED).effects(Effect.Exit.class)).hasSize(1);
  }

  @Test
  void s12APrimaryThatIsReplacedWhilePostgresStopsRestartsAsAStandby() {
    TestNode node = primary(PAIR).on(EXITED).on(TestNode.witnessed(SUCCESSOR)).on(STOPPED);
    assertThat(node.phase()).isInstanceOf(Standby.class);
    assertThat(node.effects()).containsExactly(new Effect.Start());
  }

  @Test
  void s12APrimaryWhoseResignationIsRefusedStillBecomesAStandby() {
    TestNode node = primary(PAIR).on(EXITED).on(STOPPED);
    assertThat(node.phase()).isInstanceOf(Demoting.class);
    node.on(TestNode.witnessed(SUCCESSOR)).refused(MASTER, 2, SUCCESSOR, Refusal.OUTDATED);
    node.on(new Event.Ticked());
    assertThat(node.phase()).isInstanceOf(Standby.class);
  }

  @Test
  void s11APrimaryIsNotLoneUntilTheEmptyInSyncSetIsInForce() {
    // This proposes revision 1.5 with an empty in-sync set.
    TestNode node = primary(PAIR).on(new Event.LeaveRequested(SLAVE));
    node.on(EXITED);
    assertThat(node.phase(Demoting.class).alone()).isFalse();
    node.on(STOPPED);
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.Resign(CRASH), MASTER));
  }
}
