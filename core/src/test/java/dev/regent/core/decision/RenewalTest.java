package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.EVERYBODY;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.PrimaryFixtures.REDUNDANT;
import static dev.regent.core.decision.PrimaryFixtures.alone;
import static dev.regent.core.decision.PrimaryFixtures.redundant;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Demoting;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A primary that meets a higher epoch is demoted or elected again (S12). */
class RenewalTest {
  // S12

  @Test
  void s12AClusterStateOfAHigherEpochBlocksClientsFirst() {
    TestNode node = redundant().on(TestNode.witnessed(clusterState(2, 1, SLAVE, NOBODY)));
    assertThat(node.effects())
        .containsExactly(
            new Effect.BlockClientAccess(),
            new Effect.AdmitReaders(false),
            new Effect.StopHeartbeats(),
            new Effect.Kill());
    assertThat(node.phase(Demoting.class).reason()).isEqualTo(Phase.DemotionReason.REPLACED);
  }

  @Test
  void s12ALonePrimaryIsDemotedByAHigherEpochToo() {
    TestNode node = alone().on(TestNode.witnessed(clusterState(2, 1, SLAVE, NOBODY)));
    assertThat(node.effects())
        .containsExactly(
            new Effect.BlockClientAccess(),
            new Effect.AdmitReaders(false),
            new Effect.StopHeartbeats(),
            new Effect.Kill());
  }

  @Test
  void s12APromiseOfAHigherEpochMakesThePrimaryRenewWithoutARestart() {
    TestNode node = redundant().on(refusedHeartbeat(3));
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RequestVote(epoch(4)), MASTER));
    assertThat(node.effects()).hasSize(1);

    node.granted(MASTER, 4, REDUNDANT);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RequestVote(epoch(4)), SLAVE, ARBITER));

    node.granted(ARBITER, 4, REDUNDANT);
    assertThat(node.asked())
        .as("R and k are kept, and PostgreSQL is not touched")
        .containsExactly(
            TestNode.asked(
                new Request.RecordClusterState(clusterState(4, 1, MASTER, ONLY_SLAVE)), MASTER));
    assertThat(node.effects()).hasSize(1);

    node.recordedBy(MASTER, ARBITER);
    assertThat(node.phase(Primary.class).committed())
        .isEqualTo(clusterState(4, 1, MASTER, ONLY_SLAVE));
    assertThat(node.effects()).contains(new Effect.SendHeartbeats(epoch(4), 1, EVERYBODY));
    assertThat(node.effects(Effect.ToLifecycle.class)).isEmpty();
    assertThat(node.effects(Effect.Promote.class)).isEmpty();
  }

  @Test
  void s12ARenewalThatFailsIsTriedInAHigherEpoch() {
    TestNode node = redundant().on(refusedHeartbeat(3));
    node.granted(MASTER, 4, REDUNDANT);
    node.refused(SLAVE, 5, REDUNDANT, Refusal.PROMISED);
    node.refused(ARBITER, 5, REDUNDANT, Refusal.PROMISED);
    node.passes(Fixtures.TICK.multipliedBy(2));
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RequestVote(epoch(6)), MASTER));
  }

  /**
   * Its own witness may hear a successor before it knows the new cluster state: it must not be
   * asked at every tick.
   */
  @Test
  void s12ARenewalThatIsRefusedAtOnceIsNotTriedAgainAtOnce() {
    TestNode node = redundant().on(refusedHeartbeat(3));
    node.refused(MASTER, 4, REDUNDANT, Refusal.REACHES_PRIMARY);
    assertThat(node.effects()).isEmpty();
    node.passes(Fixtures.TICK.multipliedBy(2));
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RequestVote(epoch(5)), MASTER));
  }

  @Test
  void s12ARenewalNeedsItsOwnLastRevisionToBeTheNewestAmongTheVotes() {
    TestNode node = redundant().on(refusedHeartbeat(3));
    node.granted(MASTER, 4, REDUNDANT).granted(ARBITER, 4, clusterState(3, 1, SLAVE, NOBODY));
    assertThat(node.asked()).isEmpty();
    assertThat(node.phase()).isInstanceOf(Demoting.class);
  }

  @Test
  void s12ARenewalBuildsOnTheLastRevisionThatWasSent() {
    TestNode node =
        // Revision 1.5 names no standby and has been sent.
        redundant().on(new Event.LeaveRequested(SLAVE));
    node.on(refusedHeartbeat(3)).granted(MASTER, 4, REDUNDANT).granted(ARBITER, 4, REDUNDANT);
    assertThat(node.phase(Primary.class).clusterState())
        .isEqualTo(clusterState(4, 1, MASTER, NOBODY));
    assertThat(node.phase(Primary.class).committed())
        .as("until a majority has it, the last one that is known to be")
        .isEqualTo(REDUNDANT);
  }

  private static Event refusedHeartbeat(long promise) {
    return new Event.HeartbeatRefused(epoch(promise), Optional.of(REDUNDANT), Optional.empty());
  }
}
