package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.EVERYBODY;
import static dev.regent.core.decision.Fixtures.LEASE;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SYSTEM;
import static dev.regent.core.decision.Fixtures.clusterState;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Phase.Candidate;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Phase.Starting;
import dev.regent.core.report.StatusBuilder;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.TimelineNumbers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A directory that is marked for adoption is not a member's copy yet, and at most one creates the
 * cluster.
 */
class AdoptionDecisionTest {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final String ANOTHER = "7399999999999999999";

  private static final Event EMPTY_RECORD =
      new Event.WitnessReported(Epoch.NONE, Optional.empty(), Optional.empty(), Epoch.NONE);

  private static final Directory TO_ADOPT =
      new Directory(Optional.empty(), Optional.of(SYSTEM), Optional.empty(), Optional.empty());

  private static TestNode started(MemberId me) {
    return TestNode.started(Fixtures.pair(me)).on(new Event.Ticked());
  }

  private static void tell(TestNode node, MemberId from, String what) {
    if (!what.equals("silent")) {
      node.answered(from, known(what));
    }
  }

  private static Answer.Known known(String what) {
    Optional<ClusterState> clusterState =
        what.equals("has a cluster state") ? Optional.of(PAIR) : Optional.empty();
    Optional<String> system =
        what.contains("adopt")
            ? Optional.of(what.contains("another") ? ANOTHER : SYSTEM)
            : Optional.empty();
    return new Answer.Known(
            !what.startsWith("mute"),
            what.equals("holds data"),
            clusterState.map(ClusterState::epoch).orElse(Epoch.NONE),
            clusterState,
            Optional.empty(),
            0,
            0)
        .withToAdopt(system)
        .withConfigured(Fixtures.pair(MASTER).memberList().names());
  }

  @ParameterizedTest(name = "pg-master: {0}; pg-slave: {1}; arbiter {2} => pg-master {3}")
  @CsvSource({
    "to adopt, new,                 new,                 founds",
    "to adopt, to adopt,            new,                 founds",
    "new,      new,                 new,                 founds",
    "to adopt, adopt another,       new,                 refuses",
    "new,      to adopt,            new,                 refuses",
    "to adopt, mute adopting,       new,                 waits",
    "to adopt, mute,                new,                 waits",
    "to adopt, holds data,          new,                 waits",
    "to adopt, to adopt,            silent,              waits",
    "to adopt, silent,              new,                 waits",
    "to adopt, to adopt,            has a cluster state, waits",
    "to adopt, has a cluster state, new,                 waits",
  })
  void theFirstMemberFoundsTheClusterUnlessAnotherMemberHasADifferentDatabase(
      String own, String other, String arbiter, String outcome) {
    TestNode node =
        started(MASTER)
            .on(
                EMPTY_RECORD,
                new Event.DirectoryFound(own.equals("new") ? Directory.ABSENT : TO_ADOPT));
    tell(node, SLAVE, other);
    List<Effect> effects = new ArrayList<>(node.effects());
    tell(node, ARBITER, arbiter);
    effects.addAll(node.effects());
    boolean founded =
        node.phase() instanceof Promoting promoting
            && promoting.clusterState().equals(ClusterState.founding(MASTER, EVERYBODY));
    boolean refused = effects.stream().anyMatch(Effect.Exit.class::isInstance);
    assertThat(founded ? "founds" : refused ? "refuses" : "waits").isEqualTo(outcome);
  }

  /** Otherwise two promotions could begin timelines with the same number (S13). */
  @Test
  void epochsContinueFromTheTimelineOfTheAdoptedDatabase() {
    Directory promotedBefore =
        new Directory(
            Optional.empty(),
            Optional.of(SYSTEM),
            Optional.empty(),
            Optional.empty(),
            Map.of(3, Fixtures.lsn("0/3000000"), 7, Fixtures.lsn("0/5000000")));
    TestNode node = started(MASTER).on(EMPTY_RECORD, new Event.DirectoryFound(promotedBefore));
    tell(node, SLAVE, "new");
    tell(node, ARBITER, "new");
    ClusterState founding = node.phase(Promoting.class).clusterState();
    assertThat(founding).isEqualTo(ClusterState.founding(new Epoch(7), MASTER, EVERYBODY));
    assertThat(TimelineNumbers.next(founding, 7)).isEqualTo(8);
    ClusterState next =
        founding.succeededBy(founding.epoch().next(), founding.primary(), founding.inSync());
    assertThat(TimelineNumbers.next(next, 7)).isEqualTo(9);
  }

