package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase.Candidate;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** An operator restarts a standby's PostgreSQL. */
class RestartTest {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final Event ORDER =
      new Event.CommandReceived(new OperatorCommand.Restart(SLAVE), 7);

  private static TestNode standby() {
    return TestNode.standby(Fixtures.pair(SLAVE), PAIR).knows(Fixtures.heartbeat(MASTER, epoch(1)));
  }

  @Test
  void aStandbyLeavesTheInSyncSetBeforeItRestarts() {
    TestNode node = standby().on(ORDER);
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.Leave(), MASTER));
    assertThat(node.effects()).doesNotContain(new Effect.Stop());

    node.on(TestNode.witnessed(clusterState(1, 5, MASTER, NOBODY)));
    assertThat(node.effects())
        .contains(new Effect.AdmitReaders(false), new Effect.Stop())
        .doesNotContain(new Effect.Start());

    node.on(new Event.Stopped(Optional.empty()))
        .passes(Duration.ofSeconds(3), Fixtures.heartbeat(MASTER, epoch(1)));
    assertThat(node.effects(Effect.Start.class)).hasSize(1);
    node.on(new Event.Started(Fixtures.at(2, "0/6000000")));
    assertThat(node.phase(Standby.class).server()).isEqualTo(ServerState.RUNNING);
    assertThat(node.phase(Standby.class).leaving()).isEmpty();
  }

  @Test
  void aRestartIsCancelledIfThePrimaryBecomesUnreachable() {
    TestNode node = standby().on(ORDER, new Event.GossipObserved(Set.of(MASTER)));
    assertThat(node.phase(Candidate.class).base().leaving()).isEmpty();
    assertThat(node.effects(Effect.Stop.class)).isEmpty();
  }

  /** The standby may be the only member that can take over. */
  @Test
  void aRestartIsRejectedWhileTheStandbyHasNoPrimary() {
    TestNode node = standby().later(Duration.ofSeconds(3)).on(ORDER);
    assertThat(node.effects())
        .containsExactly(
            new Effect.Reply(7, new Answer.Declined("pg-slave is not following a primary", true)));
  }

  @Test
  void aRestartOfThePrimaryIsRejectedInFavorOfASwitchover() {
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), PAIR).on(ORDER);
    assertThat(node.effects())
        .containsExactly(
            new Effect.Reply(
                7,
                new Answer.Declined(
                    "pg-master is the primary: run regent switchover to restart it", false)));
  }
}
