package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static dev.regent.core.decision.PrimaryFixtures.REDUNDANT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.ServerFault;
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.values.Health;
import dev.regent.core.values.Health.Extent;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A fault of one machine leads to a restart, a switchover or a clone; a shared fault does not. */
class ServerFaultPolicyTest {
  private static final ClusterState ALONE = clusterState(1, 9, MASTER, NOBODY);
  private static final Duration TIMEOUT = Fixtures.pair(MASTER).timing().unresponsive();
  private static final Duration HALF = TIMEOUT.dividedBy(2).plusMillis(300);
  private static final Event NO_LOGINS = fault(Extent.SERVER);
  private static final Event HEARTBEAT = Fixtures.heartbeat(MASTER, epoch(1));
  private static final Event STREAM = Fixtures.standbySees(at(2, "0/6000000"), true);
  private static final Event KEEPS_UP =
      Fixtures.primarySees("0/6000000", Fixtures.streaming(SLAVES, "0/6000000"));

  private static Event fault(Extent extent) {
    return new Event.Probed(new Health.Faulty("could not open a file", extent, true));
  }

  private static MemberStatus status(TestNode node) {
    return StatusBuilder.of(node.rules(), node.state(), node.now());
  }

  private static Answer reported(TestNode node) {
    return new Answer.StatusReported(status(node));
  }

