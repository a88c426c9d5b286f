package dev.regent.core.report;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.regent.core.decision.Fixtures;
import dev.regent.core.decision.PrimaryFixtures;
import dev.regent.core.decision.TestNode;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.State;
import dev.regent.core.values.Health;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangeRecorderTest {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);

  private static final Event UNREACHABLE = new Event.GossipObserved(Set.of(MASTER));

  private static final Resignation SLOW_SHUTDOWN =
      new Resignation(epoch(1), MASTER, Optional.empty(), Optional.empty(), true);

  private final List<Change> changes = new ArrayList<>();

  @Test
  void aFailoverIsOneChangeWithItsStages() {
    TestNode slave = TestNode.standby(Fixtures.pair(SLAVE), PAIR);
    takeOver(slave, UNREACHABLE);

    Change failover = the(Change.Kind.FAILOVER);
    assertThat(failover.facts())
        .containsEntry("cause", "unreachable")
        .containsEntry("from", "pg-master")
        .containsEntry("to", "pg-slave")
        .containsEntry("epoch", 2L)
        .containsEntry("timeline", 3)
        .containsEntry("lsn", "0/5000000")
        .containsEntry("votes", List.of("arbiter", "pg-slave"))
        .containsEntry("atRisk", false)
        .containsEntry(
            "stagesMillis",
            Map.of(
                "noticed",
                300L,
                "voted",
                10L,
                "detached",
                20L,
                "recorded",
                30L,
                "promoted",
                40L,
                "open",
                50L,
                "firstWrite",
                60L));
    assertThat(failover.sentence())
        .isEqualTo(
            "pg-slave is primary, 510 ms after the last contact with pg-master: pg-master was"
                + " unreachable; epoch 2, timeline 3 from 0/5000000");
  }

  @Test
  void aFailoverWithAsynchronousCommitsIsMarkedAsAtRisk() {
    TestNode slave = TestNode.standby(Fixtures.asynchronousPair(SLAVE), PAIR);
    takeOver(slave, UNREACHABLE);

    assertThat(the(Change.Kind.FAILOVER).facts())
        .containsEntry("atRisk", true)
        .containsKey("missingBytes");
  }

  @Test
  void aResumeAfterTheLossOfThePrimaryIsAFailover() {
    TestNode slave = TestNode.standby(Fixtures.pair(SLAVE), PAIR.withPaused(true));
    slave.later(Duration.ofSeconds(30)).on(UNREACHABLE);
    slave.on(new Event.CommandReceived(new OperatorCommand.Resume(false), 7));
    slave.later(Duration.ofSeconds(2));
    takeOver(slave, new Event.Ticked());

    assertThat(the(Change.Kind.FAILOVER).facts()).containsEntry("cause", "unreachable");
  }

  @Test
  void aPlannedChangeOfThePrimaryIsASwitchover() {
    TestNode slave = TestNode.standby(Fixtures.pair(SLAVE), PAIR);
    takeOver(
        slave,
        TestNode.resigned(
            PAIR,
            new Resignation(epoch(1), MASTER, Optional.of(at(2, "0/5000000")), Optional.empty())));

    assertThat(the(Change.Kind.SWITCHOVER).facts()).containsEntry("cause", "handover");
  }

  @Test
  void aSwitchoverWhoseShutdownWasKilledIsASwitchover() {
    TestNode slave = TestNode.standby(Fixtures.pair(SLAVE), PAIR);
    Watched watched = elected(slave, Resignation.ahead(epoch(1), MASTER, SLAVE));
    watched.later(2500).on(TestNode.resigned(PAIR, SLOW_SHUTDOWN));
    complete(watched);

    assertThat(the(Change.Kind.SWITCHOVER).facts())
        .containsEntry("cause", "handover")
        .containsEntry("atRisk", false);
  }

  @ParameterizedTest(name = "the old primary is unreachable: {0} => {1}")
  @CsvSource({"false, SWITCHOVER", "true, FAILOVER"})
  void aShutdownThatNeverEndsIsAFailoverOnlyIfItsMemberIsGone(boolean gone, Change.Kind kind) {
    TestNode slave = TestNode.standby(Fixtures.pair(SLAVE), PAIR);
    Watched watched = elected(slave, Resignation.ahead(epoch(1), MASTER, SLAVE));
    watched.later(6000).on(gone ? UNREACHABLE : new Event.Ticked());
    complete(watched);

    assertThat(the(kind).facts()).containsEntry("from", "pg-master");
  }

  /** Asynchronous commits and several standbys have no early resignation. */
  @Test
  void aKilledShutdownWithAsynchronousCommitsIsASwitchoverThatMayHaveLostCommits() {
    complete(elected(TestNode.standby(Fixtures.asynchronousPair(SLAVE), PAIR), SLOW_SHUTDOWN));

    assertThat(the(Change.Kind.SWITCHOVER).facts()).containsEntry("atRisk", true);
  }

  private Watched elected(TestNode node, Resignation resignation) {
    return watch(node).on(TestNode.resigned(PAIR, resignation)).granted(SLAVE).granted(ARBITER);
  }

  private static void complete(Watched slave) {
    if (slave.node().phase() instanceof Phase.Elected) {
      slave.on(new Event.Detached(epoch(2), at(2, "0/5000000"), true));
      slave.on(new Event.DetachmentRecorded(epoch(2)));
    }
    slave.recorded(SLAVE).recorded(ARBITER).on(new Event.SyncStandbysSet(NOBODY, lsn("0/5000000")));
    slave.on(new Event.Promoted(new PromotionRecord(epoch(2), SLAVE, 3, lsn("0/5000000"))));
    slave.recorded(SLAVE).recorded(ARBITER).on(new Event.ClientAccessChanged(true));
    slave.on(Fixtures.primarySees("0/7000000"));
  }

  @Test
  void aPrimaryRecordsChangesOfClientAccessAndItsDemotion() {
    TestNode master = PrimaryFixtures.redundant();
    Watched watched = watch(master);
    watched.on(new Event.ClientAccessChanged(false));
    watched.on(new Event.ClientAccessChanged(true));
    watched.on(TestNode.witnessed(2, clusterState(2, 1, SLAVE, NOBODY)));

    assertThat(changes)
        .extracting(Change::kind, Change::sentence)
        .containsExactly(
            tuple(Change.Kind.ACCESS, "clients are blocked"),
            tuple(Change.Kind.ACCESS, "clients are let in"),
            tuple(Change.Kind.DEMOTION, "no longer primary: another member was elected"));
  }

  @Test
  void heldSessionsAreRecordedWithTheirOutcome() {
    Watched watched = watch(PrimaryFixtures.redundant());
    watched.on(new Event.HoldChanged(true)).on(new Event.HoldChanged(false));
    assertThat(changes).as("a late renewal within the lease").isEmpty();

    watched.on(new Event.HoldChanged(true)).on(new Event.ClientAccessChanged(false));
    watched.on(new Event.ClientAccessChanged(true)).on(new Event.HoldChanged(false));
    watched.on(new Event.HoldChanged(true)).on(new Event.ClientAccessChanged(false));
    watched.on(new Event.HoldChanged(false));

    assertThat(changes)
        .filteredOn(change -> change.kind() == Change.Kind.SESSIONS)
        .extracting(change -> change.facts().get("state"))
        .containsExactly("held", "continued", "held", "reset");
  }

  @Test
  void aHandoverIsRecordedAsADemotionOnlyAfterClientsAreBlocked() {
    Watched master = watch(PrimaryFixtures.redundant()).on(new Event.StopRequested());
    assertThat(changes).isEmpty();
    master.on(new Event.Checkpointed(Optional.empty())).on(new Event.ShutDown(at(2, "0/6000080")));
    assertThat(the(Change.Kind.DEMOTION).sentence())
        .isEqualTo("no longer primary: handing over to pg-slave");
  }

  @Test
  void aSwitchoverThatIsCancelledSaysWhy() {
    watch(PrimaryFixtures.redundant())
        .on(
            new Event.CommandReceived(
                new OperatorCommand.SwitchOver(Optional.of(SLAVE), Optional.empty()), 7))
        .on(new Event.Checkpointed(Optional.of("pg-slave has no copy yet of this slot: capture")));
    assertThat(the(Change.Kind.ORDER).sentence())
        .isEqualTo("switchover cancelled: pg-slave has no copy yet of this slot: capture");
  }

  @Test
  void aRepeatedlyFailingCloneIsRecordedOnceAndNotAsANewCopy() {
    TestNode slave = TestNode.standby(Fixtures.pair(SLAVE), clusterState(1, 4, MASTER, NOBODY));
    Event again = new Event.CommandReceived(new OperatorCommand.Reinitialize(SLAVE, false), 7);
    Event failed = new Event.Failed(Event.Operation.CLONE, "no connection");
    Watched watched = watch(slave);
    for (int attempt = 0; attempt < 3; attempt++) {
      watched.on(again).on(new Event.Stopped(Optional.empty())).on(failed);
    }
    assertThat(changes)
        .extracting(Change::sentence)
        .filteredOn(sentence -> !sentence.startsWith("cloning"))
        .containsExactly("the rewind or clone failed: no connection");
  }

  @Test
  void aHealthyPrimaryRecordsNoChanges() {
    Watched master = watch(PrimaryFixtures.redundant());
    for (int i = 0; i < 100; i++) {
      master.later(20).on(new Event.Ticked());
      master.on(new Event.LeaseExtended(epoch(1), master.node().leaseFromNow()));
    }
    assertThat(changes).isEmpty();
  }

  @Test
  void aFailoverIsRecordedWithTheTimeUntilClientsAreAdmitted() {
    Watched slave = promote(TestNode.standby(Fixtures.pair(SLAVE), PAIR), UNREACHABLE);
    slave.later(3000).on(new Event.Ticked());
    assertThat(changes).isEmpty();

    slave.on(new Event.ClientAccessChanged(true));
    slave.later(2100).on(new Event.Ticked());
    assertThat(the(Change.Kind.FAILOVER).sentence()).contains("3400 ms after the last contact");
  }

  @Test
  void aFailoverIsRecordedEvenIfItsPrimaryNeverAdmittedClients() {
    Watched slave = promote(TestNode.standby(Fixtures.pair(SLAVE), PAIR), UNREACHABLE);
    slave.on(TestNode.witnessed(2, clusterState(3, 1, MASTER, NOBODY)));

    assertThat(changes)
        .extracting(Change::kind)
        .containsExactly(Change.Kind.FAILOVER, Change.Kind.DEMOTION);
  }

  @Test
  void anOutageWithoutAMajorityIsRecordedOnceWithEachVotersAnswer() {
    Watched slave = watch(TestNode.standby(Fixtures.pair(SLAVE), PAIR)).on(UNREACHABLE);
    Answer no =
        new Answer.Refused(epoch(1), Optional.of(PAIR), Optional.empty(), Refusal.REACHES_PRIMARY);
    for (int i = 0; i < 600; i++) {
      slave.later(20).on(new Event.Ticked()).granted(SLAVE).answered(ARBITER, no);
    }

    Change outage = the(Change.Kind.OUTAGE);
    assertThat(outage.facts())
        .containsEntry("reason", "votes")
        .containsEntry(
            "voters",
            Map.of(
                "pg-slave",
                "answers",
                "arbiter",
                "this witness reaches the primary",
                "pg-master",
                "no answer"));
    assertThat(outage.sentence())
        .isEqualTo(
            "no primary is known to serve clients for 5 s: pg-slave waits for the votes of a"
                + " majority (arbiter: this witness reaches the primary; pg-master: no answer;"
                + " pg-slave: answers)");
  }

  @Test
  void aStandbyThatMayNotTakeOverSaysWhy() {
    ClusterState alone = clusterState(1, 5, MASTER, NOBODY);
    Watched slave = watch(TestNode.standby(Fixtures.pair(SLAVE), alone)).on(UNREACHABLE);
    for (int i = 0; i < 600; i++) {
      slave.later(20).on(new Event.Ticked());
    }

    assertThat(the(Change.Kind.OUTAGE).facts()).containsEntry("reason", "not-in-sync");
  }

  @Test
  void aStandbyWhosePostgresStartsIsNotExpectedToAnswer() {
    Watched slave = watch(TestNode.standby(Fixtures.pair(SLAVE), PAIR));
    slave
        .on(new Event.Probed(new Health.Unresponsive("a reason")))
        .on(new Event.Probed(new Health.Well()));
    assertThat(changes).extracting(Change::kind).containsOnly(Change.Kind.DATABASE).hasSize(2);

    changes.clear();
    slave.on(new Event.Exited());
    changes.clear();
    slave
        .on(new Event.Probed(new Health.Unresponsive("a reason")))
        .on(new Event.Probed(new Health.Well()));
    assertThat(changes).isEmpty();
  }

  @Test
  void eachOutageIsRecordedSeparately() {
    ClusterState alone = clusterState(1, 5, MASTER, NOBODY);
    Watched slave = watch(TestNode.standby(Fixtures.pair(SLAVE), alone));
    for (int i = 0; i < 2; i++) {
      slave.later(2000).on(new Event.Ticked()).later(6000).on(new Event.Ticked());
      slave.on(Fixtures.heartbeat(MASTER, epoch(1)));
    }

    assertThat(changes).extracting(Change::kind).containsOnly(Change.Kind.OUTAGE).hasSize(2);
  }

  @Test
  void aPrimaryThatBlocksClientsNamesTheUnreachableVoters() {
    Watched master = watch(PrimaryFixtures.redundant());
    master.on(new Event.WitnessesHeard(Set.of(MASTER), Set.of()));
    master.on(new Event.ClientAccessChanged(false)).later(6000).on(new Event.Ticked());

    assertThat(the(Change.Kind.OUTAGE).facts())
        .containsEntry("reason", "blocked")
        .containsEntry(
            "voters",
            Map.of("pg-master", "answers", "pg-slave", "no answer", "arbiter", "no answer"));
  }

  private void takeOver(TestNode node, Event reason) {
    Watched slave = promote(node, reason);
    slave.later(50).on(new Event.ClientAccessChanged(true));
    slave.later(60).on(Fixtures.primarySees("0/7000000"));
    assertThat(node.phase()).isInstanceOf(Phase.Primary.class);
  }

  private Watched promote(TestNode node, Event reason) {
    Watched slave = watch(node).later(300).on(reason);
    slave.later(10).granted(SLAVE).granted(ARBITER); // Pre-vote.
    slave.granted(SLAVE).granted(ARBITER);
    slave.later(20).on(new Event.Detached(epoch(2), at(2, "0/5000000"), true));
    slave.on(new Event.DetachmentRecorded(epoch(2)));
    slave.later(30).recorded(SLAVE).recorded(ARBITER);
    slave.on(new Event.SyncStandbysSet(NOBODY, lsn("0/5000000")));
    slave
        .later(40)
        .on(new Event.Promoted(new PromotionRecord(epoch(2), SLAVE, 3, lsn("0/5000000"))));
    return slave.recorded(SLAVE).recorded(ARBITER);
  }

  private Change the(Change.Kind kind) {
    List<Change> some = changes.stream().filter(change -> change.kind() == kind).toList();
    assertThat(some).as("%s", changes).hasSize(1);
    return some.getFirst();
  }

  private Watched watch(TestNode node) {
    return new Watched(node, new ChangeRecorder(node.rules()), changes);
  }

  private record Watched(TestNode node, ChangeRecorder recorder, List<Change> changes) {
    Watched later(long millis) {
      node.later(Duration.ofMillis(millis));
      return this;
    }

    Watched on(Event event) {
      State before = node.state();
      node.on(event);
      changes.addAll(recorder.decided(before, event, node.state(), node.now().nanos()));
      return this;
    }

    Watched granted(MemberId from) {
      return answered(from, new Answer.VoteGranted(epoch(2), Optional.of(PAIR), Optional.empty()));
    }

    Watched recorded(MemberId from) {
      ClusterState sent = ((Phase.Writable) node.phase()).clusterState();
      return answered(from, new Answer.ClusterStateRecorded(sent.epoch(), sent.revision()));
    }

    private Watched answered(MemberId from, Answer answer) {
      return on(new Event.Answered(node.round(), from, answer));
    }
  }
}
