package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.TICK;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.directory;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.standbySees;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Event.Operation;
import dev.regent.core.decision.state.Phase.RejoinStep;
import dev.regent.core.decision.state.Phase.Rejoining;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.RejoinAttempts;
import dev.regent.core.report.MemberFindings;
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.values.ProcessFailure;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.values.ClusterState;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the retries for copies that do not start, and for members without data. */
class RejoinAttemptsTest {
  private static final ClusterState OF_MASTER = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final Event MASTER_HEARTBEATS = Fixtures.heartbeat(MASTER, epoch(1));
  private static final Effect UNBLOCK = new Effect.BlockUpstream(Optional.empty());

  private static Event failed(Operation operation) {
    return new Event.Failed(operation, "a reason");
  }

  private static Event said(boolean ofData) {
    return new Event.ProcessFailed(new ProcessFailure("a reason", ofData, false));
  }

  private static MemberStatus status(TestNode node) {
    return StatusBuilder.of(node.rules(), node.state(), node.now());
  }

  private static TestNode withoutData() {
    TestNode node =
        TestNode.restarted(Fixtures.pair(SLAVE), clusterState(1, 4, MASTER, NOBODY))
            .holds(Directory.ABSENT);
    node.knows(standbySees(at(0, "0/0"), false));
    return node.in(Standby.begin(ServerState.ABSENT, node.now(), node.now()));
  }

  @Test
  void aMemberWithoutDataClonesThePrimaryAfterAHeartbeat() {
    TestNode node = withoutData().on(MASTER_HEARTBEATS);
    assertThat(node.effects()).hasSize(2).startsWith(UNBLOCK);
    assertThat(node.effects(Effect.Clone.class))
        .extracting(Effect.Clone::source)
        .containsExactly(MASTER);
  }

  @Test
  void failedClonesAreRetriedWithBackoffAndShownInTheStatus() {
    TestNode node = withoutData().on(MASTER_HEARTBEATS);
    for (long seconds : new long[] {1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300}) {
      node.on(failed(Operation.CLONE));
      node.passes(Duration.ofSeconds(seconds).minus(TICK), MASTER_HEARTBEATS);
      assertThat(node.effects(Effect.Clone.class)).as("before %d s", seconds).isEmpty();
      assertThat(status(node).trouble()).isEqualTo("cannot be cloned: a reason");
      node.passes(TICK, MASTER_HEARTBEATS);
      assertThat(node.effects(Effect.Clone.class)).as("after %d s", seconds).hasSize(1);
    }
    assertThat(status(node).phase()).isEqualTo("cloning (attempt 12)");
  }

