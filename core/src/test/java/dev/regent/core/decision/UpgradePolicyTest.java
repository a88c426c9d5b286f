package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.MASTERS;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Event.Operation;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.Upgrading;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests upgrades to another major version, and their rollback (S15). */
class UpgradePolicyTest {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final Position END = at(2, "0/6000080");
  private static final Copy NEW_COPY = new Copy(MASTER, "00000000000000ac");
  private static final String NEW_SYSTEM = "7300000000000000002";
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final PromotionRecord PROMOTION =
      new PromotionRecord(epoch(2), MASTER, 3, lsn("0/8000000"));

  static final Directory UPGRADED =
      new Directory(
          Optional.of(NEW_COPY), Optional.of(NEW_SYSTEM), Optional.empty(), Optional.empty());

  private static final Directory SLAVES_UPGRADED =
      new Directory(
          Optional.of(Fixtures.SLAVES_CLONE),
          Optional.of(NEW_SYSTEM),
          Optional.empty(),
          Optional.empty());

  static TestNode preparing() {
    return ordered(TestNode.primary(Fixtures.pair(MASTER), PAIR));
  }

  private static TestNode ordered(TestNode node) {
    return node.on(new Event.CommandReceived(new OperatorCommand.Upgrade(18, LIMIT.toMillis()), 7));
  }

  /** Writers are blocked, and the fence is still open. */
  static TestNode draining() {
    return preparing().on(new Event.Checkpointed(Optional.empty()));
  }

  /** Clients are blocked. */
  static TestNode stopping() {
    return draining().on(new Event.Checkpointed(Optional.empty()));
  }

  /** PostgreSQL has been stopped, and pg-slave has received everything. */
  static TestNode upgrading() {
    return stopping().on(new Event.Stopped(Optional.of(END)));
  }

  static TestNode electing() {
    return upgrading().on(new Event.Upgraded(UPGRADED));
  }

  /** Only the arbiter's vote is missing. */
  static TestNode promising() {
    return electing().granted(MASTER, 2, PAIR);
  }

  /** The arbiter has voted, and the upgraded system is being recorded. */
  static TestNode elected() {
    return promising().granted(ARBITER, 2, PAIR);
  }

  private static TestNode upgraded() {
    TestNode node = elected().recordedBy(MASTER, ARBITER).on(new Event.DirectoryMade(UPGRADED));
    node.on(new Event.Started(at(1, "0/8000000")));
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/0")));
    return node.on(new Event.Promoted(PROMOTION)).recordedBy(MASTER, ARBITER);
  }

  /** Clients are still blocked, because they wait for a standby. */
  private static TestNode strictlyUpgraded() {
    TestNode node = TestNode.newPrimary(Fixtures.strict(Fixtures.pair(MASTER)), after());
    return node.holds(UPGRADED);
  }

  private static ClusterState after() {
    return ((Primary) upgraded().phase()).committed();
  }

  static TestNode goingBack() {
    return strictlyUpgraded()
        .on(new Event.CommandReceived(new OperatorCommand.UndoUpgrade(true), 7));
  }

  @Test
  void s15ClientsAreServedWhileTheUpgradeIsPrepared() {
    TestNode node = preparing();
    assertThat(node.effects()).contains(new Effect.PrepareUpgrade(18, SLAVE, Fixtures.HANDOVER));
    assertThat(node.effects(Effect.BlockClientAccess.class)).isEmpty();
    node.on(new Event.Checkpointed(Optional.of("there is no PostgreSQL 18")));
    assertThat(node.phase()).isInstanceOf(Primary.class);
  }

  @Test
  void aConsumerThatDoesNotConfirmCancelsTheUpgradeWithoutAFailover() {
    TestNode node = draining();
    assertThat(node.effects()).contains(new Effect.DrainConsumers());
    assertThat(node.effects(Effect.BlockClientAccess.class)).isEmpty();

    node.on(new Event.Checkpointed(Optional.of("cdc did not confirm")));

    assertThat(node.phase()).isInstanceOf(Primary.class);
    assertThat(node.effects(Effect.Stop.class)).isEmpty();
  }

  @Test
  void aPausedClusterIsNotRolledBack() {
    ClusterState paused = after().withPaused(true);
    TestNode node = TestNode.newPrimary(Fixtures.strict(Fixtures.pair(MASTER)), paused);

    node.holds(UPGRADED).on(new Event.CommandReceived(new OperatorCommand.UndoUpgrade(true), 7));

    assertThat(node.phase()).isInstanceOf(Primary.class);
    assertThat(node.effects(Effect.Kill.class)).isEmpty();
  }

