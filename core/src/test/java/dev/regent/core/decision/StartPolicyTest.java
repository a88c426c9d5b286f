package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.EVERYBODY;
import static dev.regent.core.decision.Fixtures.LEASE;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.SYSTEM;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Phase.Arbiter;
import dev.regent.core.decision.state.Phase.Candidate;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Phase.Starting;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.report.StatusBuilder;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartPolicyTest {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);

  private static final Event EMPTY_RECORD =
      new Event.WitnessReported(Epoch.NONE, Optional.empty(), Optional.empty(), Epoch.NONE);

  private static final Event NO_DATA = new Event.DirectoryFound(Directory.ABSENT);
  private static final Event DATA = new Event.DirectoryFound(Fixtures.directory(SLAVES));

  private static Answer.Known known(
      boolean recorded, boolean holdsData, ClusterState... clusterState) {
    return new Answer.Known(
            recorded,
            holdsData,
            clusterState.length == 0 ? Epoch.NONE : clusterState[0].epoch(),
            clusterState.length == 0 ? Optional.empty() : Optional.of(clusterState[0]),
            Optional.empty(),
            0,
            0)
        .withConfigured(Fixtures.pair(MASTER).memberList().names());
  }

  private static TestNode started(MemberId me) {
    return TestNode.started(Fixtures.pair(me)).on(new Event.Ticked());
  }

  @Test
  void s2WithoutARecordOfItsOwnAMemberDoesNothing() {
    TestNode node = started(SLAVE).on(DATA);
    node.answered(MASTER, known(true, true, PAIR)).answered(ARBITER, known(true, false, PAIR));
    assertThat(node.effects()).isEmpty();
    assertThat(node.phase()).isInstanceOf(Starting.class);
  }

  @Test
  void aMemberWithAnUnusableDirectoryExitsOnceAllOthersKnowOfNoCluster() {
    TestNode node =
        started(SLAVE).on(new Event.DirectoryFound(with(Optional.empty(), Optional.of("why"))));
    node.answered(MASTER, known(false, false));
    assertThat(node.effects(Effect.Exit.class)).isEmpty();
    node.answered(ARBITER, known(false, false));
    assertThat(node.effects()).contains(new Effect.Exit(StartPolicy.EXIT_REFUSED, "why"));
  }

  @Test
  void theOthersAreAskedAgainAndAgain() {
    TestNode node = started(SLAVE);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.Inquire(), MASTER, ARBITER));
    assertThat(node.passes(Duration.ofSeconds(1)).asked()).hasSizeBetween(3, 4);
  }

  @ParameterizedTest(name = "{0}; pg-slave {1}; arbiter {2} => founds: {3}")
  @CsvSource({
    "pg-master, new,                 new,                 true",
    "pg-slave,  new,                 new,                 false",
    "pg-master, new,                 silent,              false",
    "pg-master, silent,              new,                 false",
    "pg-master, mute,                new,                 false",
    "pg-master, holds data,          new,                 false",
    "pg-master, new,                 has a cluster state, false",
    "pg-master, has a cluster state, new,                 false",
  })
  void aClusterIsFoundedOnlyByTheFirstWhenEveryMemberIsNew(
      String me, String other, String arbiter, boolean founds) {
    MemberId self = new MemberId(me);
    TestNode node = started(self).on(EMPTY_RECORD, NO_DATA);
    tell(node, self.equals(MASTER) ? SLAVE : MASTER, other);
    tell(node, ARBITER, arbiter);
    node.passes(LEASE.multipliedBy(5));
    boolean founded =
        node.phase() instanceof Promoting promoting
            && promoting.clusterState().equals(ClusterState.founding(self, EVERYBODY));
    assertThat(founded).isEqualTo(founds);
  }

  private static void tell(TestNode node, MemberId from, String what) {
    switch (what) {
      case "new" -> node.answered(from, known(true, false));
      case "mute" -> node.answered(from, known(false, false));
      case "holds data" -> node.answered(from, known(true, true));
      case "has a cluster state" -> node.answered(from, known(true, false, PAIR));
      default -> assertThat(what).isEqualTo("silent");
    }
  }

  @Test
  void aMemberWithDataRefusesToFoundANewCluster() {
    TestNode node = started(MASTER).on(EMPTY_RECORD, DATA);
    node.answered(SLAVE, known(true, false));
    assertThat(node.effects()).isEmpty();
    node.answered(ARBITER, known(true, false));
    assertThat(node.effects(Effect.Exit.class))
        .singleElement()
        .satisfies(exit -> assertThat(exit.status()).isEqualTo(StartPolicy.EXIT_REFUSED));
  }

  @Test
  void s8EveryStartIsInRecoveryAndWithoutAnUpstream() {
    TestNode node = started(SLAVE).on(TestNode.witnessed(PAIR), DATA);
    assertThat(node.effects()).containsExactly(new Effect.Start());
    assertThat(node.phase(Standby.class).upstream()).isEmpty();
  }

  @Test
  void aMemberWithoutDataWaitsToClone() {
    TestNode node = started(SLAVE).on(TestNode.witnessed(PAIR), NO_DATA);
    assertThat(node.effects()).isEmpty();
    assertThat(node.phase(Standby.class).server()).isEqualTo(ServerState.ABSENT);
  }

  @Test
  void theRecordedPrimaryIsTheFirstCandidateWhenAllStartTogether() {
    TestNode master =
        started(MASTER).on(TestNode.witnessed(PAIR)).holds(Fixtures.directory(Fixtures.MASTERS));
    TestNode slave = started(SLAVE).on(TestNode.witnessed(PAIR)).holds(Fixtures.directory(SLAVES));
    for (TestNode node : new TestNode[] {master, slave}) {
      node.on(new Event.Ticked()).on(new Event.Started(Fixtures.at(2, "0/6000000")));
      node.on(Fixtures.replayed(Fixtures.at(2, "0/6000000"), true));
      node.passes(LEASE.plus(Fixtures.TICK));
    }
    assertThat(master.phase()).isInstanceOf(Candidate.class);
    assertThat(slave.phase()).isInstanceOf(Standby.class);
    assertThat(slave.passes(LEASE).phase()).isInstanceOf(Candidate.class);
  }

  @ParameterizedTest(name = "directory {0}, record {1} => {2}")
  @CsvSource({
    "of this cluster,    names this cluster,        starts",
    "of another cluster, names this cluster,        votes",
    "without identifier, names this cluster,        votes",
    "of another major,   names this cluster,        votes",
    "of another major,   is empty,                  exits",
    "of this cluster,    is of a bootstrap,         exits",
    "of this cluster,    is of the own bootstrap,   starts",
  })
  void s13AForeignDataDirectoryIsNeitherStartedNorWiped(
      String directory, String record, String outcome) {
    Directory found =
        switch (directory) {
          case "of this cluster" -> Fixtures.directory(SLAVES);
          case "of another cluster" -> with(Optional.of("7399999999999999999"), Optional.empty());
          case "without identifier" -> with(Optional.empty(), Optional.empty());
          default -> with(Optional.of(SYSTEM), Optional.of("PostgreSQL 16, not 17"));
        };
    Event witnessed =
        switch (record) {
          case "names this cluster" -> TestNode.witnessed(PAIR);
          case "is of a bootstrap" -> TestNode.witnessed(ClusterState.founding(MASTER, EVERYBODY));
          case "is of the own bootstrap" ->
              TestNode.witnessed(ClusterState.founding(SLAVE, EVERYBODY));
          default -> EMPTY_RECORD;
        };
    TestNode node = started(SLAVE).on(witnessed, new Event.DirectoryFound(found));
    if (outcome.equals("votes")) {
      assertThat(node.effects()).isEmpty();
      assertThat(node.phase(Starting.class).refusal()).isPresent();
    } else if (outcome.equals("exits")) {
      assertThat(node.effects())
          .singleElement()
          .isInstanceOfSatisfying(
              Effect.Exit.class,
              exit -> assertThat(exit.status()).isEqualTo(StartPolicy.EXIT_REFUSED));
    } else {
      assertThat(node.effects()).containsExactly(new Effect.Start());
    }
  }

  private static Directory with(Optional<String> systemId, Optional<String> alien) {
    return new Directory(Optional.of(SLAVES), systemId, Optional.empty(), alien);
  }

  @Test
  void s13TheRefusalNamesBothSystemIdentifiers() {
    TestNode node = started(SLAVE);
    node.on(
        TestNode.witnessed(PAIR),
        new Event.DirectoryFound(with(Optional.of("7399999999999999999"), Optional.empty())));
    assertThat(StatusBuilder.of(node.rules(), node.state(), node.now()).trouble())
        .contains("7399999999999999999", SYSTEM, "Nothing was touched");
  }

  @Test
  void anArbiterIsReadyWhenItsWitnessIs() {
    TestNode node = started(ARBITER);
    assertThat(node.phase()).isInstanceOf(Starting.class);
    node.on(TestNode.witnessed(clusterState(1, 4, MASTER, NOBODY)));
    assertThat(node.phase()).isInstanceOf(Arbiter.class);
    Event heard = Fixtures.heartbeat(MASTER, epoch(1));
    node.passes(LEASE.multipliedBy(10), heard);
    assertStopsAsking(node);
  }

  /** The arbiter may have missed a membership change, and reject the primary as unknown. */
  @Test
  void anArbiterThatHearsNoPrimaryAsksTheOthers() {
    TestNode node = started(ARBITER).on(TestNode.witnessed(clusterState(1, 4, MASTER, NOBODY)));
    node.passes(LEASE.multipliedBy(2));
    assertStopsAsking(node); // An election may be under way.
    node.passes(LEASE.multipliedBy(5));
    assertThat(node.effects())
        .hasSizeBetween(2, 5)
        .allSatisfy(effect -> assertThat(((Effect.Ask) effect).to()).containsOnly(MASTER, SLAVE));

    node.passes(LEASE.multipliedBy(5), Fixtures.heartbeat(MASTER, epoch(1)));
    assertStopsAsking(node);
  }

  private static void assertStopsAsking(TestNode node) {
    assertThat(node.effects())
        .singleElement()
        .satisfies(effect -> assertThat(((Effect.Ask) effect).to()).isEmpty());
  }

  @Test
  void aStopDuringStartupMakesTheNodeExit() {
    TestNode node = started(SLAVE).on(new Event.StopRequested());
    assertThat(node.effects(Effect.Exit.class)).hasSize(1);
    assertThat(node.state().facts().witnesses().promise()).isEqualTo(epoch(0));
  }

  @Test
  void aMemberAtAnUnrecordedAddressReportsThatUntilItHearsAPrimary() {
    Rules rules = Fixtures.pair(Fixtures.ARBITER);
    Member own = rules.memberList().member(rules.me()).orElseThrow();
    Member former =
        own.withAddressOf(
            new Member(own.name(), own.role(), "former", 1, 2, 3, 4, 0, false, false));
    ClusterState state =
        Fixtures.clusterState(1, 4, Fixtures.MASTER, Fixtures.ONLY_SLAVE)
            .withMemberList(rules.memberList().with(former));
    TestNode node = TestNode.started(rules).on(TestNode.witnessed(state));
    assertThat(StatusBuilder.of(rules, node.state(), node.now()).trouble())
        .contains("the cluster has recorded former");

    node.on(Fixtures.heartbeat(Fixtures.MASTER, state.epoch()));
    assertThat(StatusBuilder.of(rules, node.state(), node.now()).findings()).isEmpty();
  }
}
