package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.LEASE;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.TICK;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase.Candidate;
import dev.regent.core.decision.state.Phase.Demoting;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.values.Health;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionDelayPolicyTest {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final Duration OUTAGE = Duration.ofSeconds(3);
  private static final TestNode.Asked OWN_VOTE =
      TestNode.asked(new Request.RequestVote(epoch(2)), SLAVE);

  /** Returns a standby whose pre-vote succeeds this long after the last heartbeat. */
  private static TestNode preVotedAfter(Duration silence) {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), PAIR).later(silence);
    return node.on(new Event.Ticked()).granted(SLAVE, 2, PAIR).granted(ARBITER, 2, PAIR);
  }

  @ParameterizedTest(name = "{0} ms after the last heartbeat: probe {1}")
  @CsvSource({"1020, false", "1300, false", "1301, true", "10999, true", "11000, false"})
  void onlyALatePreVoteProbesThePrimary(long silence, boolean probes) {
    TestNode node = preVotedAfter(Duration.ofMillis(silence));
    assertThat(node.effects(Effect.ProbePrimary.class)).hasSize(probes ? 1 : 0);
    assertThat(node.asked()).hasSize(probes ? 0 : 1);
  }

  @Test
  void theElectionContinuesAtOnceIfThePrimaryDoesNotRespond() {
    assertThat(preVotedAfter(OUTAGE).on(new Event.PrimaryProbed(false)).asked())
        .containsExactly(OWN_VOTE);
  }

  @Test
  void theElectionContinuesIfTheProbeHangs() {
    assertThat(preVotedAfter(OUTAGE).passes(Duration.ofMillis(1020)).asked())
        .containsExactly(OWN_VOTE);
  }

  @Test
  void aHeartbeatDuringTheProbeEndsTheElection() {
    TestNode node = preVotedAfter(OUTAGE).later(TICK);
    node.on(Fixtures.heartbeat(MASTER, epoch(1)), new Event.PrimaryProbed(false));
    assertThat(node.asked()).isEmpty();
    assertThat(node.phase()).isInstanceOf(Standby.class);
  }

  @Test
  void aPrimaryThatRespondsIsAwaitedOnceAndAsLongAsItWasSilent() {
    TestNode node = preVotedAfter(OUTAGE).on(new Event.PrimaryProbed(true));
    assertThat(node.passes(OUTAGE.minus(TICK)).asked()).isEmpty();
    node.passes(TICK).granted(SLAVE, 2, PAIR).granted(ARBITER, 2, PAIR);
    assertThat(node.asked()).containsExactly(OWN_VOTE);
  }

  @Test
  void aFailoverJustAfterAnOutageIsNotDelayed() {
    TestNode node = preVotedAfter(OUTAGE).on(new Event.PrimaryProbed(true));
    node.later(TICK).on(Fixtures.heartbeat(MASTER, epoch(1))).passes(LEASE.plus(TICK));
    assertThat(node.phase()).isInstanceOf(Candidate.class);
  }

  @Test
  void aMemberYieldsToARivalForALeaseAndThenForFour() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), PAIR).later(OUTAGE);
    node.on(TestNode.witnessed(2, PAIR)).passes(LEASE.minus(TICK));
    assertThat(node.phase()).isInstanceOf(Standby.class);
    node.passes(TICK).granted(SLAVE, 3, PAIR).granted(ARBITER, 3, PAIR).granted(SLAVE, 3, PAIR);
    node.refused(ARBITER, 3, PAIR, Refusal.PROMISED).refused(MASTER, 3, PAIR, Refusal.PROMISED);
    assertThat(node.passes(LEASE.multipliedBy(4).minus(TICK)).asked()).isEmpty();
    assertThat(node.passes(TICK).phase()).isInstanceOf(Candidate.class);
  }

  @Test
  void theThirdDataMemberYieldsLongerThanTheOthers() {
    var state = Fixtures.amongThree(1, 4, MASTER, Fixtures.set(1, Fixtures.THIRDS));
    TestNode node = TestNode.standby(Fixtures.trio(Fixtures.THIRD, 1), state).later(OUTAGE);
    node.on(TestNode.witnessed(2, state)).passes(LEASE.plus(TICK));
    assertThat(node.phase()).isInstanceOf(Standby.class);
    assertThat(node.passes(LEASE.dividedBy(4)).phase()).isInstanceOf(Candidate.class);
  }

  @Test
  void aRivalThatIsElectedAgainAndAgainDoesNotKeepAMemberOut() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), PAIR).later(OUTAGE);
    for (int promise = 2; promise < 7; promise++) {
      node.on(TestNode.witnessed(promise, PAIR)).passes(LEASE.dividedBy(5));
    }
    assertThat(node.phase()).isInstanceOf(Candidate.class);
  }

  @Test
  void aRequestToTakeOverEndsTheYield() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), PAIR).later(OUTAGE);
    node.on(TestNode.witnessed(2, PAIR), new Event.CandidacyRequested(MASTER, epoch(2)));
    assertThat(node.phase()).isInstanceOf(Candidate.class);
  }

  @Test
  void aPromotionThatTimedOutGetsTwiceAsLongTheNextTime() {
    Event slow = new Event.Probed(new Health.Unresponsive("no new connection within 1000 ms"));
    TestNode node = TestNode.restarted(Fixtures.pair(MASTER), PAIR);
    for (int attempt = 1; attempt <= 2; attempt++) {
      node.knows(new Event.Started(Fixtures.at(2, "0/6000000")), TestNode.witnessed(attempt, PAIR));
      node.knows(Fixtures.replayed(Fixtures.at(2, "0/6000000"), true));
      node.later(OUTAGE).in(Standby.begin(ServerState.RUNNING, node.now(), node.now()));
      node.electedIn(attempt + 1, ARBITER, PAIR).recordedBy(MASTER, ARBITER);
      node.on(slow).passes(Duration.ofSeconds(3L * attempt), slow);
      assertThat(node.phase()).isInstanceOf(Promoting.class);
      assertThat(node.passes(TICK, slow).phase()).isInstanceOf(Demoting.class);
    }
  }
}