  @Test
  void aForcedPromotionRecordsTheSystemThatItPromotes() {
    ClusterState rolledBack = after().rolledBack();
    String old = rolledBack.systemId().orElseThrow();

    ClusterState forced = rolledBack.withCurrentSystem(NEW_SYSTEM);

    assertThat(forced.systemId()).contains(NEW_SYSTEM);
    assertThat(forced.history()).as("the old system's promotions").isEmpty();
    assertThat(forced.hasHad(old)).as("standbys may replace the old system").isTrue();
    assertThat(after().withCurrentSystem(old)).isEqualTo(rolledBack);
    assertThat(after().withCurrentSystem(NEW_SYSTEM)).isEqualTo(after());
  }

  @Test
  void aForcedPromotionOfTheOldVersionSaysThatItStopsLogicalReplication() {
    Event force =
        new Event.CommandReceived(
            new OperatorCommand.ForcePromotion(SLAVE, Set.of(MASTER, ARBITER), 7), 77);
    TestNode slave = TestNode.standby(Fixtures.pair(SLAVE), after()).later(Duration.ofSeconds(3));

    slave.on(force);

    assertThat(slave.effects(Effect.Reply.class).getFirst().answer().toString())
        .contains("rolls back the upgrade", "slots are dropped", "subscriptions are disabled");
  }

