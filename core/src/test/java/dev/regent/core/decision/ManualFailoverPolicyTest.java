package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A command is valid for one failure of one primary. */
class ManualFailoverPolicyTest {
  private static final ClusterState RUNNING = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final Event MANUAL = new Event.FailoverModeSet(true);

  private static Event failover(long during) {
    return new Event.CommandReceived(new OperatorCommand.Failover(Optional.of(epoch(during))), 7);
  }

  private static TestNode standby(ClusterState known) {
    return TestNode.standby(Fixtures.pair(SLAVE), known).on(MANUAL);
  }

  private static TestNode orphan(ClusterState known) {
    return standby(known).later(Duration.ofSeconds(20));
  }

  private static TestNode preVoted(TestNode node, ClusterState told) {
    return node.on(new Event.Ticked()).granted(SLAVE, 2, told).granted(ARBITER, 2, told);
  }

  private static boolean waits(TestNode node) {
    return node.state().facts().failover().awaitsCommand();
  }

  private static void assertRejected(TestNode node, String reason, boolean temporary) {
    assertThat(node.effects())
        .containsExactly(new Effect.Reply(7, new Answer.Declined(reason, temporary)));
  }

  @Test
  void aStandbyStopsAfterThePreVoteUntilTheCommandArrives() {
    TestNode node = preVoted(orphan(RUNNING), RUNNING);
    assertThat(waits(node)).isTrue();
    assertThat(node.passes(Duration.ofSeconds(5)).phase()).isInstanceOf(Phase.Standby.class);
    node.on(failover(1)).electedIn(2, ARBITER, RUNNING);
    assertThat(node.phase()).isInstanceOf(Phase.Elected.class);
  }

  @Test
  void noFailoverIsReportedWhileTheArbiterHearsThePrimary() {
    TestNode node = orphan(RUNNING).on(new Event.Ticked()).granted(SLAVE, 2, RUNNING);
    assertThat(waits(node.refused(ARBITER, 1, RUNNING, Refusal.REACHES_PRIMARY))).isFalse();
  }

  @Test
  void noFailoverIsReportedByAStandbyThatHasLeftTheInSyncSet() {
    assertThat(waits(preVoted(orphan(RUNNING), RUNNING.withInSync(Fixtures.NOBODY)))).isFalse();
  }

  @Test
  void aCommandExpires() {
    TestNode node = orphan(RUNNING).on(failover(1)).later(Duration.ofSeconds(31));
    assertThat(waits(preVoted(node, RUNNING))).isTrue();
  }

  @Test
  void aCommandDoesNotReplaceALaterPrimary() {
    TestNode node = preVoted(orphan(RUNNING).on(failover(1)), RUNNING).granted(SLAVE, 2, RUNNING);
    node.on(TestNode.witnessed(clusterState(3, 1, MASTER, ONLY_SLAVE)));
    assertThat(node.phase()).isInstanceOf(Phase.Standby.class);
    assertRejected(node.on(failover(1)), "the cluster is in epoch 3 now", true);
  }

  @Test
  void aCandidateWithdrawsWhenTheModeBecomesManual() {
    TestNode node = preVoted(orphan(RUNNING).on(new Event.FailoverModeSet(false)), RUNNING);
    assertThat(node.granted(SLAVE, 2, RUNNING).on(MANUAL).phase())
        .isInstanceOf(Phase.Standby.class);
  }

  @Test
  void aSwitchoverContinuesAfterASlowShutdown() {
    Resignation late = new Resignation(epoch(1), MASTER, Optional.empty(), Optional.empty());
    TestNode node =
        standby(RUNNING)
            .on(TestNode.resigned(RUNNING, Resignation.ahead(epoch(1), MASTER, SLAVE)))
            .on(TestNode.resigned(RUNNING, late));
    node.granted(SLAVE, 2, RUNNING).granted(ARBITER, 2, RUNNING);
    assertThat(node.phase()).isInstanceOf(Phase.Promoting.class);
  }

  @Test
  void aSlowShutdownWithoutAnEarlyResignationNeedsNoCommand() {
    Resignation late = new Resignation(epoch(1), MASTER, Optional.empty(), Optional.empty(), true);
    TestNode node = standby(RUNNING).on(TestNode.resigned(RUNNING, late));
    node.granted(SLAVE, 2, RUNNING).granted(ARBITER, 2, RUNNING);
    assertThat(node.phase()).isInstanceOf(Phase.Promoting.class);
  }

  @Test
  void theCommandIsRejectedWithItsReason() {
    assertRejected(
        standby(RUNNING).on(failover(1)), "primary pg-master still sends heartbeats", true);
    assertRejected(
        orphan(RUNNING.withInSync(Fixtures.NOBODY)).on(failover(1)),
        "pg-slave is not in sync: commits that it lacks would be lost",
        true);
    assertRejected(
        orphan(RUNNING.withPaused(true)).on(failover(1)),
        "the cluster is paused: run regent resume first",
        false);
  }

  @Test
  void aResumeWithoutAPrimaryCountsAsTheCommand() {
    ClusterState paused = RUNNING.withPaused(true);
    TestNode node =
        orphan(paused).on(new Event.CommandReceived(new OperatorCommand.Resume(false), 7));
    node.later(Duration.ofSeconds(1)).electedIn(2, ARBITER, paused);
    assertThat(node.phase()).isInstanceOf(Phase.Elected.class);
  }
}
