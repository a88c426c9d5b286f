package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.THIRD;
import static dev.regent.core.decision.Fixtures.THIRDS;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.primarySees;
import static dev.regent.core.decision.Fixtures.streaming;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Stopping;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Voters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Members that are added and removed while the cluster runs. */
class MembershipPolicyTest {
  private static final long REPLY_ID = 7;
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final MemberList FOUR =
      MemberLists.of(
          List.of(MASTER, SLAVE, THIRD), List.of(ARBITER), List.of(MASTER, SLAVE, THIRD));
  private static final Voters ALL = Voters.of(FOUR.names());
  private static final Event EVERYBODY_ANSWERS =
      new Event.WitnessesHeard(Set.of(MASTER, SLAVE, THIRD, ARBITER), Set.of());

  private static TestNode pair() {
    return TestNode.primary(Fixtures.pair(MASTER), PAIR).knows(EVERYBODY_ANSWERS);
  }

  /**
   * Returns revision 1.4 with four voters: pg-master is the primary, and pg-slave and pg-third are
   * in sync.
   */
  private static ClusterState ofFour() {
    ClusterState before = clusterState(1, 2, MASTER, Fixtures.set(1, SLAVES, THIRDS));
    return before.withVoters(ALL).withMemberList(FOUR);
  }

  private static TestNode four() {
    return TestNode.primary(Fixtures.pair(MASTER), ofFour()).knows(EVERYBODY_ANSWERS);
  }

  private static TestNode ordered(TestNode node, OperatorCommand command) {
    return node.on(new Event.CommandReceived(command, REPLY_ID));
  }

  private static void assertDeclined(
      TestNode node, OperatorCommand command, boolean passing, String why) {
    Phase before = node.phase();
    ordered(node, command);
    assertThat(node.effects())
        .containsExactly(new Effect.Reply(REPLY_ID, new Answer.Declined(why, passing)));
    assertThat(node.phase()).isEqualTo(before);
  }

  private static Optional<ClusterState> proposed(TestNode node) {
    return node.effects(Effect.Ask.class).stream()
        .map(Effect.Ask::request)
        .filter(Request.RecordClusterState.class::isInstance)
        .map(request -> ((Request.RecordClusterState) request).clusterState())
        .findFirst();
  }

  @Test
  void anAddedMemberIsRecordedButNeitherVotesNorIsInSyncYet() {
    TestNode node = ordered(pair(), new OperatorCommand.Add(MemberLists.data(THIRD)));
    ClusterState next = proposed(node).orElseThrow();
    assertThat(next.memberList().orElseThrow().names())
        .containsExactly(MASTER, SLAVE, ARBITER, THIRD);
    assertThat(next.voters()).isEqualTo(PAIR.voters());
    assertThat(next.inSync()).isEqualTo(PAIR.inSync());
  }

  @Test
  void aNodeUpdatesItsPeersWhenTheRecordedMemberListChanges() {
    MemberList five = FOUR.with(MemberLists.arbiter(new MemberId("arbiter-new")));
    TestNode node = four().on(TestNode.witnessed(ofFour().withMemberList(five)));
    assertThat(node.effects(Effect.SetMembers.class)).containsExactly(new Effect.SetMembers(five));
    node.on(TestNode.witnessed(ofFour().withMemberList(five).withInSync(NOBODY)));
    assertThat(node.effects(Effect.SetMembers.class)).isEmpty();
  }

  @Test
  void addingAnExistingMemberIsAcceptedAndChangesNothing() {
    TestNode node = ordered(four(), new OperatorCommand.Add(FOUR.member(THIRD).orElseThrow()));
    assertThat(node.effects(Effect.Reply.class))
        .extracting(Effect.Reply::answer)
        .hasOnlyElementsOfType(Answer.Accepted.class);
    assertThat(proposed(node)).isEmpty();
  }

  @Test
  void addingAMemberWithAConflictingAddressRoleOrSiteIsRejected() {
    Member slave = FOUR.member(SLAVE).orElseThrow();
    Member sameAddress =
        new Member(
            new MemberId("new"), Member.Role.ARBITER, "PG-slave", 1, 2, 3, 7626, 0, false, false);
    assertDeclined(
        four(), new OperatorCommand.Add(sameAddress), false, "pg-slave already uses that address");
    assertDeclined(
        four(),
        new OperatorCommand.Add(MemberLists.arbiter(SLAVE)),
        false,
        "pg-slave is a member with another role: remove it first");
    assertDeclined(
        four(),
        new OperatorCommand.Add(at(slave, "elsewhere")),
        false,
        "pg-slave is a member at another address: remove it first");
    assertDeclined(
        four(),
        new OperatorCommand.Add(slave.in("b")),
        false,
        "pg-slave is a member in another site: remove it first");
  }

