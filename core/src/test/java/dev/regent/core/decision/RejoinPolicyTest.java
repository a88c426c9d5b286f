package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.LEASE;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SYSTEM;
import static dev.regent.core.decision.Fixtures.TICK;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.directory;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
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
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.values.BegunPromotion;
import dev.regent.core.values.Retention;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.PromotionRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RejoinPolicyTest {
  /** Long after the first promotion: pg-slave was promoted in epoch 3, at 3:0/5000000. */
  private static final ClusterState OF_SLAVE = clusterState(3, 2, SLAVE, NOBODY);

  private static final ClusterState OF_MASTER = clusterState(1, 4, MASTER, ONLY_SLAVE);

  private static final Event SLAVE_HEARTBEATS = Fixtures.heartbeat(SLAVE, epoch(3));
  private static final Event MASTER_HEARTBEATS = Fixtures.heartbeat(MASTER, epoch(1));
  private static final Event STOPPED = new Event.Stopped(Optional.empty());
  private static final Effect UNBLOCK = new Effect.BlockUpstream(Optional.empty());

  /** This position is past the end of its timeline in the history, but otherwise valid. */
  private static final String AHEAD = "2:0/5000100";

  /** Returns the old primary in recovery at this position, with a promotion marker. */
  private static TestNode oldMaster(String position, String promotion) {
    String[] parts = position.split(":", 2);
    return TestNode.restarted(Fixtures.pair(MASTER), OF_SLAVE)
        .holds(
            new Directory(
                Optional.of(Fixtures.MASTERS),
                Optional.of(SYSTEM),
                begun(promotion),
                Optional.empty()))
        .knows(standbySees(at(Integer.parseInt(parts[0]), parts[1]), false));
  }

  /** Parses a promotion marker in the form epoch:timeline. */
  private static Optional<BegunPromotion> begun(String promotion) {
    String[] parts = promotion.split(":", 2);
    return promotion.equals("none")
        ? Optional.empty()
        : Optional.of(
            new BegunPromotion(epoch(Long.parseLong(parts[0])), Integer.parseInt(parts[1])));
  }

  private static Event failed(Operation operation) {
    return new Event.Failed(operation, "a reason");
  }

  private static String outcome(TestNode node) {
    if (node.phase() instanceof Rejoining rejoining) {
      Retention.Scope scope =
          KeptDataPolicy.retention(node.state().facts(), node.rules().me()).scope();
      if (scope != Retention.Scope.WAL) {
        return scope == Retention.Scope.DIVERGED ? "kept" : "set aside";
      }
      return rejoining.step().name();
    }
    return node.state().facts().data().rejoinAttempts().kept().isPresent() ? "isolated" : "follows";
  }

  private static String phase(TestNode node) {
    return StatusBuilder.of(node.rules(), node.state(), node.now()).phase();
  }

  @ParameterizedTest(name = "copy at {0}, promotion {1} => {2}")
  @CsvSource({
    "2:0/4000000, 1:2, follows",
    "2:0/5000000, 1:2, follows",
    "2:0/5000000, none, follows",
    "3:0/9000000, 1:2, follows",
    "2:0/5000001, 1:2, STOPPING_TO_REWIND",
    "1:0/2000001, none, kept",
    "4:0/5000000, 1:2, STOPPING_TO_CLONE",
    "2:0/4000000, 2:3, STOPPING_TO_CLONE",
    "2:0/5000001, 2:3, STOPPING_TO_CLONE",
    "3:0/6000000, 3:3, kept",
    "3:0/6000000, 1:3, STOPPING_TO_CLONE",
  })
  void s13ACopyFollowsOnlyIfItsPastIsInTheClustersHistory(
      String position, String promotion, String outcome) {
    TestNode node = oldMaster(position, promotion).on(SLAVE_HEARTBEATS);
    if (outcome.equals("follows")) {
      assertThat(node.effects()).containsExactly(UNBLOCK, new Effect.Follow(SLAVE));
    } else if (outcome.equals("kept")) {
      assertThat(node.phase(Rejoining.class).step()).isEqualTo(RejoinStep.STOPPING_TO_CLONE);
      assertThat(outcome(node)).isEqualTo(outcome);
    } else {
      assertThat(node.effects()).containsExactly(new Effect.AdmitReaders(false), new Effect.Kill());
      assertThat(node.phase()).isEqualTo(new Rejoining(RejoinStep.valueOf(outcome), node.now()));
    }
  }

  /** The history no longer includes the first promotion, which began timeline 2. */
  @ParameterizedTest(name = "copy at {0}, promotion {1} => {2}")
  @CsvSource({
    "3:0/9000000, 1:2, follows",
    "3:0/9000000, none, follows",
    "2:0/4000000, 1:2, kept",
    "2:0/4000000, none, kept",
    "3:0/6000000, 3:4, kept",
  })
  void s13ACopyOlderThanTheRecordedHistoryIsKept(
      String position, String promotion, String outcome) {
    ClusterState forgetful =
        OF_SLAVE
            .succeededBy(epoch(3), SLAVE, NOBODY)
            .withPromotion(OF_SLAVE.history().getLast(), 1)
            .withInSync(NOBODY);
    TestNode node =
        oldMaster(position, promotion).knows(TestNode.witnessed(forgetful)).on(SLAVE_HEARTBEATS);
    assertThat(outcome(node)).isEqualTo(outcome);
  }

  @Test
  void s13TwoPromotionsToTheSameTimelineAreDistinguished() {
    ClusterState history =
        new ClusterState(
            epoch(3),
            2,
            SLAVE,
            Optional.of(Fixtures.SLAVES),
            NOBODY,
            Optional.of(SYSTEM),
            List.of(Fixtures.founding(), new PromotionRecord(epoch(3), SLAVE, 3, lsn("0/5000000"))),
            false,
            Fixtures.EVERYBODY,
            Optional.empty(),
            Optional.empty());
    TestNode node =
        oldMaster("3:0/5000000", "2:3").knows(TestNode.witnessed(history)).on(SLAVE_HEARTBEATS);
    assertThat(node.phase(Rejoining.class).step()).isEqualTo(RejoinStep.STOPPING_TO_CLONE);
  }

  /** The standby followed this promotion, so it has no marker of its own. */
  @ParameterizedTest(name = "its timeline {0} began at {1} => {2}")
  @CsvSource({
    "3, 0/5000000, follows",
    "3, 0/4000000, kept",
    "2, 0/2000001, kept",
    "7, 0/4000000, follows",
  })
  void s13ACopyWhoseTimelineBeganAtAnotherLsnIsKept(int timeline, String began, String outcome) {
    Directory found =
        new Directory(
            Optional.of(Fixtures.MASTERS),
            Optional.of(SYSTEM),
            Optional.empty(),
            Optional.empty(),
            Map.of(timeline, lsn(began)));
    TestNode node = oldMaster("3:0/6000000", "none").holds(found).on(SLAVE_HEARTBEATS);
    assertThat(outcome(node)).isEqualTo(outcome);
  }

  @Test
  void s13ACopyThatTheRecordNamesIsNeverReplaced() {
    TestNode node =
        TestNode.standby(Fixtures.pair(SLAVE), OF_MASTER)
            .knows(standbySees(at(9, "0/9000000"), false));
    node.passes(Duration.ofSeconds(60), MASTER_HEARTBEATS);
    assertThat(node.effects(Effect.Kill.class)).isEmpty();
    assertThat(node.effects(Effect.ToRejoin.class)).isEmpty();
  }

  @Test
  void s13ADirectoryIsReplacedOnlyWhileTheNewPrimaryIsHeard() {
    TestNode node = oldMaster(AHEAD, "1:2").knows(SLAVE_HEARTBEATS).later(LEASE);
    node.passes(Duration.ofSeconds(5));
    assertThat(node.effects(Effect.Kill.class)).isEmpty();
  }

  @Test
  void s13ADirectoryIsReplacedOnlyAfterTheNewPrimaryWasPromoted() {
    ClusterState elected = OF_MASTER.succeededBy(epoch(3), SLAVE, NOBODY);
    TestNode node = oldMaster(AHEAD, "1:2").knows(TestNode.witnessed(elected));
    node.passes(Duration.ofSeconds(5), Fixtures.heartbeat(SLAVE, epoch(3)));
    assertThat(node.effects(Effect.ToRejoin.class)).isEmpty();
    assertThat(node.effects(Effect.ToReplication.class)).isEmpty();
  }

  @ParameterizedTest(name = "{0} => nothing is replaced")
  @CsvSource({AHEAD, "4:0/5000000"})
  void s13NoDataIsReplacedIfThePrimaryFallsSilentWhilePostgresStops(String position) {
    TestNode node =
        oldMaster(position, "1:2").on(SLAVE_HEARTBEATS).later(LEASE.plus(TICK)).on(STOPPED);
    assertThat(node.effects()).isEmpty();
    assertThat(node.phase(Standby.class).server()).isEqualTo(ServerState.FAILED);
  }

  @Test
  void s13TheServerIsKilledBeforeTheRewindAndStartedAfterIt() {
    TestNode node = oldMaster(AHEAD, "1:2").on(SLAVE_HEARTBEATS).on(STOPPED);
    assertThat(node.effects()).hasSize(2).startsWith(UNBLOCK);
    assertThat(node.effects(Effect.Rewind.class))
        .extracting(Effect.Rewind::primary)
        .containsExactly(SLAVE);
    assertThat(node.state().facts().copy()).as("S4: whatever becomes of it").isEmpty();
    node.on(new Event.DirectoryMade(directory(Fixtures.MASTERS)));
    assertThat(node.effects()).containsExactly(new Effect.Start());
    assertThat(node.phase(Standby.class).server()).isEqualTo(ServerState.STARTING);
  }

  @Test
  void aRewindThatFailsIsFollowedByAClone() {
    TestNode node =
        oldMaster(AHEAD, "1:2").on(SLAVE_HEARTBEATS).on(STOPPED).on(failed(Operation.REWIND));
    assertThat(node.effects()).hasSize(2).startsWith(UNBLOCK);
    assertThat(node.effects(Effect.Clone.class))
        .extracting(Effect.Clone::source)
        .containsExactly(SLAVE);
    node.on(new Event.DirectoryMade(directory(Fixtures.MASTERS)));
    assertThat(node.effects()).containsExactly(new Effect.Start());
  }

  @Test
  void aCancelledRewindIsNotContinuedUntilTheClusterIsResumed() {
    TestNode node = oldMaster(AHEAD, "1:2").on(SLAVE_HEARTBEATS).on(STOPPED);
    node.knows(TestNode.witnessed(OF_SLAVE.withPaused(true)));
    node.on(new Event.CommandReceived(new OperatorCommand.CancelClone(MASTER), 7));
    assertThat(node.effects(Effect.Kill.class)).hasSize(1);
    assertThat(node.on(STOPPED).phase(Rejoining.class).step()).isEqualTo(RejoinStep.REWINDING);

    node.on(failed(Operation.REWIND)).passes(Duration.ofSeconds(5), SLAVE_HEARTBEATS);
    assertThat(node.phase(Standby.class).server()).isEqualTo(ServerState.ABSENT);

    node.on(TestNode.witnessed(OF_SLAVE.withPaused(true).withPaused(false)), SLAVE_HEARTBEATS);
    assertThat(node.phase(Rejoining.class).step()).isEqualTo(RejoinStep.CLONING);
  }

  /** For example, the primary has just died. The copy is still intact. */
  @Test
  void aRewindThatFailsBeforeItTouchesTheCopyIsTriedAgain() {
    TestNode node = oldMaster(AHEAD, "1:2").on(SLAVE_HEARTBEATS);
    for (int attempt = 1; attempt <= 3; attempt++) {
      node.on(STOPPED);
      assertThat(node.effects()).hasSize(2).startsWith(UNBLOCK);
      assertThat(node.effects(Effect.Rewind.class))
          .extracting(Effect.Rewind::primary)
          .containsExactly(SLAVE);
      node.knows(new Event.DirectoryFound(directory(Fixtures.MASTERS)));
      node.on(failed(Operation.REWIND));
      if (attempt < 3) {
        assertThat(node.effects()).isEmpty();
        node.passes(Duration.ofSeconds(5), SLAVE_HEARTBEATS);
        node.on(new Event.Started(at(2, "0/5000100"))).on(SLAVE_HEARTBEATS);
        assertThat(node.phase(Rejoining.class).step()).isEqualTo(RejoinStep.STOPPING_TO_REWIND);
      }
    }
    assertThat(node.effects()).hasSize(2).startsWith(UNBLOCK);
    assertThat(node.effects(Effect.Clone.class))
        .extracting(Effect.Clone::source)
        .containsExactly(SLAVE);
  }

  /** The primary was restarted, and sends its new WAL before the cluster state names it. */
  @ParameterizedTest(name = "copy at {0} => {1}")
  @CsvSource({"4:0/9000000, follows", "5:0/9000000, replaced", "6:0/9000000, replaced"})
  void s13ACopyMayFollowOnTheTimelineOfAPromotionThatIsNotRecordedYet(
      String position, String outcome) {
    ClusterState again = OF_SLAVE.succeededBy(epoch(4), SLAVE, NOBODY);
    TestNode node = oldMaster(position, "1:2").knows(TestNode.witnessed(again));
    node.passes(Duration.ofSeconds(5), Fixtures.heartbeat(SLAVE, epoch(4)));
    assertThat(node.effects(Effect.Kill.class)).hasSize(outcome.equals("follows") ? 0 : 1);
  }

  @Test
  void aCopyThatWasRewoundAndStillDoesNotFitIsCloned() {
    TestNode node = oldMaster(AHEAD, "1:2").on(SLAVE_HEARTBEATS).on(STOPPED);
    node.on(new Event.DirectoryMade(directory(Fixtures.MASTERS)));
    node.on(new Event.Started(at(2, "0/5000200"))).on(SLAVE_HEARTBEATS);
    assertThat(node.phase(Rejoining.class).step()).isEqualTo(RejoinStep.STOPPING_TO_CLONE);
  }

  @Test
  void aCopyThatStreamsAgainMayBeRewoundAgain() {
    TestNode node = oldMaster(AHEAD, "1:2").on(SLAVE_HEARTBEATS).on(STOPPED);
    node.on(new Event.DirectoryMade(directory(Fixtures.MASTERS)));
    node.on(new Event.Started(at(3, "0/6000000")))
        .on(SLAVE_HEARTBEATS)
        .on(new Event.Followed(SLAVE));
    assertThat(phase(node)).isEqualTo("following pg-slave, but receives no WAL");
    node.on(standbySees(at(3, "0/6000000"), true));
    assertThat(phase(node)).isEqualTo("following pg-slave");
    ClusterState next =
        OF_SLAVE
            .succeededBy(epoch(4), Fixtures.THIRD, NOBODY)
            .withPromotion(new PromotionRecord(epoch(4), Fixtures.THIRD, 5, lsn("0/5900000")), 200);
    node.knows(standbySees(at(3, "0/6000000"), false));
    node.on(TestNode.witnessed(next)).on(Fixtures.heartbeat(Fixtures.THIRD, epoch(4)));
    assertThat(node.phase(Rejoining.class).step()).isEqualTo(RejoinStep.STOPPING_TO_REWIND);
  }

  @Test
  void s13TheServerIsKilledBeforeTheCloneAndStartedAfterIt() {
    TestNode node = oldMaster("4:0/5000000", "1:2").on(SLAVE_HEARTBEATS).on(STOPPED);
    assertThat(node.effects()).hasSize(2).startsWith(UNBLOCK);
    assertThat(node.effects(Effect.Clone.class))
        .extracting(Effect.Clone::source)
        .containsExactly(SLAVE);
    node.on(new Event.DirectoryMade(directory(Fixtures.MASTERS)));
    assertThat(node.effects()).containsExactly(new Effect.Start());
    assertThat(node.phase(Standby.class).server()).isEqualTo(ServerState.STARTING);
  }

  @Test
  void s13ACloneThatFailsLeavesTheOldCopyAndIsTriedAgain() {
    TestNode node = oldMaster("4:0/5000000", "1:2").on(SLAVE_HEARTBEATS).on(STOPPED);
    node.on(failed(Operation.CLONE));
    assertThat(node.effects()).isEmpty();
    node.passes(Duration.ofSeconds(3), SLAVE_HEARTBEATS);
    assertThat(node.effects()).containsExactly(new Effect.Start());
    node.on(new Event.Started(at(4, "0/5000000"))).on(SLAVE_HEARTBEATS);
    assertThat(node.phase(Rejoining.class).step()).isEqualTo(RejoinStep.STOPPING_TO_CLONE);
  }

  @Test
  void aStopEndsARewindThatIsUnderWay() {
    TestNode node =
        oldMaster(AHEAD, "1:2").on(SLAVE_HEARTBEATS).on(STOPPED).on(new Event.StopRequested());
    assertThat(node.effects(Effect.ToLifecycle.class)).containsExactly(new Effect.Stop());
  }
}
