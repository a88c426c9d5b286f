package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.MASTERS;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.SYSTEM;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.Upgrading;
import dev.regent.core.report.StatusBuilder;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Upgrade;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the switch to a restored database, and its undo (S15). */
class RestorePolicyTest {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final String RESTORED_SYSTEM = "7300000000000000002";
  private static final String NEXT_SYSTEM = "7300000000000000003";
  private static final Copy RESTORED_COPY = new Copy(MASTER, "00000000000000ac");
  private static final PromotionRecord PROMOTION =
      new PromotionRecord(epoch(2), MASTER, 3, lsn("0/8000000"));
  private static final Directory RESTORED =
      new Directory(
          Optional.of(RESTORED_COPY),
          Optional.of(RESTORED_SYSTEM),
          Optional.empty(),
          Optional.empty());

  private static Event command(OperatorCommand command) {
    return new Event.CommandReceived(command, 7);
  }

  private static TestNode preparing(ClusterState state) {
    return TestNode.primary(Fixtures.pair(MASTER), state)
        .on(command(new OperatorCommand.Restore(RESTORED_SYSTEM)));
  }

  /** Returns a primary that serves clients with the restored database. */
  private static TestNode restored() {
    TestNode node = preparing(PAIR).on(new Event.Checkpointed(Optional.empty()));
    node.on(new Event.Stopped(Optional.of(at(2, "0/6000080"))));
    node.on(new Event.Upgraded(RESTORED)).granted(MASTER, 2, PAIR).granted(ARBITER, 2, PAIR);
    assertThat(node.effects(Effect.UseRestored.class)).as("nothing is recorded yet").isEmpty();
    assertThat(node.recordedBy(MASTER, ARBITER).effects()).contains(new Effect.UseRestored());
    node.on(new Event.DirectoryMade(RESTORED), new Event.Started(at(1, "0/8000000")));
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/0")));
    node.on(new Event.Promoted(PROMOTION)).recordedBy(MASTER, ARBITER);
    return node.on(new Event.ClientAccessChanged(true));
  }

  private static List<Answer> answers(TestNode node) {
    return node.effects(Effect.Reply.class).stream().map(Effect.Reply::answer).toList();
  }

  @Test
  void clientsAreNotBlockedIfThePrimaryLacksTheRestoredDatabase() {
    TestNode node = preparing(PAIR);
    assertThat(node.effects()).contains(new Effect.PrepareRestore(RESTORED_SYSTEM, SYSTEM));
    node.on(new Event.Checkpointed(Optional.of("it is missing")));
    assertThat(node.phase()).isInstanceOf(Primary.class);
    assertThat(node.effects(Effect.BlockClientAccess.class)).isEmpty();
  }

  @Test
  void aRestoreNeedsNoStandby() {
    TestNode node = preparing(clusterState(1, 4, MASTER, NOBODY));
    node.on(new Event.Checkpointed(Optional.empty()));
    node.on(new Event.Stopped(Optional.of(at(2, "0/6000080"))));
    assertThat(node.effects()).contains(new Effect.InspectRestored());
  }

  @Test
  void s15ThePrimaryAndItsStandbyAreRecordedAsHoldersOfTheOldData() {
    ClusterState now = restored().phase(Primary.class).committed();
    assertThat(now.systemId()).contains(RESTORED_SYSTEM);
    assertThat(now.hasUnfinishedRestore()).isTrue();
    InSyncSet holders = now.formerSystem().orElseThrow().inSync();
    assertThat(holders.copies()).containsExactlyInAnyOrder(MASTERS, SLAVES);
    assertThat(holders.votersNeeded()).as("either copy has every commit").isEqualTo(1);
  }