  /** The standby has just restarted, and is in sync but not yet back in the gossip ring. */
  @Test
  void anUnreachableStandbyIsATemporaryReasonToRejectAnUpgrade() {
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), PAIR);
    ordered(node.knows(new Event.GossipObserved(Set.of(SLAVE))));
    Answer answer = new Answer.Declined("pg-slave is unreachable, so it cannot be elected", true);
    assertThat(node.effects()).containsExactly(new Effect.Reply(7, answer));
  }

  @Test
  void s15ThePrimaryKeepsItsRoleWhileItsCopyIsUpgraded() {
    TestNode node = stopping();
    assertThat(node.effects())
        .as("nobody is to take over yet")
        .containsExactly(new Effect.BlockClientAccess(), new Effect.Stop());
    node.on(new Event.Stopped(Optional.of(END)));
    assertThat(node.effects()).contains(new Effect.Upgrade(18));
    assertThat(node.effects(Effect.StopHeartbeats.class)).isEmpty();
    assertThat(node.asked())
        .containsExactly(
            TestNode.asked(new Request.RecordClusterState(PAIR.upgradingTo(18)), MASTER));
  }

  @Test
  void s15TheStandbyTakesOverWithEverythingWhenTheUpgradeFails() {
    TestNode node = upgrading().on(new Event.Failed(Operation.UPGRADE, "a reason"));
    assertThat(node.asked())
        .containsExactly(
            TestNode.asked(
                new Request.Resign(
                    new Resignation(epoch(1), MASTER, Optional.of(END), Optional.of(SLAVE))),
                MASTER));
  }

  @Test
  void s15TheStandbyTakesOverWhenClientsHaveWaitedTooLong() {
    TestNode node = upgrading().later(LIMIT.plusMillis(1)).on(new Event.Ticked());
    assertThat(node.effects()).containsExactly(new Effect.Kill());
    node.on(new Event.Stopped(Optional.empty()));
    assertThat(node.phase(HandingOver.class).step()).isEqualTo(Phase.HandoverStep.RESIGNING_ALONE);
  }

  @Test
  void s15BothCopiesAreRecordedBeforeTheNewOneIsUsed() {
    TestNode node = elected();
    ClusterState recorded = node.phase(Promoting.class).clusterState();
    assertThat(recorded.epoch()).isEqualTo(epoch(2));
    assertThat(recorded.inSync()).as("pg-slave can still be elected").isEqualTo(ONLY_SLAVE);
    assertThat(recorded.primaryCopy()).contains(MASTERS);
    assertThat(recorded.nextSystem().orElseThrow().primaryCopy()).contains(NEW_COPY);
    assertThat(node.effects(Effect.UseUpgraded.class)).isEmpty();
    node.recordedBy(MASTER, ARBITER);
    assertThat(node.effects()).contains(new Effect.UseUpgraded());
  }

  @Test
  void s15ClientsAreAdmittedOnceTheNewSystemIsTheOnlyOne() {
    TestNode node = upgraded();
    ClusterState now = node.phase(Primary.class).committed();
    assertThat(now.systemId()).contains(NEW_SYSTEM);
    assertThat(now.inSync()).isEqualTo(NOBODY);
    assertThat(now.history()).containsExactly(PROMOTION);
    assertThat(now.formerSystem().orElseThrow().inSync()).isEqualTo(ONLY_SLAVE);
    assertThat(node.effects(Effect.OpenClientAccess.class)).hasSize(1);
    assertThat(node.on(new Event.Ticked()).effects())
        .as("until now no commit could be acknowledged, not even one from inside")
        .contains(new Effect.SetSyncStandbys(NOBODY));
  }

  @Test
  void s13AStandbyClonesTheUpgradedPrimary() {
    TestNode slave = TestNode.standby(Fixtures.pair(SLAVE), PAIR);
    slave.on(TestNode.witnessed(after()), Fixtures.heartbeat(MASTER, epoch(2)));
    slave.on(new Event.Ticked());
    assertThat(slave.phase(Phase.Rejoining.class).step())
        .isEqualTo(Phase.RejoinStep.STOPPING_TO_CLONE);
  }

  @Test
  void s15AForcedRollbackBeginsAtOnce() {
    TestNode node = goingBack();
    assertThat(node.effects())
        .contains(new Effect.BlockClientAccess(), new Effect.Kill())
        .contains(
            new Effect.Reply(
                7,
                new Answer.Accepted("pg-slave takes over with the data from before the upgrade")));
    ClusterState back = node.phase(Upgrading.class).clusterState();
    assertThat(back.systemId()).contains(Fixtures.SYSTEM);
    assertThat(back.inSync()).isEqualTo(ONLY_SLAVE);
    assertThat(back.primaryCopy()).as("it is used up").contains(MASTERS);
    node.recordedBy(MASTER, ARBITER);
    assertThat(node.phase()).as("its processes may still run").isInstanceOf(Upgrading.class);
    node.on(new Event.Stopped(Optional.empty()));
    assertThat(node.asked())
        .containsExactly(
            TestNode.asked(
                new Request.Resign(
                    new Resignation(epoch(2), MASTER, Optional.empty(), Optional.empty())),
                MASTER));
  }

  /** Clients have been admitted, and an operator has requested a rollback. */
  private static TestNode lookingForWrites() {
    TestNode node = upgraded().on(new Event.ClientAccessChanged(true)).recordedBy(MASTER, ARBITER);
    return node.on(new Event.CommandReceived(new OperatorCommand.UndoUpgrade(false), 7));
  }

  /** No client has written, and PostgreSQL is being shut down. */
  static TestNode lookingBack() {
    return lookingForWrites().on(new Event.CheckedForWrites(7, false));
  }

  @Test
  void s15ARollbackDiscardsClientWritesOnlyIfItIsForced() {
    TestNode node = lookingForWrites();
    assertThat(node.effects()).contains(new Effect.CheckForWrites(7));
    node.on(new Event.CheckedForWrites(7, true));
    assertThat(node.phase()).isInstanceOf(Primary.class);
    assertThat(node.effects(Effect.BlockClientAccess.class)).isEmpty();
    node.on(new Event.CommandReceived(new OperatorCommand.UndoUpgrade(true), 8));
    assertThat(node.phase()).isInstanceOf(Upgrading.class);
  }

  @Test
  void s15ARollbackChecksForWritesEvenIfNoClientWasAdmitted() {
    TestNode node =
        strictlyUpgraded().on(new Event.CommandReceived(new OperatorCommand.UndoUpgrade(false), 7));
    assertThat(node.phase()).as("a subscription may have written").isInstanceOf(Primary.class);
    assertThat(node.effects()).contains(new Effect.CheckForWrites(7));
  }

  @Test
  void s15ARollbackChecksForWritesAgainAfterPostgresHasStopped() {
    TestNode node = lookingBack();
    assertThat(node.effects())
        .contains(new Effect.BlockClientAccess(), new Effect.Stop())
        .doesNotContain(new Effect.Kill());
    node.on(new Event.Stopped(Optional.of(END)));
    assertThat(node.effects()).containsExactly(new Effect.CheckForWrites(0));
    node.on(new Event.CheckedForWrites(0, false));
    assertThat(node.phase(Upgrading.class).clusterState().systemId()).contains(Fixtures.SYSTEM);
  }

  @Test
  void s15TheCheckOfARepeatedRollbackCommandDoesNotReplaceTheFinalCheck() {
    TestNode node =
        lookingForWrites().on(new Event.CommandReceived(new OperatorCommand.UndoUpgrade(false), 8));
    node.on(new Event.CheckedForWrites(7, false)).on(new Event.CheckedForWrites(8, false));
    assertThat(node.phase(Upgrading.class).clusterState().systemId()).contains(NEW_SYSTEM);
    assertThat(node.effects())
        .containsExactly(
            new Effect.Reply(
                8,
                new Answer.Accepted("pg-slave takes over with the data from before the upgrade")));
    node.on(new Event.Stopped(Optional.of(END)));
    assertThat(node.effects()).containsExactly(new Effect.CheckForWrites(0));
  }

  @Test
  void s15TheLossCountsFromTheUpgradeNotFromTheLatestPromotion() {
    ClusterState now =
        after()
            .succeededBy(epoch(3), SLAVE, NOBODY)
            .withPromotion(new PromotionRecord(epoch(3), SLAVE, 4, lsn("0/B200000")), 200);
    TestNode primary = TestNode.primary(Fixtures.pair(SLAVE), now).holds(SLAVES_UPGRADED);
    primary.on(Fixtures.primarySees("0/B200000")).on(new Event.CheckedForWrites(7, true));
    assertThat(primary.effects(Effect.Reply.class))
        .singleElement()
        .asString()
        .contains("since the upgrade: 50 MB of WAL would be lost");
  }

  @Test
  void s15AWriteJustBeforeTheShutdownCancelsTheRollback() {
    TestNode node = lookingBack().on(new Event.Stopped(Optional.of(END)));
    node.on(new Event.CheckedForWrites(0, true));
    assertThat(node.phase(Phase.Demoting.class).clusterState().systemId()).contains(NEW_SYSTEM);
  }

  @Test
  void s15AfterARollbackTheStandbyStartsItsFormerCopy() {
    ClusterState back = after().rolledBack();
    TestNode slave = TestNode.standby(Fixtures.pair(SLAVE), after(), Fixtures.SLAVES_CLONE);
    slave.holds(SLAVES_UPGRADED);
    slave.on(TestNode.witnessed(back)).on(new Event.Stopped(Optional.empty()));
    assertThat(slave.effects()).contains(new Effect.UseFormer());
    slave.on(new Event.DirectoryMade(Fixtures.directory(SLAVES)));
    assertThat(slave.effects()).contains(new Effect.Start());
  }

  @Test
  void s15AStandbyWhoseFormerCopyIsUnusableRetriesAfterADelayUntilThereIsAPrimary() {
    ClusterState back = after().rolledBack();
    TestNode slave = TestNode.standby(Fixtures.pair(SLAVE), after(), Fixtures.SLAVES_CLONE);
    slave.holds(SLAVES_UPGRADED);
    slave.on(TestNode.witnessed(back)).on(new Event.Stopped(Optional.empty()));
    slave.on(new Event.Failed(Event.Operation.CLONE, "there is no former directory"));
    assertThat(slave.on(new Event.Ticked()).phase()).isInstanceOf(Phase.Standby.class);

    slave.later(Duration.ofSeconds(1));
    DecisionContext alone = new DecisionContext(slave.rules(), slave.state().facts(), slave.now());
    assertThat(RejoinPolicy.needsRollback(back, alone)).isTrue();
    slave.knows(Fixtures.heartbeat(MASTER, back.epoch()));
    DecisionContext led = new DecisionContext(slave.rules(), slave.state().facts(), slave.now());
    assertThat(RejoinPolicy.needsRollback(back, led)).isFalse();
  }

  /** After a failover the primary may be the member that has kept the former system. */
  @Test
  void s15APrimaryCanRollBackToItsOwnFormerCopy() {
    ClusterState now = after().succeededBy(epoch(3), SLAVE, NOBODY);
    TestNode primary = TestNode.primary(Fixtures.pair(SLAVE), now).holds(SLAVES_UPGRADED);
    primary.on(new Event.CommandReceived(new OperatorCommand.UndoUpgrade(true), 7));
    ClusterState back = primary.phase(Upgrading.class).clusterState();
    assertThat(back.inSync()).isEqualTo(ONLY_SLAVE);

    TestNode again = TestNode.standby(Fixtures.pair(SLAVE), back, SLAVES);
    again.later(Duration.ofSeconds(5)).on(new Event.Ticked());
    again.granted(MASTER, 4, back).granted(ARBITER, 4, back);
    again.granted(SLAVE, 4, back);
    again.granted(MASTER, 4, back).granted(ARBITER, 4, back);
    again.on(new Event.Detached(epoch(4), END, true), new Event.DetachmentRecorded(epoch(4)));
    ClusterState elected = again.phase(Promoting.class).clusterState();
    assertThat(elected.primary()).isEqualTo(SLAVE);
    assertThat(elected.inSync()).as("it does not wait for itself").isEqualTo(NOBODY);
  }

  @Test
  void formerCopiesAreDeletedWhenTheUpgradeIsFinished() {
    TestNode slave = TestNode.standby(Fixtures.pair(SLAVE), after(), Fixtures.SLAVES_CLONE);
    slave.on(TestNode.witnessed(after().withoutFormerSystem()));
    assertThat(slave.effects()).contains(new Effect.DropFormer());
  }

  @Test
  void clusterStatesBeforeAndAfterAnUpgradeAreNotForeignToEachOther() {
    assertThat(List.of(after(), after().withoutFormerSystem(), after().rolledBack()))
        .noneMatch(PAIR::isForeignTo)
        .noneMatch(later -> later.isForeignTo(PAIR));
  }
}