  private static TestNode primary(ClusterState state) {
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), state);
    return node.on(new Event.LeaseExtended(epoch(1), node.now().plus(Duration.ofHours(1))));
  }

  private static TestNode standby() {
    return TestNode.standby(Fixtures.pair(SLAVE), REDUNDANT);
  }

  @Test
  void aPrimaryThatRejectsLoginsIsNotReadyAndHandsOverWithoutACheckpoint() {
    TestNode node = primary(REDUNDANT).on(NO_LOGINS);
    assertThat(status(node).ready()).isFalse();
    assertThat(status(node).phase()).endsWith("new sessions fail: could not open a file");

    node.passes(HALF, KEEPS_UP, NO_LOGINS).answered(SLAVE, reported(standby()));
    assertThat(node.effects(Effect.Checkpoint.class)).hasSize(1);
    node.on(new Event.Checkpointed(Optional.of("no login")));
    assertThat(node.effects()).contains(new Effect.Demote(SLAVES));
  }

  @Test
  void aBriefFaultHasNoConsequence() {
    TestNode node = primary(REDUNDANT).passes(HALF.minusSeconds(1), KEEPS_UP, NO_LOGINS);
    node.on(new Event.Probed(new Health.Busy("too many clients")));
    assertThat(node.passes(HALF.minusSeconds(1), KEEPS_UP, NO_LOGINS).asked()).isEmpty();
    assertThat(status(node.on(new Event.Probed(new Health.Well()))).findings()).isEmpty();
  }

  @Test
  void aFaultThatTheStandbySharesCausesNoFailover() {
    TestNode node = primary(REDUNDANT).passes(HALF, KEEPS_UP, NO_LOGINS);
    node.answered(SLAVE, reported(standby().on(NO_LOGINS)));
    node.passes(TIMEOUT.multipliedBy(3), KEEPS_UP, NO_LOGINS);
    assertThat(node.phase()).isInstanceOf(Phase.Primary.class);
  }

  @Test
  void aStandbyThatCannotLogInStaysInSyncAndIsElected() {
    TestNode node = primary(REDUNDANT).on(NO_LOGINS);
    node.passes(HALF, Fixtures.primarySees("0/6000000"), NO_LOGINS);
    node.answered(SLAVE, reported(standby().on(Fixtures.standbySees(at(2, "0/6000000"), false))));
    assertThat(node.phase(Phase.Primary.class).update()).isEmpty();
    assertThat(node.passes(HALF, NO_LOGINS).effects()).contains(new Effect.Kill());
    assertThat(node.phase(Phase.Demoting.class).alone()).isFalse();
  }

  @Test
  void aLonePrimaryIsRestartedOnceAndNotForADamagedTable() {
    assertThat(primary(ALONE).passes(HALF.multipliedBy(2), NO_LOGINS).effects())
        .contains(new Effect.Kill());

    TestNode restarted =
        primary(ALONE).on(fault(Extent.DATABASE)).knows(new Event.Stopped(Optional.empty()));
    restarted.passes(TIMEOUT.multipliedBy(3), fault(Extent.DATABASE));
    assertThat(status(restarted).ready()).as("its other databases work").isTrue();

    TestNode table = primary(ALONE).passes(TIMEOUT.multipliedBy(3), fault(Extent.FILE));
    assertThat(status(table).ready()).isTrue();
    assertThat(status(table).findings())
        .extracting(Finding::code)
        .containsExactly(ProblemCode.POSTGRES_DAMAGED);
  }

  @Test
  void aPausedPrimaryOnlyReportsItsFault() {
    TestNode node = primary(ALONE.withPaused(true)).passes(TIMEOUT.multipliedBy(3), NO_LOGINS);
    assertThat(node.phase()).isInstanceOf(Phase.Primary.class);
  }

  private static TestNode stillFaultyAfterRestart() {
    TestNode node = standby().on(NO_LOGINS);
    assertThat(status(node).ready()).isFalse();
    node.passes(HALF.plusSeconds(1), HEARTBEAT, STREAM, NO_LOGINS);
    assertThat(node.effects()).contains(new Effect.Stop());
    node.on(new Event.Stopped(Optional.empty())).passes(Duration.ofMillis(1200), HEARTBEAT);
    node.on(new Event.Started(at(2, "0/6000000")), new Event.Followed(MASTER));
    return node.passes(HALF, HEARTBEAT, STREAM, NO_LOGINS);
  }

  @Test
  void s4AStandbyIsRestartedAndThenClonedOnceItHasLeftTheInSyncSet() {
    TestNode node = stillFaultyAfterRestart().answered(MASTER, reported(primary(REDUNDANT)));
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.Leave(), MASTER));

    node.on(TestNode.witnessed(ALONE), NO_LOGINS).answered(MASTER, reported(primary(ALONE)));
    assertThat(node.phase()).isInstanceOf(Phase.Rejoining.class);
    assertThat(node.state().facts().health().fault().tried()).isEqualTo(ServerFault.Repair.CLONE);
  }

  @Test
  void aStandbyIsNotClonedFromAPrimaryWithAFault() {
    TestNode node = stillFaultyAfterRestart().on(TestNode.witnessed(ALONE), NO_LOGINS);
    node.answered(MASTER, reported(primary(ALONE).on(NO_LOGINS)));
    assertThat(node.phase()).isInstanceOf(Phase.Standby.class);
  }

  @Test
  void s16ADelayedStandbyIsNotClonedWhileItHasDelayedWal() {
    Event delayed =
        new Event.ReplicationSeen(
            new ReplicationView(
                    true, 2, lsn("0/6000000"), List.of(), true, Lsn.ZERO, lsn("0/3000000"))
                .withRemote(new ReplicationView.Remote(Duration.ofHours(1), "", true)));
    TestNode node = stillFaultyAfterRestart().on(delayed, TestNode.witnessed(ALONE), NO_LOGINS);
    node.answered(MASTER, reported(primary(ALONE)));
    assertThat(node.phase()).isInstanceOf(Phase.Standby.class);
  }

  private static TestNode startedWithDamage(String systemId) {
    Event.Directory damaged =
        Event.Directory.ABSENT
            .withSystemId(Optional.of(systemId))
            .withDamage(Optional.of("PG_VERSION is missing"));
    return TestNode.started(Fixtures.pair(SLAVE))
        .on(new Event.DirectoryFound(damaged), TestNode.witnessed(ALONE));
  }

  @Test
  void aNodeWithAnUnreadableDirectoryKeepsRunningAndClones() {
    TestNode node = startedWithDamage(ALONE.systemId().orElseThrow());
    assertThat(status(node).findings())
        .extracting(Finding::problem)
        .containsExactly("PG_VERSION is missing");
    assertThat(node.on(HEARTBEAT).effects(Effect.Clone.class)).hasSize(1);
  }

  @Test
  void s18ADamagedDirectoryIsNotReportedAsHavingNoWal() {
    TestNode node = startedWithDamage(ALONE.systemId().orElseThrow());
    Answer.Known known =
        new Answer.Known(true, true, Epoch.NONE, Optional.empty(), Optional.empty(), 0, 0);
    assertThat(SnapshotPolicy.describe(known, node.state()).walEnd()).isEmpty();
  }

  @Test
  void s13ADamagedDirectoryOfAnotherClusterIsNotTouched() {
    TestNode node = startedWithDamage("1").on(HEARTBEAT);
    assertThat(node.effects(Effect.Clone.class)).isEmpty();
    assertThat(status(node).trouble()).contains("does not belong to a cluster");
  }
}
