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
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.TimingBuilder;
import dev.regent.core.values.PortState;
import dev.regent.protocol.values.ClusterState;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SlowPrimaryPolicyTest {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final Event OPEN = new Event.PrimaryProbed(PortState.OPEN);
  private static final Event SILENT = new Event.PrimaryProbed(PortState.SILENT);
  private static final Rules RULES =
      Fixtures.pair(SLAVE)
          .withTiming(TimingBuilder.from(Fixtures.timing()).hold(WAIT.multipliedBy(2)).build());

  /** A standby whose last heartbeat was one lease ago, and whose first probe has no result yet. */
  private final TestNode node = TestNode.standby(RULES, PAIR).passes(LEASE);

  @Test
  void theFirstProbeBeginsHalfwayThroughTheLease() {
    TestNode calm = TestNode.standby(RULES, PAIR).passes(LEASE.dividedBy(2).minus(TICK));
    assertThat(calm.effects(Effect.ProbePrimary.class)).isEmpty();
    assertThat(calm.passes(TICK).effects(Effect.ProbePrimary.class)).hasSize(1);
  }

  @Test
  void aPrimaryWhoseMachineRespondsIsAwaitedForHalfOfTheHoldWithoutPreVotes() {
    assertThat(node.on(OPEN).passes(WAIT.minus(TICK)).asked()).isEmpty();
    assertThat(node.passes(TICK).phase()).isInstanceOf(Candidate.class);
  }

  @Test
  void aMissingResultIsNotATimeout() {
    assertThat(node.passes(WAIT.minus(TICK)).phase()).isInstanceOf(Standby.class);
    assertThat(node.passes(TICK).phase()).isInstanceOf(Candidate.class);
  }

  @ParameterizedTest
  @EnumSource(names = {"SILENT", "CLOSED"})
  void aFailedProbeEndsTheWait(PortState result) {
    assertThat(node.on(OPEN).passes(LEASE).effects(Effect.ProbePrimary.class)).isNotEmpty();
    assertThat(node.on(new Event.PrimaryProbed(result)).phase()).isInstanceOf(Candidate.class);
  }

  @Test
  void aRestartedNodeIsNotAwaited() {
    node.on(new Event.PrimaryProbed(PortState.CLOSED));
    assertThat(node.passes(LEASE).effects(Effect.ProbePrimary.class)).isEmpty();
  }

  @Test
  void aPreVoteEndsWhenTheNetworkIsBack() {
    node.on(SILENT).passes(LEASE).granted(SLAVE, 2, PAIR).on(OPEN).granted(ARBITER, 2, PAIR);
    assertThat(node.asked()).isEmpty();
    assertThat(node.passes(WAIT.minus(TICK)).phase()).isInstanceOf(Standby.class);
  }

  @Test
  void aHeartbeatMakesTheStandbyForgetAFailedProbe() {
    node.on(new Event.PrimaryProbed(PortState.CLOSED), Fixtures.heartbeat(MASTER, epoch(1)));
    assertThat(node.passes(WAIT).phase()).isInstanceOf(Standby.class);
  }

  @Test
  void aRequestToTakeOverEndsTheWait() {
    node.on(OPEN, new Event.CandidacyRequested(MASTER, epoch(2)));
    assertThat(node.passes(TICK).phase()).isInstanceOf(Candidate.class);
  }
}