  @Test
  void aRepeatedRestoreKeepsTheDataFromBeforeTheFirstOne() {
    TestNode node = restored();
    ClusterState first = node.phase(Primary.class).committed();
    ClusterState second =
        first
            .upgradingTo(Upgrade.RESTORE)
            .withNextSystem(
                new DatabaseSystem(NEXT_SYSTEM, Optional.of(RESTORED_COPY), NOBODY, List.of()))
            .upgraded(PROMOTION);
    assertThat(second.formerSystem()).isEqualTo(first.formerSystem());
    assertThat(second.hasHad(RESTORED_SYSTEM)).isTrue();
  }

  @Test
  void anUndoShutsDownCleanlyAndLetsOnlyTheOldDataBeElected() {
    TestNode node = restored().on(command(new OperatorCommand.UndoRestore()));
    assertThat(node.effects()).contains(new Effect.BlockClientAccess(), new Effect.Stop());
    ClusterState back = node.phase(Upgrading.class).clusterState();
    assertThat(back.systemId()).contains(SYSTEM);
    assertThat(back.inSync().copies()).containsExactlyInAnyOrder(MASTERS, SLAVES);
    assertThat(back.primaryCopy().orElseThrow()).isNotIn(MASTERS, RESTORED_COPY);
  }

  @Test
  void aStandbyWithoutTheOldDataWaitsForTheElectionBeforeItClones() {
    ClusterState back = restored().phase(Primary.class).committed().rolledBack();
    ClusterState withoutStandby = back.withInSync(InSyncSet.of(List.of(MASTERS), 1));
    TestNode standby = TestNode.standby(Fixtures.pair(SLAVE), PAIR);
    standby.on(
        TestNode.witnessed(restored().phase(Primary.class).committed()),
        Fixtures.heartbeat(MASTER, epoch(2)));
    standby.on(
        new Event.Ticked(),
        TestNode.witnessed(withoutStandby),
        new Event.Stopped(Optional.empty()));
    assertThat(standby.phase()).isInstanceOf(Phase.Standby.class);
  }

  @Test
  void aStandbyNamesTheCommandThatUndoesTheRestoreWithoutItsPrimary() {
    ClusterState state = restored().phase(Primary.class).committed().withInSync(NOBODY);
    TestNode standby = TestNode.standby(Fixtures.pair(SLAVE), PAIR);
    standby.later(Duration.ofSeconds(5)).on(TestNode.witnessed(state));
    standby.on(new Event.GossipObserved(Set.of(MASTER)));
    assertThat(StatusBuilder.of(standby.rules(), standby.state(), standby.now()).findings())
        .extracting(Finding::remedy)
        .singleElement()
        .asString()
        .contains("regent restore --undo --off pg-master");

    standby.on(command(new OperatorCommand.ForcePromotion(SLAVE, Set.of(MASTER), 7)));
    assertThat(standby.phase(Phase.Promoting.class).clusterState().systemId()).contains(SYSTEM);
  }

  @Test
  void s16TheUpgradeCommandsDoNotTouchTheDataFromBeforeARestore() {
    for (OperatorCommand command :
        List.of(new OperatorCommand.FinishUpgrade(), new OperatorCommand.UndoUpgrade(true))) {
      TestNode node = restored().on(command(command));
      assertThat(answers(node)).singleElement().isInstanceOf(Answer.Declined.class);
      assertThat(node.phase(Primary.class).clusterState().hasUnfinishedRestore()).isTrue();
    }
  }

  @Test
  void aStandbyDeletesItsOldDataIfTheRestoreWasFinishedDuringItsClone() {
    ClusterState finished = restored().phase(Primary.class).committed().withoutFormerSystem();
    TestNode standby = TestNode.standby(Fixtures.pair(SLAVE), PAIR);
    standby.on(TestNode.witnessed(finished), Fixtures.heartbeat(MASTER, epoch(2)));
    standby.on(new Event.Ticked(), new Event.Stopped(Optional.empty()));
    standby.on(
        new Event.DirectoryMade(
            new Directory(
                Optional.of(Fixtures.SLAVES_CLONE),
                Optional.of(RESTORED_SYSTEM),
                Optional.empty(),
                Optional.empty())));
    assertThat(standby.effects()).contains(new Effect.DropFormer());
  }
}