  @Test
  void aCandidateThatLearnsOfANewVoterAsksItToo() {
    Event lost = new Event.GossipObserved(Set.of(MASTER));
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), PAIR).on(lost).granted(SLAVE, 2, PAIR);
    node.granted(ARBITER, 2, PAIR.withVoters(ALL).withMemberList(FOUR));
    node.passes(Duration.ofMillis(200));
    assertThat(node.effects(Effect.Ask.class)).anyMatch(asked -> asked.to().contains(THIRD));
  }

  @Test
  void anArbiterCanMoveUnlessItsVoteIsNeeded() {
    TestNode node = ordered(pair(), new OperatorCommand.Move(ARBITER, "elsewhere"));
    ClusterState next = proposed(node).orElseThrow();
    assertThat(next.memberList().orElseThrow().member(ARBITER).orElseThrow().host())
        .isEqualTo("elsewhere");
    assertThat(next.voters()).isEqualTo(PAIR.voters());

    assertDeclined(
        pair().knows(new Event.WitnessesHeard(Set.of(ARBITER), Set.of())),
        new OperatorCommand.Move(ARBITER, "elsewhere"),
        false,
        "the vote of arbiter is needed now, because these members are unreachable: [pg-slave]");
  }

  @Test
  void s1AStandbyGetsAnotherAddressOnlyWhileItIsSilentAtTheOldOne() {
    OperatorCommand move = new OperatorCommand.Move(SLAVE, "elsewhere");
    assertDeclined(pair(), move, true, "pg-slave still answers at pg-slave: stop that node first");
    assertDeclined(
        pair(),
        new OperatorCommand.Move(MASTER, "elsewhere"),
        false,
        "pg-master is the primary: run regent switchover first");

    TestNode node = pair().knows(new Event.WitnessesHeard(Set.of(MASTER, ARBITER), Set.of()));
    assertThat(
            proposed(ordered(node, move))
                .flatMap(ClusterState::memberList)
                .orElseThrow()
                .member(SLAVE))
        .map(Member::host)
        .contains("elsewhere");
  }

  @Test
  void deadStandbyIsRemovedOnlyWhenItsReplacementHasTheData() {
    Event withoutSlave = new Event.WitnessesHeard(Set.of(MASTER, THIRD, ARBITER), Set.of());
    OperatorCommand remove = new OperatorCommand.Remove(SLAVE);
    TestNode cloning =
        TestNode.primary(Fixtures.pair(MASTER), ofFour().withInSync(NOBODY)).knows(withoutSlave);
    assertDeclined(
        cloning,
        remove,
        true,
        "no other standby has the data yet: repeat this command when regent status shows one of [pg-third] in sync");

    TestNode cloned =
        TestNode.primary(Fixtures.pair(MASTER), ofFour().withInSync(Fixtures.set(1, THIRDS)))
            .knows(withoutSlave);
    assertThat(proposed(ordered(cloned, remove)).orElseThrow().memberList())
        .contains(leaving(SLAVE));
  }

  /** It may have been elected in the meantime, and then it could not be removed. */
  @Test
  void addingALeavingMemberCancelsItsRemoval() {
    TestNode leaving =
        TestNode.primary(Fixtures.pair(MASTER), ofFour().withMemberList(leaving(SLAVE)));
    ordered(leaving, new OperatorCommand.Add(FOUR.member(SLAVE).orElseThrow()));
    assertThat(proposed(leaving).orElseThrow().memberList()).contains(FOUR);
  }

  /** The member was marked for removal as a standby, and then elected. */
  @Test
  void aPrimaryDoesNotRemoveItself() {
    ClusterState marked =
        clusterState(1, 2, MASTER, ONLY_SLAVE)
            .withVoters(ALL.without(MASTER))
            .withMemberList(leaving(MASTER));
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), marked).knows(EVERYBODY_ANSWERS);
    node.passes(Duration.ofSeconds(3), primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    assertThat(proposed(node)).isEmpty();
  }

  private static Member at(Member configured, String host) {
    return new Member(
        configured.name(),
        configured.role(),
        host,
        configured.port(),
        configured.ringPort(),
        configured.postgresPort(),
        configured.managementPort(),
        configured.priority(),
        configured.promotable(),
        configured.leaving());
  }

  private static MemberList leaving(MemberId member) {
    return FOUR.with(FOUR.member(member).orElseThrow().asLeaving());
  }

  @Test
  void aRemovalIsRejectedIfTheMemberIsNeededOrTheClusterIsPaused() {
    assertDeclined(
        four(),
        new OperatorCommand.Remove(MASTER),
        false,
        "pg-master is the primary: run regent switchover first");
    assertDeclined(
        pair(),
        new OperatorCommand.Remove(ARBITER),
        false,
        "without arbiter, only [pg-master, pg-slave] would be reachable, which is too few to survive a failure: add a replacement first");
    assertDeclined(
        four().knows(new Event.WitnessesHeard(Set.of(MASTER, THIRD, ARBITER), Set.of())),
        new OperatorCommand.Remove(THIRD),
        false,
        "without pg-third, only [pg-master, arbiter] would be reachable, which is too few to survive a failure: add a replacement first");
    ClusterState onlyOne =
        clusterState(1, 2, MASTER, ONLY_SLAVE).withVoters(ALL).withMemberList(FOUR);
    assertDeclined(
        TestNode.primary(Fixtures.pair(MASTER), onlyOne).knows(EVERYBODY_ANSWERS),
        new OperatorCommand.Remove(SLAVE),
        false,
        "pg-slave is the only standby in sync");
    assertDeclined(
        TestNode.primary(Fixtures.pair(MASTER), ofFour().withPaused(true)).knows(EVERYBODY_ANSWERS),
        new OperatorCommand.Remove(THIRD),
        false,
        "the cluster is paused: run regent resume first");
  }

  @Test
  void aRemovalWaitsForAReplacementThatIsStillStarting() {
    ClusterState added =
        clusterState(1, 2, MASTER, ONLY_SLAVE).withVoters(ALL.without(THIRD)).withMemberList(FOUR);
    assertDeclined(
        TestNode.primary(Fixtures.pair(MASTER), added)
            .knows(new Event.WitnessesHeard(Set.of(MASTER, ARBITER), Set.of())),
        new OperatorCommand.Remove(SLAVE),
        true,
        "the replacement [pg-third] does not answer yet: start its node, and repeat this command");
  }

  /** It may have the only copy of a commit, so it stays a member until nothing depends on it. */
  @Test
  void aRemovedMemberLeavesTheInSyncSetThenTheVotersThenTheMemberList() {
    TestNode node = ordered(four(), new OperatorCommand.Remove(THIRD));
    ClusterState marked = proposed(node).orElseThrow();
    assertThat(marked.memberList()).contains(leaving(THIRD));
    assertThat(marked.voters()).isEqualTo(ALL);
    assertThat(marked.inSync().copyOf(THIRD)).isPresent();

    Event both =
        primarySees("0/6000000", streaming(SLAVES, "0/6000000"), streaming(THIRDS, "0/6000000"));
    inForce(node, marked);
    assertThat(node.effects(Effect.SetSyncStandbys.class))
        .containsExactly(new Effect.SetSyncStandbys(ONLY_SLAVE));
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, Fixtures.lsn("0/6000000")));
    ClusterState unsynced = proposed(node).orElseThrow();
    assertThat(unsynced.inSync()).isEqualTo(ONLY_SLAVE);

    inForce(node, unsynced).passes(Duration.ofSeconds(2), both);
    ClusterState uncounted = proposed(node).orElseThrow();
    assertThat(uncounted.voters()).isEqualTo(ALL.without(THIRD));
    assertThat(uncounted.memberList()).contains(leaving(THIRD));

    inForce(node, uncounted).passes(Duration.ofMillis(500), both);
    assertThat(proposed(node)).as("it has yet to learn that it is out").isEmpty();
    node.passes(Duration.ofSeconds(1), both);
    assertThat(proposed(node).orElseThrow().memberList()).contains(FOUR.without(THIRD));
  }

  private static TestNode inForce(TestNode node, ClusterState revision) {
    return node.knows(TestNode.witnessed(revision)).recordedBy(MASTER, SLAVE, ARBITER);
  }

  @Test
  void aRemovedMemberStopsPostgresAndExits() {
    ClusterState out =
        clusterState(1, 3, MASTER, ONLY_SLAVE)
            .withVoters(ALL.without(THIRD))
            .withMemberList(leaving(THIRD));
    TestNode node =
        TestNode.standby(Fixtures.trio(THIRD, 1), PAIR, THIRDS).on(TestNode.witnessed(out));
    assertThat(node.effects()).contains(new Effect.Stop());
    assertThat(node.phase()).isInstanceOf(Stopping.class);
  }

  /** The in-sync set or the voters may still need it. */
  @Test
  void aLeavingMemberKeepsRunningWhileItIsAVoter() {
    ClusterState counts =
        clusterState(1, 3, MASTER, ONLY_SLAVE).withVoters(ALL).withMemberList(leaving(THIRD));
    TestNode node =
        TestNode.standby(Fixtures.trio(THIRD, 1), PAIR, THIRDS).on(TestNode.witnessed(counts));
    assertThat(node.effects(Effect.Stop.class)).isEmpty();
  }

  /** A newcomer's witness may remember another cluster of the same name. */
  @Test
  void s13AClusterStateOfAnotherDatabaseSystemIsIgnored() {
    ClusterState alien =
        new ClusterState(
            Fixtures.epoch(50),
            1,
            THIRD,
            Optional.empty(),
            NOBODY,
            Optional.of("7999999999999999999"),
            List.of(),
            false,
            ALL,
            Optional.empty(),
            Optional.empty());
    TestNode node =
        pair()
            .on(
                new Event.HeartbeatRefused(
                    Fixtures.epoch(50), Optional.of(alien), Optional.empty()));
    assertThat(node.phase(Phase.Primary.class).clusterState()).isEqualTo(PAIR);
    assertThat(node.phase(Phase.Primary.class).renewal()).isEmpty();
  }
}
