package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.THIRD;
import static dev.regent.core.decision.Fixtures.THIRDS;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.standbySees;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Event.Operation;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.values.Health;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.InSyncSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * A standby whose disk is full attempts nothing that needs disk space, and resumes when there is
 * some. A primary hands over to a standby that has free space.
 */
class FullDiskTest {
  private static final ClusterState ALONE = clusterState(1, 5, MASTER, NOBODY);
  private static final InSyncSet ONLY_THIRD = Fixtures.set(1, THIRDS);
  private static final ClusterState TWO_IN_SYNC =
      clusterState(1, 5, MASTER, Fixtures.set(1, SLAVES, THIRDS));
  private static final Event MASTER_HEARTBEATS = Fixtures.heartbeat(MASTER, epoch(1));
  private static final Event NO_ROOM = new Event.DiskSpaceSeen(Optional.of("no room here"));
  private static final Event ROOM = new Event.DiskSpaceSeen(Optional.empty());
  private static final Event NO_STREAM = standbySees(at(2, "0/6000000"), false);
  private static final Event STANDBY_KEEPS_UP =
      Fixtures.primarySees("0/6000000", Fixtures.streaming(Fixtures.SLAVES, "0/6000000"));
  private static final Event STREAM = standbySees(at(2, "0/6000000"), true);

  private static TestNode standby() {
    return TestNode.standby(Fixtures.pair(SLAVE), ALONE).on(MASTER_HEARTBEATS);
  }

  @Test
  void aStandbyWithAFullDiskIsNotClonedAndFetchesNoWalUntilSpaceIsFree() {
    TestNode node =
        standby().on(NO_ROOM).passes(Duration.ofMillis(1100), NO_STREAM, MASTER_HEARTBEATS);
    assertThat(node.effects()).containsExactly(new Effect.BlockUpstream(Optional.of(MASTER)));
    node.passes(Duration.ofMinutes(2), NO_STREAM, MASTER_HEARTBEATS);
    assertThat(node.effects()).isEmpty();

    node.on(ROOM);
    assertThat(node.effects())
        .containsExactly(new Effect.BlockUpstream(Optional.empty()), new Effect.Follow(MASTER));
  }

  @Test
  void aStandbyThatStillStreamsIsNotDisconnected() {
    TestNode node = standby().on(NO_ROOM).passes(Duration.ofSeconds(20), STREAM, MASTER_HEARTBEATS);
    assertThat(node.effects(Effect.BlockUpstream.class)).isEmpty();
  }

  @Test
  void aServerThatExitedIsRestartedSlowlyUntilSpaceIsFree() {
    TestNode node = standby().on(NO_ROOM, new Event.Exited());
    for (int i = 0; i < 4; i++) {
      node.passes(Duration.ofMillis(10_100), MASTER_HEARTBEATS);
      assertThat(node.effects()).containsExactly(new Effect.Start());
      node.on(new Event.Failed(Operation.START, "No space left on device"));
    }
    node.passes(Duration.ofMillis(1100), MASTER_HEARTBEATS).on(ROOM);
    assertThat(node.effects()).as("it is the disk's fault").containsExactly(new Effect.Start());
  }

  @Test
  void aMemberWithoutDataClonesOnlyWhenSpaceIsFree() {
    TestNode node = standby().holds(Directory.ABSENT);
    node.in(Standby.begin(ServerState.ABSENT, node.now(), node.now()));
    node.on(NO_ROOM).passes(Duration.ofSeconds(20), MASTER_HEARTBEATS);
    assertThat(node.effects()).isEmpty();
    node.on(ROOM);
    assertThat(node.effects(Effect.Clone.class)).hasSize(1);
  }

  /** It could not record that it has detached, so no member could be promoted. */
  @Test
  void aStandbyWithAFullDiskLeavesTheInSyncSetIfAnotherHasSpace() {
    TestNode other = TestNode.standby(Fixtures.trio(THIRD, 1), TWO_IN_SYNC);
    TestNode.Asked leaves = TestNode.asked(new Request.Leave(), MASTER);
    for (ClusterState known : List.of(TWO_IN_SYNC, clusterState(1, 6, MASTER, ONLY_THIRD))) {
      TestNode node =
          TestNode.standby(Fixtures.trio(SLAVE, 1), known).on(MASTER_HEARTBEATS).on(NO_ROOM);
      assertThat(node.asked()).containsExactly(TestNode.asked(new Request.ReportStatus(), THIRD));
      assertThat(node.answered(THIRD, reported(other)).asked()).containsExactly(leaves);
    }
  }

  @Test
  void aStandbyWithAFullDiskStaysInSyncIfNoOtherCanReplaceIt() {
    TestNode other = TestNode.standby(Fixtures.trio(THIRD, 1), TWO_IN_SYNC).on(NO_ROOM);
    TestNode node =
        TestNode.standby(Fixtures.trio(SLAVE, 1), TWO_IN_SYNC).on(MASTER_HEARTBEATS).on(NO_ROOM);
    assertThat(node.answered(THIRD, reported(other)).asked()).isEmpty();

    ClusterState both = clusterState(1, 5, MASTER, Fixtures.set(2, SLAVES, THIRDS));
    node = TestNode.standby(Fixtures.trio(SLAVE, 2), both).on(MASTER_HEARTBEATS);
    assertThat(node.on(NO_ROOM).asked()).isEmpty();
  }

