package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.THIRD;
import static dev.regent.core.decision.Fixtures.THIRDS;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.primarySees;
import static dev.regent.core.decision.Fixtures.streaming;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** S14: a switchover that would lose or stall commits is rejected and changes nothing. */
class CommandPolicyTest {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final long REPLY_ID = 7;

  private static Event switchOver(MemberId... to) {
    return new Event.CommandReceived(
        new OperatorCommand.SwitchOver(
            to.length == 0 ? Optional.empty() : Optional.of(to[0]), Optional.of(epoch(1))),
        REPLY_ID);
  }

  private static TestNode primary() {
    return TestNode.primary(Fixtures.pair(MASTER), PAIR);
  }

  private static void assertDeclined(TestNode node, MemberId to, boolean passing, String why) {
    Phase before = node.phase();
    node.on(switchOver(to));
    assertThat(node.effects())
        .containsExactly(new Effect.Reply(REPLY_ID, new Answer.Declined(why, passing)));
    assertThat(node.phase()).isEqualTo(before);
  }

  @Test
  void aSwitchoverWithoutATargetHandsOverToTheInSyncStandby() {
    TestNode node = primary().on(switchOver());
    assertThat(node.effects())
        .containsExactly(
            new Effect.Reply(
                REPLY_ID,
                new Answer.Accepted("pg-master is handing over to pg-slave; epoch 1 ends")),
            new Effect.Checkpoint(Optional.of(SLAVE), Fixtures.HANDOVER));
    assertThat(node.phase(HandingOver.class).target()).contains(SLAVE);
  }

  @Test
  void aNamedStandbyTakesOverEvenIfAnotherHasMoreWal() {
    ClusterState both = clusterState(1, 4, MASTER, Fixtures.set(1, SLAVES, THIRDS));
    TestNode node =
        TestNode.primary(Fixtures.trio(MASTER, 1), both)
            .on(
                primarySees(
                    "0/6000009", streaming(SLAVES, "0/6000000"), streaming(THIRDS, "0/6000009")))
            .on(switchOver(SLAVE));
    assertThat(node.phase(HandingOver.class).target()).contains(SLAVE);
  }

  @Test
  void aSwitchoverIsRejectedIfNoStandbyIsInSync() {
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), clusterState(1, 4, MASTER, NOBODY));
    node.on(new Event.Ticked(), new Event.ClientAccessChanged(true), switchOver());
    assertThat(node.effects(Effect.Reply.class))
        .containsExactly(
            new Effect.Reply(
                REPLY_ID,
                new Answer.Declined("no standby is in sync, so none can take over", false)));
  }

  @Test
  void aSwitchoverIsRejectedTemporarilyWhileAStandbyCatchesUp() {
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), clusterState(1, 4, MASTER, NOBODY));
    node.on(new Event.Ticked(), new Event.ClientAccessChanged(true));
    node.on(primarySees("0/7000000", streaming(SLAVES, "0/1000000"))).on(switchOver());
    assertThat(node.effects(Effect.Reply.class))
        .containsExactly(
            new Effect.Reply(
                REPLY_ID,
                new Answer.Declined("no standby is in sync, so none can take over", true)));
  }

  @Test
  void aSwitchoverToThePrimaryAnArbiterOrANonMemberIsRejected() {
    assertDeclined(primary(), MASTER, false, "pg-master is already the primary");
    String data = " is not a data member; those are [pg-master, pg-slave]";
    assertDeclined(primary(), ARBITER, false, "arbiter" + data);
    assertDeclined(primary(), THIRD, false, "pg-third" + data);
  }

  @Test
  void aSwitchoverToAStandbyOutsideTheInSyncSetIsRejected() {
    TestNode node = TestNode.primary(Fixtures.trio(MASTER, 1), PAIR);
    assertDeclined(
        node, THIRD, false, "pg-third is not in sync: commits that it lacks would be lost");
  }

  @Test
  void aSwitchoverToAnUnreachableStandbyIsRejected() {
    assertDeclined(
        primary().knows(new Event.GossipObserved(Set.of(SLAVE))),
        SLAVE,
        true,
        "pg-slave is unreachable, so it cannot be elected");
  }

  @Test
  void aSwitchoverToALaggingStandbyIsRejected() {
    TestNode node = primary().on(primarySees("0/7000000", streaming(SLAVES, "0/6000000")));
    assertDeclined(node, SLAVE, true, "pg-slave lags by 16777216 bytes: clients would wait for it");
  }

  @Test
  void aSwitchoverToADisconnectedStandbyIsRejected() {
    TestNode node = primary().on(primarySees("0/6000000")).later(Duration.ofMillis(301));
    node.knows()
        .in(
            ((Phase.Primary) node.phase())
                .withReplication(
                    ((Phase.Primary) node.phase())
                        .replication()
                        .withStandbys(
                            ((Phase.Primary) node.phase())
                                .replication()
                                .standbys()
                                .seen(
                                    primarySees("0/6000000").view(),
                                    Set.of(),
                                    node.rules(),
                                    node.now()))));
    assertDeclined(node, SLAVE, false, "pg-slave is not ready: its replication connection is gone");
  }

  @Test
  void aRejectionForATransientReasonIsMarkedAsTemporary() {
    assertDeclined(
        primary().on(new Event.LeaveRequested(SLAVE)),
        SLAVE,
        true,
        "the cluster state is being changed");
    assertDeclined(
        primary().on(new Event.ClientAccessChanged(false)),
        SLAVE,
        true,
        "pg-master does not serve clients now");
    assertDeclined(
        TestNode.standby(Fixtures.pair(SLAVE), PAIR), SLAVE, true, "pg-slave is not primary now");
  }

  @Test
  void aRepeatedSwitchoverCommandIsAcceptedWithoutASecondHandover() {
    TestNode node = primary().on(switchOver()).on(switchOver(SLAVE));
    assertThat(node.effects())
        .containsExactly(
            new Effect.Reply(REPLY_ID, new Answer.Accepted("pg-master is handing over")));
    assertDeclined(node, ARBITER, false, "pg-master is already handing over");
  }

  @Test
  void aSwitchoverCommandFromAnEarlierEpochIsRejected() {
    ClusterState later = clusterState(2, 1, SLAVE, Fixtures.set(1, Fixtures.MASTERS));
    assertDeclined(
        TestNode.primary(Fixtures.pair(SLAVE), later),
        MASTER,
        false,
        "epoch 2 has begun since the command was sent");
  }

  @Test
  void aSwitchoverToAStandbyWithNofailoverOrNosyncIsRejected() {
    TestNode node =
        TestNode.primary(Fixtures.withPromotable(Fixtures.trio(MASTER, 1), MASTER, SLAVE), PAIR);
    assertDeclined(node, THIRD, false, "pg-third is configured with nofailover or nosync");
  }
}