  @Test
  void aStandbyThatCannotStreamBecauseOfItsDataIsClonedAfterATimeout() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), clusterState(1, 4, MASTER, NOBODY));
    Event noStream = standbySees(at(2, "0/1900000"), false);
    node.passes(Duration.ofSeconds(10), noStream, MASTER_HEARTBEATS, said(true));
    assertThat(node.effects()).isEmpty();
    node.passes(TICK, noStream, MASTER_HEARTBEATS);
    assertThat(node.phase(Rejoining.class).step()).isEqualTo(RejoinStep.STOPPING_TO_CLONE);
  }

  @Test
  void aCloneThatLosesItsWalBeforeItStreamsIsReportedWithARemedy() {
    TestNode node = withoutData().on(MASTER_HEARTBEATS);
    node.on(new Event.DirectoryMade(Fixtures.directory(Fixtures.SLAVES)));
    node.on(new Event.Started(at(2, "0/1900000")), MASTER_HEARTBEATS, new Event.Followed(MASTER));
    Event removed =
        new Event.ProcessFailed(ProcessFailure.of("segment 1 " + ProcessFailure.WAL_REMOVED));
    node.passes(
        Duration.ofSeconds(11), standbySees(at(2, "0/1900000"), false), MASTER_HEARTBEATS, removed);
    assertThat(node.phase(Rejoining.class).step()).isEqualTo(RejoinStep.STOPPING_TO_CLONE);
    assertThat(status(node).trouble())
        .startsWith("cannot be cloned: the last clone was complete, but never streamed");
    assertThat(MemberFindings.cloneFailed(status(node).trouble()).remedy())
        .contains("regent config set max_slot_wal_keep_size");
  }

  @Test
  void aStandbyWhoseWalMayBeInTheArchiveIsRestartedOnceBeforeItIsCloned() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), clusterState(1, 4, MASTER, NOBODY));
    Event noStream = standbySees(at(2, "0/1900000"), false);
    Event removed = new Event.ProcessFailed(new ProcessFailure("a reason", true, true));
    node.passes(Duration.ofSeconds(10), noStream, MASTER_HEARTBEATS, removed);
    node.passes(TICK, noStream, MASTER_HEARTBEATS);
    assertThat(node.phase(Standby.class).server()).isEqualTo(ServerState.STOPPING);
    assertThat(node.effects(Effect.Kill.class)).hasSize(1);

    node.on(new Event.Stopped(Optional.empty()));
    node.passes(Duration.ofSeconds(2), MASTER_HEARTBEATS);
    assertThat(node.effects(Effect.Start.class)).hasSize(1);
    node.on(new Event.Started(at(2, "0/1900000")), new Event.Followed(MASTER));
    node.passes(Duration.ofSeconds(11), noStream, MASTER_HEARTBEATS, removed);
    assertThat(node.phase(Rejoining.class).step()).isEqualTo(RejoinStep.STOPPING_TO_CLONE);
  }

  /** A wrong password or a lack of WAL senders says nothing about the copy. */
  @Test
  void aStandbyThatCannotStreamForAnotherReasonKeepsItsData() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), clusterState(1, 4, MASTER, NOBODY));
    Event noStream = standbySees(at(2, "0/1900000"), false);
    node.passes(Duration.ofSeconds(60), noStream, MASTER_HEARTBEATS, said(false));
    assertThat(node.effects(Effect.Kill.class)).isEmpty();
    assertThat(node.effects(Effect.Follow.class)).isNotEmpty().hasSizeLessThan(7);
    assertThat(StatusBuilder.of(node.rules(), node.state(), node.now()).trouble())
        .isEqualTo("receives no WAL from the primary: a reason");
  }

  @ParameterizedTest(name = "{0} starts, the copy is why: {1}, the record names it: {2} => {3}")
  @CsvSource({
    "2, true, false, false",
    "3, true, false, true",
    "3, true, true, false",
    "30, false, false, false"
  })
  void aCopyThatDoesNotStartIsClonedOnlyIfItsDataIsTheCause(
      int times, boolean why, boolean named, boolean cloned) {
    ClusterState clusterState = named ? OF_MASTER : clusterState(1, 4, MASTER, NOBODY);
    TestNode node = TestNode.standby(Fixtures.trio(SLAVE, 1), clusterState, Fixtures.copyOf(SLAVE));
    node.on(new Event.Exited());
    for (int i = 0; i < times; i++) {
      node.passes(Duration.ofMillis(10100), MASTER_HEARTBEATS)
          .on(said(why), failed(Operation.START));
    }
    node.on(MASTER_HEARTBEATS);
    assertThat(node.phase() instanceof Rejoining).isEqualTo(cloned);
  }

  @Test
  void aFailedStartIsRetriedWithBackoffAndTheStatusSaysWhy() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), OF_MASTER);
    node.on(new Event.Exited());
    for (long seconds : new long[] {1, 1, 1, 1, 2, 4, 8, 10, 10}) {
      node.passes(Duration.ofSeconds(seconds), MASTER_HEARTBEATS);
      assertThat(node.effects(Effect.Start.class)).as("before %d s", seconds).isEmpty();
      node.passes(TICK, MASTER_HEARTBEATS);
      assertThat(node.effects(Effect.Start.class)).as("after %d s", seconds).hasSize(1);
      node.on(said(false), failed(Operation.START));
    }
    assertThat(StatusBuilder.of(node.rules(), node.state(), node.now()).trouble())
        .isEqualTo("PostgreSQL does not start: a reason");
  }

  @Test
  void anErrorFromBeforeTheStopIsNotBlamedForAFailedStart() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), OF_MASTER);
    node.on(said(true), new Event.Exited()).passes(Duration.ofSeconds(2), MASTER_HEARTBEATS);
    node.on(new Event.Failed(Operation.START, "the port is in use"));
    assertThat(status(node).trouble()).isEqualTo("PostgreSQL does not start: the port is in use");
  }

  @Test
  void aDamagedCopyIsClonedAgainAfterAFailedClone() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), clusterState(1, 4, MASTER, NOBODY));
    node.on(new Event.Exited());
    for (int i = 0; i < 3; i++) {
      node.passes(Duration.ofSeconds(2), MASTER_HEARTBEATS).on(said(true), failed(Operation.START));
    }
    node.on(new Event.Stopped(Optional.empty()), failed(Operation.CLONE));
    node.passes(Duration.ofSeconds(2), MASTER_HEARTBEATS);
    assertThat(node.phase(Rejoining.class).step()).isEqualTo(RejoinStep.STOPPING_TO_CLONE);
  }

  @Test
  void aFreshCloneThatDoesNotStartIsNotClonedAgain() {
    TestNode node = withoutData().on(MASTER_HEARTBEATS);
    node.on(new Event.DirectoryMade(directory(Fixtures.SLAVES)));
    for (int i = 0; i < 10; i++) {
      node.on(said(true), failed(Operation.START));
      node.passes(Duration.ofMillis(10100), MASTER_HEARTBEATS);
      assertThat(node.effects(Effect.Start.class)).hasSize(1);
    }
  }

  @Test
  void theLastLineOfARepeatedFailedStartDoesNotHideItsCause() {
    RejoinAttempts failed =
        RejoinAttempts.NONE.failedToStart("Address already in use; FATAL: no sockets");
    ProcessFailure other = ProcessFailure.of("out of memory");

    assertThat(failed.withError(ProcessFailure.of("no sockets"))).isEqualTo(failed);
    assertThat(failed.withError(other).lastError()).contains(other);
  }
}
