package dev.regent.node.consensus.coordinator;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.Fixtures;
import dev.regent.core.decision.TestNode;
import dev.regent.core.decision.state.ClusterStateUpdate;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.State;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.PromotionRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What other threads can read from the coordinator's state. */
class CurrentStateTest {
  private static final ClusterState PAIR = Fixtures.clusterState(1, 4, MASTER, ONLY_SLAVE);

  /** A later promotion of the same member must not be taken for a rollback again. */
  @Test
  void theStateBeforeAForcedPromotionIsKnownUntilThatPromotionIsRecorded() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), PAIR).later(Duration.ofSeconds(3));
    assertThat(beforeForcedPromotion(node.state())).isEmpty();

    node.on(
        new Event.CommandReceived(
            new OperatorCommand.ForcePromotion(SLAVE, Set.of(MASTER, ARBITER), 7), 77));
    assertThat(beforeForcedPromotion(node.state())).contains(PAIR);

    ClusterState forced = ((Promoting) node.phase()).clusterState();
    ClusterState recorded =
        forced.withPromotion(
            new PromotionRecord(forced.epoch(), SLAVE, 3, Lsn.parse("0/7000000")), 5);
    Promoting later = Promoting.begin(ClusterStateUpdate.inForce(recorded, node.now()));
    assertThat(beforeForcedPromotion(new State(node.state().facts(), later))).isEmpty();
  }

  private static Optional<ClusterState> beforeForcedPromotion(State state) {
    CurrentState current = new CurrentState(Fixtures.pair(SLAVE));
    current.decided(state, new Event.Ticked(), state, 0);
    return current.beforeForcedPromotion();
  }
}
