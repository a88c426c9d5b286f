package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.THIRDS;
import static dev.regent.core.decision.Fixtures.amongThree;
import static dev.regent.core.decision.Fixtures.clusterState;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.RejoinStep;
import dev.regent.core.decision.state.Phase.Rejoining;
import dev.regent.core.decision.state.RejoinAttempts;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests {@code regent reinit}, which must not replace a copy that the cluster state names (S4). */
class ReinitializeTest {
  private static final Effect KILL = new Effect.Kill();

  private static Event ordered(boolean force) {
    return new Event.CommandReceived(new OperatorCommand.Reinitialize(SLAVE, force), 7);
  }

  private static Effect declined(String reason, boolean passing) {
    return new Effect.Reply(7, new Answer.Declined(reason, passing));
  }

  private static TestNode slave(ClusterState clusterState) {
    return TestNode.standby(Fixtures.pair(SLAVE), clusterState);
  }

  @Test
  void reinitIsRejectedOnTheOnlyStandbyThatCouldTakeOver() {
    TestNode node = slave(clusterState(1, 4, MASTER, ONLY_SLAVE)).on(ordered(false));
    assertThat(node.effects())
        .containsExactly(
            declined("pg-slave is the only member that could take over from pg-master", false));
  }

  @Test
  void anInSyncStandbyIsClonedOnlyAfterItHasLeftTheInSyncSet() {
    TestNode node = slave(clusterState(1, 4, MASTER, ONLY_SLAVE)).on(ordered(true));
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.Leave(), MASTER));
    assertThat(node.effects())
        .contains(declined("on pg-master, commits still wait for pg-slave", true))
        .doesNotContain(KILL);

    node.on(TestNode.witnessed(clusterState(1, 5, MASTER, NOBODY)), ordered(true));
    assertThat(node.effects())
        .contains(new Effect.Reply(7, new Answer.Accepted("pg-slave is being cloned again")), KILL);
    assertThat(node.phase(Rejoining.class).step()).isEqualTo(RejoinStep.STOPPING_TO_REINITIALIZE);
  }

  @Test
  void aCancelledCloneEndsBeforeTheOldDataIsStartedAgain() {
    Event cancel = new Event.CommandReceived(new OperatorCommand.CancelClone(SLAVE), 7);
    Event stopped = new Event.Stopped(Optional.empty());
    TestNode node = slave(clusterState(1, 4, MASTER, NOBODY)).on(cancel);
    assertThat(node.effects()).containsExactly(declined("pg-slave is not being cloned", false));

    node.on(ordered(false), stopped).on(cancel);
    assertThat(node.effects()).contains(KILL);
    assertThat(node.on(stopped).phase(Rejoining.class).step()).isEqualTo(RejoinStep.CLONING);
    node.on(new Event.Failed(Event.Operation.CLONE, "cancelled"));
    assertThat(node.phase(Phase.Standby.class).server()).isEqualTo(Phase.ServerState.FAILED);
  }

  @Test
  void reinitIsCancelledIfTheStandbyRejoinsTheInSyncSetMeanwhile() {
    TestNode node =
        slave(clusterState(1, 4, MASTER, NOBODY))
            .on(
                ordered(false),
                TestNode.witnessed(clusterState(1, 5, MASTER, ONLY_SLAVE)),
                new Event.Stopped(Optional.empty()));
    assertThat(node.effects(Effect.Clone.class)).isEmpty();
    assertThat(node.phase(Phase.Standby.class).server()).isEqualTo(Phase.ServerState.FAILED);
    assertThat(node.effects(Effect.Log.class))
        .asString()
        .contains("because this standby has rejoined");
  }

  @Test
  void reinitThatLosesThePrimaryLogsWhyItIsCancelled() {
    TestNode node = slave(clusterState(1, 4, MASTER, NOBODY)).on(ordered(false));
    node.later(Duration.ofSeconds(30)).on(new Event.Stopped(Optional.empty()));
    assertThat(node.effects(Effect.Clone.class)).isEmpty();
    assertThat(node.effects(Effect.Log.class))
        .asString()
        .contains("because the primary is unreachable");
  }

  /** Otherwise an operator's repeated attempts would be delayed by minutes. */
  @Test
  void reinitResetsTheBackoffOfEarlierFailedClones() {
    TestNode node = slave(clusterState(1, 4, MASTER, NOBODY));
    for (int attempt = 0; attempt < 8; attempt++) {
      node.on(
          ordered(false),
          new Event.Stopped(Optional.empty()),
          new Event.Failed(Event.Operation.CLONE, "no connection"));
    }
    assertThat(node.state().facts().data().rejoinAttempts().clones()).isOne();

    node.on(new Event.DirectoryFound(Event.Directory.ABSENT), ordered(false));
    assertThat(node.state().facts().data().rejoinAttempts()).isEqualTo(RejoinAttempts.NONE);
  }

  @Test
  void reinitNeedsNoForceIfAnotherStandbyCouldTakeOver() {
    ClusterState both = amongThree(1, 4, MASTER, Fixtures.set(1, SLAVES, THIRDS));
    TestNode node = TestNode.standby(Fixtures.trio(SLAVE, 1), both).on(ordered(false));
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.Leave(), MASTER));
  }

  @Test
  void reinitIsRejectedDuringAPauseAndOnThePrimary() {
    ClusterState paused = clusterState(1, 4, MASTER, NOBODY).withPaused(true);
    assertThat(slave(paused).on(ordered(true)).effects())
        .containsExactly(declined("the cluster is paused: run regent resume first", false));
    TestNode primary =
        TestNode.primary(Fixtures.pair(MASTER), clusterState(1, 4, MASTER, ONLY_SLAVE));
    assertThat(primary.on(ordered(true)).effects())
        .containsExactly(declined("pg-master is not a standby", false));
  }
}
