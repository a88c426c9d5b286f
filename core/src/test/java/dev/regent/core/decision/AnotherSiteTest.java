package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.EVERYBODY;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.MASTERS;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.THIRD;
import static dev.regent.core.decision.Fixtures.THIRDS;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static dev.regent.core.decision.Fixtures.primarySees;
import static dev.regent.core.decision.Fixtures.streaming;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.Standbys;
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Resignation;
import dev.regent.protocol.values.Shortfall;
import dev.regent.protocol.values.Voters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** pg-master, pg-slave and the arbiter are in one site, pg-third is in another. */
class AnotherSiteTest {
  private static final ClusterState STATE = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final MemberList MEMBERS =
      MemberLists.of(
          List.of(MASTER, SLAVE, THIRD), List.of(ARBITER), List.of(MASTER, SLAVE, THIRD));

  private static Rules rules(MemberId me) {
    Member third = MEMBERS.member(THIRD).orElseThrow();
    Rules pair = Fixtures.pair(me);
    return new Rules(me, MEMBERS.with(third.in("b")), pair.commits(), pair.timing());
  }

  private static boolean recordsAnything(TestNode node) {
    return node.effects(Effect.Ask.class).stream()
        .anyMatch(ask -> ask.request() instanceof Request.RecordClusterState);
  }

  @Test
  void aNewClusterHasNoVoterInTheRemoteSite() {
    assertThat(rules(MASTER).initialVoters()).isEqualTo(EVERYBODY);
  }

  @Test
  void aRemoteStandbyNeitherVotesNorConfirmsCommits() {
    TestNode node = TestNode.primary(rules(MASTER), STATE).knows(EVERYBODY_ANSWERS);
    node.passes(
        Duration.ofSeconds(5),
        primarySees("0/6000000", streaming(SLAVES, "0/6000000"), streaming(THIRDS, "0/6000000")));
    assertThat(recordsAnything(node)).isFalse();
    assertThat(node.effects(Effect.SetSyncStandbys.class)).isEmpty();
  }

