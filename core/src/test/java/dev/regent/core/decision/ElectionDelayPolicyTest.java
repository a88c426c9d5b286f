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

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase.Candidate;
import dev.regent.core.decision.state.Phase.Demoting;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.values.Health;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.values.ClusterState;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ElectionDelayPolicyTest {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final Duration OUTAGE = Duration.ofSeconds(3);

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