  @Test
  void theStatusReportsAFullDisk() {
    TestNode node = standby().on(NO_ROOM);
    assertThat(trouble(node)).isEqualTo("disk almost full: no room here");
    assertThat(trouble(node.on(ROOM))).isEmpty();
  }

  @Test
  void theStatusSaysWhyAPrimaryThatAdmitsClientsCannotServeThem() {
    TestNode node = PrimaryFixtures.redundant();
    assertThat(phase(node)).isEqualTo("accepts clients");
    assertThat(StatusBuilder.withoutLogins(status(node)).phase())
        .isEqualTo("lets clients in, but PostgreSQL rejects all logins");
    assertThat(phase(node.on(NO_ROOM)))
        .isEqualTo("lets clients in, but writes may fail: no room here");
    node.on(ROOM, new Event.Probed(new Health.Unresponsive("no answer for 3 s")));
    assertThat(phase(node))
        .isEqualTo("lets clients in, but PostgreSQL does not answer: no answer for 3 s");
  }

  private static String phase(TestNode node) {
    return status(node).phase();
  }

  private static String trouble(TestNode node) {
    return status(node).trouble();
  }

  private static MemberStatus status(TestNode node) {
    return StatusBuilder.of(node.rules(), node.state(), node.now());
  }

  /** Returns a primary whose disk has been full for this long, and has just been checked again. */
  private static TestNode fullPrimary(Rules rules, Duration since) {
    TestNode node = TestNode.primary(rules, PrimaryFixtures.REDUNDANT).on(NO_ROOM);
    return node.passes(since, STANDBY_KEEPS_UP, leased(node)).on(NO_ROOM);
  }

  private static Event leased(TestNode node) {
    return new Event.LeaseExtended(epoch(1), node.now().plus(Duration.ofMinutes(5)));
  }

  private static Answer reported(TestNode standby) {
    return new Answer.StatusReported(status(standby));
  }

  private static TestNode inSync() {
    return TestNode.standby(Fixtures.pair(SLAVE), PrimaryFixtures.REDUNDANT);
  }

  @Test
  void aPrimaryHandsOverToAStandbyWithSpaceEvenIfItsCheckpointFails() {
    assertThat(fullPrimary(Fixtures.pair(MASTER), Duration.ofSeconds(4)).asked())
        .as("a large sort fills it for a moment")
        .isEmpty();
    TestNode node = fullPrimary(Fixtures.pair(MASTER), Duration.ofSeconds(5));
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.ReportStatus(), SLAVE));
    node.answered(SLAVE, reported(inSync()));
    assertThat(node.effects())
        .containsExactly(new Effect.Checkpoint(Optional.of(SLAVE), Fixtures.HANDOVER));
    node.on(new Event.Checkpointed(Optional.of("the checkpoint failed")));
    assertThat(node.effects())
        .contains(new Effect.BlockClientAccess(), new Effect.Demote(Fixtures.SLAVES));
  }

  @Test
  void aPrimaryDoesNotHandOverIfItsStandbysDiskIsFullToo() {
    TestNode node = fullPrimary(Fixtures.pair(MASTER), Duration.ofSeconds(5));
    node.answered(SLAVE, reported(inSync().on(NO_ROOM)));
    assertThat(node.effects()).isEmpty();
    assertThat(node.on(NO_ROOM).asked())
        .as("there may be some by now")
        .containsExactly(TestNode.asked(new Request.ReportStatus(), SLAVE));
  }

  /** WAL that the standby lacks would be lost if PostgreSQL exited without a checkpoint. */
  @Test
  void s14WithAsynchronousCommitsAFailedCheckpointCancelsTheHandover() {
    TestNode node = fullPrimary(Fixtures.asynchronousPair(MASTER), Duration.ofSeconds(5));
    node.answered(SLAVE, reported(inSync()))
        .on(new Event.Checkpointed(Optional.of("the checkpoint failed")));
    assertThat(node.phase()).isInstanceOf(Phase.Primary.class);
  }

  /**
   * The standby was briefly down, and the revision that removes it cannot be written to the full
   * disk.
   */
  @Test
  void s6ARevisionThatNoOtherMemberReceivedDelaysASwitchoverOnlyBriefly() {
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), PrimaryFixtures.REDUNDANT).on(NO_ROOM);
    node.on(new Event.LeaveRequested(SLAVE));
    assertThat(node.phase(Phase.Primary.class).update()).isPresent();
    Event order =
        new Event.CommandReceived(
            new OperatorCommand.SwitchOver(Optional.empty(), Optional.empty()), 7);
    assertThat(node.on(order).effects(Effect.Reply.class))
        .extracting(Effect.Reply::answer)
        .containsExactly(new Answer.Declined("the cluster state is being changed", true));

    node.passes(Duration.ofSeconds(6), STANDBY_KEEPS_UP, leased(node));
    assertThat(node.on(order).effects(Effect.Reply.class))
        .extracting(Effect.Reply::answer)
        .hasOnlyElementsOfType(Answer.Accepted.class);
    assertThat(node.on(new Event.Checkpointed(Optional.empty())).effects())
        .contains(new Effect.Demote(Fixtures.SLAVES));
  }
}