  /** Two members with a database to adopt must not both found the cluster. */
  @Test
  void s1ASecondMemberWithADatabaseToAdoptDoesNotFoundACluster() {
    TestNode node = started(SLAVE).on(EMPTY_RECORD, new Event.DirectoryFound(TO_ADOPT));
    tell(node, MASTER, "to adopt");
    tell(node, ARBITER, "new");
    node.passes(LEASE.multipliedBy(5));
    assertThat(node.phase()).isInstanceOf(Starting.class);
    node.on(TestNode.witnessed(ClusterState.founding(MASTER, EVERYBODY)))
        .passes(LEASE.multipliedBy(5));
    assertThat(node.phase(Standby.class).server()).isEqualTo(ServerState.ABSENT);
    assertThat(node.effects(Effect.Initialize.class)).isEmpty();
  }

  /**
   * After an interruption, the node finds either the mark or its own copy, and its own cluster
   * state.
   */
  @ParameterizedTest(name = "{0}")
  @ValueSource(strings = {"to adopt", "adopted"})
  void anInterruptedAdoptionResumesWithAnElection(String found) {
    Directory directory = found.equals("adopted") ? Fixtures.directory(Fixtures.MASTERS) : TO_ADOPT;
    TestNode node =
        started(MASTER)
            .on(TestNode.witnessed(ClusterState.founding(MASTER, EVERYBODY)))
            .holds(directory);
    node.on(new Event.Ticked());
    if (found.equals("adopted")) {
      node.on(new Event.Started(Fixtures.at(1, "0/6000000")));
    }
    node.passes(LEASE.plus(Fixtures.TICK));
    assertThat(node.phase()).isInstanceOf(Candidate.class);
  }

  /** The status shows the reason until a later attempt has created the database. */
  @Test
  void theStatusSaysWhyTheFirstDatabaseCannotBeCreated() {
    TestNode node = started(MASTER).on(EMPTY_RECORD, new Event.DirectoryFound(TO_ADOPT));
    tell(node, SLAVE, "new");
    tell(node, ARBITER, "new");
    node.on(new Event.Failed(Event.Operation.INITIALIZE, "disk quota exceeded"));
    node.on(TestNode.witnessed(ClusterState.founding(MASTER, EVERYBODY)));
    assertThat(StatusBuilder.of(node.rules(), node.state(), node.now()).trouble())
        .isEqualTo("cannot create the cluster's database: disk quota exceeded");
  }

  @ParameterizedTest(name = "recorded system: {0} => {1}")
  @CsvSource({"the same, waits to adopt it", "another, refuses it", "none yet, waits to adopt it"})
  void s13AStandbysDatabaseIsAdoptedInItsOwnClusterOnly(String recorded, String outcome) {
    ClusterState clusterState =
        switch (recorded) {
          case "the same" -> PAIR;
          case "another" -> ClusterState.founding(MASTER, EVERYBODY).withSystemId(ANOTHER);
          default -> ClusterState.founding(MASTER, EVERYBODY);
        };
    TestNode node =
        started(SLAVE).on(TestNode.witnessed(clusterState), new Event.DirectoryFound(TO_ADOPT));
    if (outcome.equals("refuses it")) {
      assertThat(node.effects(Effect.Exit.class)).hasSize(1);
    } else {
      assertThat(node.effects()).isEmpty();
      assertThat(node.phase(Standby.class).server()).isEqualTo(ServerState.ABSENT);
    }
  }
}
