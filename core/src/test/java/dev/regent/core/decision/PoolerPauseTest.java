package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.values.Health;
import dev.regent.protocol.messages.OperatorCommand;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Before a planned change, poolers let their clients' transactions end, for a second at most. */
class PoolerPauseTest {
  private static final Event OPEN = new Event.PoolerSeen("web-1", false);
  private static final Event PAUSED = new Event.PoolerSeen("web-1", true);
  private static final Event STOP = new Event.StopRequested();
  private static final Event SWITCH_OVER =
      new Event.CommandReceived(
          new OperatorCommand.SwitchOver(Optional.of(SLAVE), Optional.empty()), 7);
  private static final Event CHECKPOINTED = new Event.Checkpointed(Optional.empty());
  private static final Effect DEMOTE = new Effect.Demote(SLAVES);

  private static TestNode primary() {
    return TestNode.primary(Fixtures.pair(MASTER), clusterState(1, 4, MASTER, ONLY_SLAVE));
  }

  private static boolean asksToPause(TestNode node) {
    return node.phase(HandingOver.class).asksPoolersToPause();
  }

  @Test
  void withoutAPoolerTheHandoverDoesNotWait() {
    assertThat(primary().on(STOP, CHECKPOINTED).effects()).contains(DEMOTE);
  }

  @Test
  void aPoolerIsAskedAfterTheCheckpointAndClientsAreServedUntilItHasPaused() {
    TestNode node = primary().on(OPEN, STOP);
    assertThat(asksToPause(node)).isFalse();
    node.on(CHECKPOINTED);
    assertThat(node.effects()).isEmpty();
    assertThat(asksToPause(node)).isTrue();

    node.later(Duration.ofMillis(100))
        .on(new Event.LeaseExtended(epoch(1), node.leaseFromNow()), OPEN);
    assertThat(node.effects()).containsExactly(new Effect.OpenClientAccess(node.leaseFromNow()));

    node.on(PAUSED);
    assertThat(node.effects()).contains(new Effect.BlockClientAccess(), DEMOTE);
  }

  @Test
  void anOpenTransactionDelaysTheSwitchoverByOneSecondAtMost() {
    TestNode node = primary().on(OPEN, SWITCH_OVER, CHECKPOINTED);
    node.passes(Duration.ofSeconds(1), OPEN);
    assertThat(node.effects()).doesNotContain(DEMOTE);
    node.passes(Fixtures.TICK, OPEN);
    assertThat(node.effects()).contains(DEMOTE);
  }

  @Test
  void allPoolersAreWaitedFor() {
    TestNode node = primary().on(OPEN, new Event.PoolerSeen("web-2", false), STOP, CHECKPOINTED);
    assertThat(node.on(PAUSED).effects()).isEmpty();
    assertThat(node.on(new Event.PoolerSeen("web-2", true)).effects()).contains(DEMOTE);
  }

  @Test
  void aPoolerThatIsGoneIsNotWaitedFor() {
    TestNode node = primary().on(OPEN).later(Duration.ofMillis(2001));
    node.on(new Event.LeaseExtended(epoch(1), node.leaseFromNow()));
    assertThat(node.on(STOP, CHECKPOINTED).effects()).contains(DEMOTE);
  }

  /**
   * PostgreSQL fails one probe and recovers. The poolers resume, and are then asked to pause again.
   */
  @Test
  void poolersResumeWhileAnObstacleDelaysTheSwitchover() {
    TestNode node = primary().on(OPEN, SWITCH_OVER, CHECKPOINTED);
    node.on(new Event.Probed(new Health.Unresponsive("busy")));
    assertThat(asksToPause(node)).isFalse();
    node.on(new Event.Probed(new Health.Well()));
    assertThat(asksToPause(node)).isTrue();
    assertThat(node.on(PAUSED).effects()).contains(DEMOTE);
  }

  /** The pooler may have been told to resume during the obstacle. */
  @Test
  void aPauseThatWasReportedBeforeTheRequestDoesNotCount() {
    TestNode node = primary().on(OPEN, SWITCH_OVER, CHECKPOINTED);
    node.on(new Event.Probed(new Health.Unresponsive("busy")), PAUSED);
    node.later(Duration.ofMillis(30)).on(new Event.Probed(new Health.Well()));
    assertThat(node.effects()).doesNotContain(DEMOTE);
    assertThat(node.on(PAUSED).effects()).contains(DEMOTE);
  }

  @Test
  void aFailedCheckpointCancelsASwitchoverThatWaitsForPoolers() {
    TestNode node = primary().on(OPEN, SWITCH_OVER, CHECKPOINTED);
    node.on(new Event.Checkpointed(Optional.of("a slot lags")));
    assertThat(node.phase()).isInstanceOf(Primary.class);
  }
}