  @Test
  void aSilentRemoteStandbyDoesNotChangeTheClusterState() {
    TestNode node =
        TestNode.primary(rules(MASTER), STATE)
            .knows(new Event.WitnessesHeard(Set.of(MASTER, SLAVE, ARBITER), Set.of(THIRD)));
    node.passes(Duration.ofSeconds(5), primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    assertThat(recordsAnything(node)).isFalse();
  }

  @Test
  void aRemoteStandbyThatLosesThePrimaryStartsNoElection() {
    TestNode node = TestNode.standby(rules(THIRD), STATE).passes(Duration.ofSeconds(20));
    assertThat(node.phase()).isInstanceOf(Phase.Standby.class);
    assertThat(node.effects(Effect.Ask.class))
        .extracting(Effect.Ask::request)
        .hasOnlyElementsOfType(Request.Inquire.class);
  }

  @Test
  void afterThePrimaryMovesToAnotherSiteTheOldSiteIsRemote() {
    ClusterState moved =
        clusterState(2, 2, THIRD, Fixtures.NOBODY).withVoters(Voters.of(MEMBERS.names()));
    Rules there = rules(THIRD).of(Optional.of(moved));
    assertThat(there.isRemote(THIRD)).isFalse();
    assertThat(MEMBERS.names()).filteredOn(there::isRemote).containsExactly(MASTER, SLAVE, ARBITER);
    assertThat(there.promotable()).containsExactly(THIRD);
  }

  @Test
  void aRemoteStandbyCanBeRemovedWhileAVoterIsUnreachable() {
    TestNode node =
        TestNode.primary(rules(MASTER), STATE)
            .knows(new Event.WitnessesHeard(Set.of(MASTER, SLAVE), Set.of()));
    node.on(new Event.CommandReceived(new OperatorCommand.Remove(THIRD), 7));
    assertThat(recordsAnything(node)).isTrue();
  }

  /** pg-master was shut down, and named pg-third. */
  private static final Resignation TO_THIRD =
      new Resignation(epoch(1), MASTER, Optional.of(at(2, "0/7000000")), Optional.of(THIRD));

  private static final Event EVERYBODY_ANSWERS =
      new Event.WitnessesHeard(Set.of(MASTER, SLAVE, THIRD, ARBITER), Set.of());

  @Test
  void aSwitchoverHandsOverToAStreamingRemoteStandby() {
    TestNode node =
        TestNode.primary(rules(MASTER), STATE)
            .on(
                EVERYBODY_ANSWERS,
                primarySees(
                    "0/6000000", streaming(SLAVES, "0/6000000"), streaming(THIRDS, "0/6000000")),
                new Event.CommandReceived(
                    new OperatorCommand.SwitchOver(Optional.of(THIRD), Optional.empty()), 7));
    assertThat(node.effects(Effect.BlockUpstream.class))
        .as("the target may be the old primary, which must be asked for its slots")
        .containsExactly(new Effect.BlockUpstream(Optional.empty()));
    assertThat(node.effects(Effect.Checkpoint.class))
        .extracting(Effect.Checkpoint::successor)
        .containsExactly(Optional.of(THIRD));
    node.on(new Event.Checkpointed(Optional.empty()));
    assertThat(node.effects()).contains(new Effect.Demote(THIRDS));
    assertThat(node.asked()).as("it resigns only with the end of its WAL").isEmpty();
  }

  @Test
  void aSwitchoverToADelayedRemoteStandbyIsRejectedUntilItHasReplayed() {
    ReplicationView.Standby late =
        new ReplicationView.Standby(
            THIRDS.applicationName(), "streaming", lsn("0/1000"), lsn("0/6000000"), lsn("0/1000"));
    Event order =
        new Event.CommandReceived(
            new OperatorCommand.SwitchOver(Optional.of(THIRD), Optional.empty()), 7);
    TestNode node =
        TestNode.primary(rules(MASTER), STATE)
            .on(
                EVERYBODY_ANSWERS,
                primarySees("0/6000000", streaming(SLAVES, "0/6000000"), late),
                order);
    Standbys seen = node.phase(Phase.Primary.class).replication().standbys();
    assertThat(seen.confirmed(THIRDS)).isEqualTo(lsn("0/6000000"));
    assertThat(node.effects())
        .contains(
            new Effect.Reply(
                7,
                new Answer.Declined(
                    "pg-third has yet to replay 100659200 bytes: clients would wait for it",
                    true,
                    Shortfall.REPLAY)));
  }

  @Test
  void aDelayedRemoteStandbyAdmitsNoReaders() {
    Event current = Fixtures.standbySees(at(2, "0/6000000"), true);
    ReplicationView view = ((Event.ReplicationSeen) current).view();
    Event delayed =
        new Event.ReplicationSeen(
            view.withRemote(new ReplicationView.Remote(Duration.ofHours(1), "")));
    TestNode node = TestNode.standby(rules(THIRD), STATE).on(current);
    assertThat(node.effects()).contains(new Effect.AdmitReaders(true));
    assertThat(node.on(delayed).effects()).contains(new Effect.AdmitReaders(false));
    node.on(new Event.ReaderAccessChanged(false), delayed);
    assertThat(node.effects()).doesNotContain(new Effect.AdmitReaders(true));
  }

  @Test
  void strictModeRejectsASwitchoverToASiteWithoutASecondDataMember() {
    TestNode node =
        TestNode.primary(Fixtures.strict(rules(MASTER)), STATE)
            .on(
                EVERYBODY_ANSWERS,
                primarySees(
                    "0/6000000", streaming(SLAVES, "0/6000000"), streaming(THIRDS, "0/6000000")),
                new Event.CommandReceived(
                    new OperatorCommand.SwitchOver(Optional.of(THIRD), Optional.empty()), 7));
    assertThat(node.effects())
        .contains(
            new Effect.Reply(
                7,
                new Answer.Declined(
                    "pg-third has no standby in its site, so it would admit no clients"
                        + " (replication.strict)",
                    false)));
  }

  @ParameterizedTest(name = "WAL up to {1} on timeline {0} => elected: {2}")
  @CsvSource({"2, 0/7000000, true", "2, 0/6FFFFFF, false", "3, 0/7000000, false"})
  void s14ARemoteHandoverTargetIsElectedOnceItHasAllWal(
      int timeline, String reaches, boolean elected) {
    TestNode node =
        TestNode.standby(rules(THIRD), STATE)
            .knows(
                Fixtures.standbySees(at(timeline, reaches), false),
                TestNode.resigned(STATE, TO_THIRD))
            .on(new Event.Ticked());
    node.granted(THIRD, 2, STATE).granted(ARBITER, 2, STATE).granted(SLAVE, 2, STATE);
    assertThat(node.phase() instanceof Phase.Promoting).isEqualTo(elected);
    if (elected) {
      ClusterState next = node.phase(Phase.Promoting.class).clusterState();
      assertThat(next.inSync()).isEqualTo(Fixtures.NOBODY);
      assertThat(next.voters()).as("they change by one at a time").isEqualTo(EVERYBODY);
    }
  }

  @Test
  void s14ALocalInSyncStandbyLetsTheRemoteHandoverTargetGoFirst() {
    TestNode node =
        TestNode.standby(rules(SLAVE), STATE)
            .knows(
                Fixtures.standbySees(at(2, "0/7000000"), false),
                TestNode.resigned(STATE, TO_THIRD));
    assertThat(node.passes(Duration.ofSeconds(9)).phase()).isInstanceOf(Phase.Standby.class);
    assertThat(node.passes(Duration.ofSeconds(2)).phase()).isInstanceOf(Phase.Candidate.class);
  }

  /** The recorded primary after a restart. pg-third may have been promoted by force meanwhile. */
  private static TestNode restartedPrimary() {
    return TestNode.started(rules(MASTER))
        .on(
            new Event.Ticked(),
            TestNode.witnessed(STATE),
            new Event.DirectoryFound(Fixtures.directory(MASTERS)),
            new Event.Started(at(2, "0/6000000")));
  }

  private static Answer.Known knowing(ClusterState known) {
    return new Answer.Known(true, true, known.epoch(), Optional.of(known), Optional.empty(), 0, 0);
  }

  private static boolean asksForVotes(TestNode node) {
    return node.passes(Duration.ofSeconds(30)).asked().stream()
        .anyMatch(asked -> asked.request() instanceof Request.PreVote);
  }

  @ParameterizedTest(name = "{0} answers, and has heard a primary: {1} => election: {2}")
  @CsvSource({"pg-third, false, true", "arbiter, true, true", "arbiter, false, false"})
  void s17ASiteThatWasDownAsAWholeWaitsForTheOtherSite(String from, boolean heard, boolean elects) {
    TestNode node = restartedPrimary();
    assertThat(asksForVotes(node)).isFalse();
    assertThat(SiteRestartPolicy.awaited(node.rules(), node.state(), node.now()))
        .containsExactly(THIRD);
    assertThat(StatusBuilder.of(node.rules(), node.state(), node.now()).trouble())
        .isEqualTo("waits for an answer from pg-third in another site");
    node.answered(new MemberId(from), knowing(STATE).withHeardPrimary(heard));
    assertThat(asksForVotes(node)).isEqualTo(elects);
  }

  @Test
  void aSiteDoesNotWaitForARemoteStandbyWithNofailover() {
    Rules rules = rules(MASTER);
    var reporting = rules.memberList().member(THIRD).orElseThrow().withPromotable(false);
    TestNode node =
        TestNode.started(
            new Rules(MASTER, rules.memberList().with(reporting), rules.commits(), rules.timing()));
    node.on(
        TestNode.witnessed(STATE),
        new Event.DirectoryFound(Fixtures.directory(MASTERS)),
        new Event.Started(at(2, "0/6000000")));
    assertThat(asksForVotes(node)).isTrue();
  }

  @Test
  void s17ASiteThatLearnsOfAForcedPromotionElectsNoPrimary() {
    ClusterState forced = STATE.forcedBy(epoch(7_000_001), THIRD);
    assertThat(asksForVotes(restartedPrimary().answered(THIRD, knowing(forced)))).isFalse();
  }

  /** An operator who only ends a maintenance pause has not checked the other site. */
  @Test
  void s17AnOrdinaryResumeDoesNotEndTheWait() {
    Event resume = new Event.CommandReceived(new OperatorCommand.Resume(false), 7);
    TestNode node = restartedPrimary().on(resume).on(resume);
    assertThat(node.effects()).singleElement().asString().contains("--ignore-other-site");
    assertThat(asksForVotes(node)).isFalse();
  }

  @Test
  void s17AForcedResumeEndsTheWaitForTheOtherSite() {
    Event resume = new Event.CommandReceived(new OperatorCommand.Resume(true), 7);
    TestNode node = restartedPrimary().on(resume).on(resume);
    assertThat(node.effects())
        .containsExactly(new Effect.Reply(7, new Answer.Accepted("the cluster is not paused")));
    assertThat(asksForVotes(node)).isTrue();
  }

  @Test
  void aFailoverDoesNotWaitForTheOtherSite() {
    assertThat(asksForVotes(TestNode.standby(rules(SLAVE), STATE))).isTrue();
  }
}
