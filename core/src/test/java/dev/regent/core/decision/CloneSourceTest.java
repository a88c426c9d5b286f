package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.SYSTEM;
import static dev.regent.core.decision.Fixtures.THIRD;
import static dev.regent.core.decision.Fixtures.THIRDS;
import static dev.regent.core.decision.Fixtures.amongThree;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.directory;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.set;
import static dev.regent.core.decision.Fixtures.standbySees;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Event.Operation;
import dev.regent.core.decision.state.Phase.Rejoining;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.RejoinAttempts;
import dev.regent.core.values.ProcessFailure;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Clones come from an in-sync standby first, and from the primary when in doubt. */
class CloneSourceTest {
  private static final Event MASTER_HEARTBEATS = Fixtures.heartbeat(MASTER, epoch(1));
  private static final Duration BACKOFF = Duration.ofMillis(1020);

  private static TestNode third(InSyncSet inSync, Directory holds) {
    TestNode node =
        TestNode.restarted(Fixtures.trio(THIRD, 1), amongThree(1, 4, MASTER, inSync)).holds(holds);
    node.knows(standbySees(at(0, "0/0"), false));
    return node.in(Standby.begin(ServerState.ABSENT, node.now(), node.now()));
  }

  private static TestNode third() {
    return third(ONLY_SLAVE, Directory.ABSENT);
  }

  private static Optional<MemberId> source(TestNode node) {
    return node.effects(Effect.Clone.class).stream().map(Effect.Clone::source).findFirst();
  }

  private static TestNode startFails(TestNode node, int times) {
    for (int i = 0; i < times; i++) {
      node.on(new Event.ProcessFailed(new ProcessFailure("a reason", true, false)));
      node.on(new Event.Failed(Operation.START, "a reason"));
      node.passes(Duration.ofMillis(1100), MASTER_HEARTBEATS);
    }
    return node;
  }

  static Stream<Arguments> records() {
    return Stream.of(
        Arguments.of(NOBODY, Set.of(), MASTER),
        Arguments.of(ONLY_SLAVE, Set.of(), SLAVE),
        Arguments.of(ONLY_SLAVE, Set.of(SLAVE), MASTER),
        Arguments.of(set(1, SLAVES, THIRDS), Set.of(), SLAVE),
        Arguments.of(set(1, THIRDS), Set.of(), MASTER));
  }

  @ParameterizedTest(name = "recorded {0}, lost {1} => pg-third clones {2}")
  @MethodSource("records")
  void theInSyncSetAndLocalGossipDetermineTheCloneSource(
      InSyncSet inSync, Set<MemberId> lost, MemberId expected) {
    TestNode node = third(inSync, Directory.ABSENT);
    node.knows(new Event.GossipObserved(lost)).on(MASTER_HEARTBEATS);
    assertThat(source(node)).contains(expected);
  }

  @Test
  void afterAFailedCloneOfAStandbyThePrimaryIsCloned() {
    TestNode node = third().on(MASTER_HEARTBEATS);
    for (int attempt = 2; attempt < 5; attempt++) {
      node.on(new Event.Failed(Operation.CLONE, "it was promoted"));
      node.passes(Duration.ofSeconds(5), MASTER_HEARTBEATS);
      assertThat(source(node)).as("attempt %d", attempt).contains(MASTER);
    }
  }

  @Test
  void s13NoCloneStartsWithoutAHeartbeatFromThePrimary() {
    TestNode node = third().later(Fixtures.LEASE.plus(Fixtures.TICK)).on(new Event.Ticked());
    assertThat(source(node)).isEmpty();
  }

  @Test
  void aCloneOfAStandbyThatDoesNotStartIsRepeatedOnceFromThePrimary() {
    TestNode node = third().on(MASTER_HEARTBEATS);
    node.on(new Event.DirectoryMade(directory(THIRDS)));
    startFails(node, 3);
    assertThat(node.phase()).isInstanceOf(Rejoining.class);
    node.on(new Event.Stopped(Optional.empty()), MASTER_HEARTBEATS);
    assertThat(source(node)).contains(MASTER);
    node.on(new Event.DirectoryMade(directory(THIRDS)));
    startFails(node, 6);
    assertThat(node.phase()).isInstanceOf(Standby.class);
  }

  @Test
  void aCloneThatStreamsResetsTheRejoinAttempts() {
    TestNode node = third().on(MASTER_HEARTBEATS);
    node.on(new Event.Failed(Operation.CLONE, "a reason")).passes(BACKOFF, MASTER_HEARTBEATS);
    node.on(new Event.DirectoryMade(directory(THIRDS)), new Event.Started(at(2, "0/3000000")));
    node.on(standbySees(at(2, "0/3000000"), true));
    assertThat(node.state().facts().data().rejoinAttempts()).isEqualTo(RejoinAttempts.NONE);
  }

  /** The timeline history of that database must be compared with the primary's. */
  @Test
  void aDatabaseToAdoptUsesThePrimaryAsItsSource() {
    Directory toAdopt =
        new Directory(Optional.empty(), Optional.of(SYSTEM), Optional.empty(), Optional.empty());
    assertThat(source(third(ONLY_SLAVE, toAdopt).on(MASTER_HEARTBEATS))).contains(MASTER);
  }
}
