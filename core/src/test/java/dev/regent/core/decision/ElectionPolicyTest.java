package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.LEASE;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.SLAVES_CLONE;
import static dev.regent.core.decision.Fixtures.THIRD;
import static dev.regent.core.decision.Fixtures.THIRDS;
import static dev.regent.core.decision.Fixtures.amongThree;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.set;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Candidate;
import dev.regent.core.decision.state.Phase.Detaching;
import dev.regent.core.decision.state.Phase.Elected;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Rules;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ElectionPolicyTest {
  private static final Event MASTER_LOST = new Event.GossipObserved(Set.of(MASTER));

  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final ClusterState TRIO = amongThree(1, 4, MASTER, set(1, SLAVES, THIRDS));
  private static final ClusterState BOTH_CONFIRM = amongThree(1, 4, MASTER, set(2, SLAVES, THIRDS));

  private static final Resignation HANDED_OVER =
      new Resignation(epoch(1), MASTER, Optional.of(at(2, "0/7000000")), Optional.of(SLAVE));

  private static TestNode slave() {
    return TestNode.standby(Fixtures.pair(SLAVE), PAIR);
  }

  private static TestNode slaveOfThree(ClusterState clusterState) {
    return TestNode.standby(Fixtures.trio(SLAVE, clusterState.inSync().acks()), clusterState);
  }

  private static Answer.Detached told(Copy copy, Position position) {
    return new Answer.Detached(epoch(2), copy, position);
  }

  // S3

  @Test
  void s3AHealthyPrimaryIsLeftAlone() {
    TestNode node = slave().passes(Duration.ofSeconds(5), Fixtures.heartbeat(MASTER, epoch(1)));
    assertThat(node.asked()).isEmpty();
    assertThat(node.phase()).isInstanceOf(Standby.class);
  }

  @Test
  void s3AnElectionStartsWhenLocalGossipLosesThePrimary() {
    TestNode node = slave().on(MASTER_LOST);
    assertThat(node.effects()).hasSize(1);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.PreVote(epoch(2)), MASTER, SLAVE, ARBITER));
  }

  @Test
  void s3TheLossOfAnotherMemberStartsNoElection() {
    TestNode node = slave().on(new Event.GossipObserved(Set.of(ARBITER)));
    assertThat(node.phase()).isInstanceOf(Standby.class);
  }

  @Test
  void s3AnElectionStartsWhenHeartbeatsAreMissingForALease() {
    TestNode node = slave().passes(LEASE);
    assertThat(node.asked()).isEmpty();
    node.passes(Fixtures.TICK);
    assertThat(node.phase()).isInstanceOf(Candidate.class);
  }

  /** This member's own lease is 1 s. */
  @ParameterizedTest(name = "{0} ms")
  @ValueSource(longs = {300, 3000})
  void s3AStandbyWaitsForTheLeaseThatThePrimarysHeartbeatNamed(long lease) {
    long nanos = Duration.ofMillis(lease).toNanos();
    TestNode node = slave().on(new Event.HeartbeatHeard(MASTER, epoch(1), Duration.ofNanos(nanos)));
    node.passes(Duration.ofMillis(lease));
    assertThat(node.asked()).isEmpty();
    node.passes(Fixtures.TICK);
    assertThat(node.phase()).isInstanceOf(Candidate.class);
  }

  @Test
  void s3AHeartbeatOfAnotherEpochDoesNotDelayTheElection() {
    TestNode node = slave().passes(Duration.ofMillis(1100), Fixtures.heartbeat(MASTER, epoch(9)));
    assertThat(node.phase()).isInstanceOf(Candidate.class);
  }

  @ParameterizedTest
  @EnumSource(
      value = Refusal.class,
      names = {"REACHES_PRIMARY", "JUST_STARTED", "NO_RECORD", "PROMISED"})
  void s3ARefusedPreVoteCausesNoPromiseAndNoDetachment(Refusal reason) {
    TestNode node = slave().on(MASTER_LOST).granted(SLAVE, 2, PAIR);
    assertThat(node.asked()).isEmpty();
    node.refused(ARBITER, 1, PAIR, reason);
    node.refused(MASTER, 1, PAIR, reason);
    assertThat(node.effects()).isEmpty();
    node.passes(Duration.ofMillis(40));
    assertThat(node.asked())
        .as("nothing was promised, so they are asked again: the hold ends at any moment")
        .containsExactly(TestNode.asked(new Request.PreVote(epoch(2)), MASTER, ARBITER));
    node.passes(Duration.ofMillis(380)).refused(ARBITER, 1, PAIR, reason);
    assertThat(node.phase()).isInstanceOf(Standby.class);
    assertThat(node.effects()).isEmpty();
  }

  /**
   * After a long time without a primary, witnesses get seconds to answer, because they may be busy.
   */
  @Test
  void aSplitVoteEndsSoonEvenAfterALongTimeWithoutAPrimary() {
    TestNode node = slaveOfThree(TRIO).later(Duration.ofMinutes(1)).on(MASTER_LOST);
    node.granted(SLAVE, 2, TRIO).granted(THIRD, 2, TRIO).granted(SLAVE, 2, TRIO);
    node.passes(Duration.ofSeconds(1));
    assertThat(node.phase()).isInstanceOf(Phase.Candidate.class);
    node.refused(THIRD, 2, TRIO, Refusal.PROMISED);
    node.passes(Fixtures.TICK);
    assertThat(node.phase()).isInstanceOf(Standby.class);
  }

  @Test
  void s3ATriggerFileStartsOneVoteRoundThatWitnessesCanRefuse() {
    TestNode node = slave().on(new Event.PromotionRequested());
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.PreVote(epoch(2)), MASTER, SLAVE, ARBITER));
    node.refused(ARBITER, 1, PAIR, Refusal.REACHES_PRIMARY);
    node.refused(MASTER, 1, PAIR, Refusal.REACHES_PRIMARY);
    node.passes(Duration.ofMillis(420)).refused(ARBITER, 1, PAIR, Refusal.REACHES_PRIMARY);
    assertThat(node.phase()).isInstanceOf(Standby.class);
    node.passes(Duration.ofMillis(500));
    assertThat(node.asked()).as("one vote round, no more").isEmpty();
  }

  /** A vote cannot disturb a primary then, and clients are waiting. */
  @ParameterizedTest(name = "{0} ms after the resignation: pre-vote {1}")
  @CsvSource({"0, false", "999, false", "1000, true"})
  void s3ACandidateSkipsThePreVoteJustAfterAResignation(long millis, boolean preVote) {
    Resignation resignation = new Resignation(epoch(1), MASTER, Optional.empty(), Optional.empty());
    TestNode node = slave().knows(TestNode.resigned(PAIR, resignation));
    node.later(Duration.ofMillis(millis)).on(new Event.Ticked());
    assertThat(node.asked())
        .containsExactly(
            preVote
                ? TestNode.asked(new Request.PreVote(epoch(2)), MASTER, SLAVE, ARBITER)
                : TestNode.asked(new Request.RequestVote(epoch(2)), SLAVE));
  }

  @Test
  void aSuccessorThatHasJustBecomeAStandbyRequestsVotesAtOnce() {
    TestNode node = slave();
    node.in(node.phase(Standby.class).withCandidateAt(node.now().plus(Duration.ofSeconds(3))));
    node.on(TestNode.resigned(PAIR, HANDED_OVER));
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RequestVote(epoch(2)), SLAVE));
  }

  @Test
  void aSuccessorBacksOffAfterAFailedCandidacy() {
    TestNode node = slave().on(TestNode.resigned(PAIR, HANDED_OVER));
    node.refused(SLAVE, 1, PAIR, Refusal.JUST_STARTED);
    assertThat(node.on(new Event.Ticked()).phase()).isInstanceOf(Standby.class);
    assertThat(node.later(Duration.ofMillis(500)).on(new Event.Ticked()).phase())
        .isInstanceOf(Candidate.class);
  }

  @Test
  void aSuccessorWhoseRequestHasFailedPausesAfterADetachment() {
    TestNode node = slave();
    Standby standby = node.phase(Standby.class);
    node.on(TestNode.resigned(PAIR, HANDED_OVER));
    node.in(standby.withCandidateAt(node.now().plus(Duration.ofSeconds(3))));

    assertThat(node.passes(Duration.ofSeconds(2)).asked())
        .noneMatch(it -> it.request() instanceof Request.PreVote);
    assertThat(node.passes(Duration.ofSeconds(2)).asked())
        .anyMatch(it -> it.request() instanceof Request.PreVote);
  }

  // S2

  @Test
  void s2TheLocalWitnessPromisesBeforeAnyOtherIsAsked() {
    TestNode node = slave().on(MASTER_LOST).granted(SLAVE, 2, PAIR).granted(ARBITER, 2, PAIR);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RequestVote(epoch(2)), SLAVE));
    node.granted(SLAVE, 2, PAIR);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RequestVote(epoch(2)), MASTER, ARBITER));
  }

  @Test
  void s2APreVoteMajorityMustIncludeTheLocalWitness() {
    TestNode node = slave().on(MASTER_LOST).granted(MASTER, 2, PAIR).granted(ARBITER, 2, PAIR);
    assertThat(node.asked()).isEmpty();
  }

  @Test
  void s1VotesAreCountedOverTheConfiguredMembers() {
    TestNode node = slaveOfThree(TRIO).on(MASTER_LOST);
    node.granted(SLAVE, 2, TRIO);
    assertThat(node.asked()).as("1 of 3").isEmpty();
    node.on(new Event.Answered(node.round() - 1, THIRD, granted(2, TRIO)));
    assertThat(node.asked()).as("an answer to another round").isEmpty();
    node.granted(THIRD, 3, TRIO);
    assertThat(node.asked()).as("a vote for another epoch").isEmpty();
    node.granted(THIRD, 2, TRIO);
    assertThat(node.asked()).as("2 of 3").hasSize(1);
  }

  private static Answer granted(long epoch, ClusterState clusterState) {
    return new Answer.VoteGranted(epoch(epoch), Optional.of(clusterState), Optional.empty());
  }

  // S4

  @ParameterizedTest(name = "R = {0} => pg-slave, {1}, is a candidate: {2}")
  @CsvSource({
    "pg-slave,            with the recorded copy, true",
    "pg-slave,            with another copy,      false",
    "pg-third,            with the recorded copy, false",
    "'pg-slave pg-third', with the recorded copy, true",
    "'',                  with the recorded copy, false",
  })
  void s4OnlyTheRecordedCopyIsACandidate(String names, String copy, boolean stands) {
    Copy[] copies =
        Stream.of(SLAVES, THIRDS)
            .filter(each -> names.contains(each.member().name()))
            .toArray(Copy[]::new);
    InSyncSet inSync = copies.length == 0 ? NOBODY : set(1, copies);
    TestNode node =
        TestNode.standby(
            Fixtures.trio(SLAVE, 1),
            clusterState(1, 4, MASTER, inSync),
            copy.equals("with another copy") ? SLAVES_CLONE : SLAVES);
    node.passes(Duration.ofSeconds(5), MASTER_LOST);
    assertThat(node.asked().stream().anyMatch(asked -> asked.request() instanceof Request.PreVote))
        .isEqualTo(stands);
  }

  @Test
  void s4ACandidateObeysTheNewestClusterStateAmongTheVotes() {
    ClusterState dropped =
        // Only one witness reports this revision, but it may be in force.
        clusterState(1, 5, MASTER, NOBODY);
    TestNode node = slave().on(MASTER_LOST);
    node.granted(SLAVE, 2, PAIR).granted(ARBITER, 2, PAIR).granted(SLAVE, 2, PAIR);
    node.granted(ARBITER, 2, dropped);
    assertThat(node.effects()).isEmpty();
    assertThat(node.phase()).isInstanceOf(Standby.class);
  }

  @Test
  void s4TheOnlyInSyncStandbyIsPromotedOnceItHasDetached() {
    TestNode node = slave().knows(MASTER_LOST).electedIn(2, ARBITER, PAIR);
    node.detachedIn(2, at(2, "0/7000000"));
    assertThat(node.phase(Promoting.class).clusterState())
        .isEqualTo(PAIR.succeededBy(epoch(2), SLAVE, NOBODY).withPrimaryCopy(Fixtures.SLAVES));
  }

  @Test
  void s4OneReportOfTwoIsTooFewWhenCommitsNeedOneConfirmation() {
    TestNode node = slaveOfThree(TRIO).knows(MASTER_LOST).electedIn(2, THIRD, TRIO);
    node.detachedIn(2, at(2, "0/7000000"));
    assertThat(node.phase()).isInstanceOf(Elected.class);
    node.passes(Duration.ofSeconds(5), new Event.GossipObserved(Set.of(MASTER, THIRD)));
    assertThat(node.phase()).isInstanceOf(Standby.class);
    assertThat(node.effects()).isEmpty();
  }

  @Test
  void theElectionIsNotRepeatedWhileAReachableStandbyVerifiesItsWal() {
    TestNode node = slaveOfThree(TRIO).knows(MASTER_LOST).electedIn(2, THIRD, TRIO);
    node.detachedIn(2, at(2, "0/7000000")).passes(Duration.ofSeconds(60), MASTER_LOST);
    assertThat(node.phase()).isInstanceOf(Elected.class);
    node.refused(THIRD, 2, TRIO, Refusal.UNABLE);
    assertThat(node.phase()).isInstanceOf(Standby.class);
  }

  @Test
  void s4AnElectedStandbyStopsWaitingForReportsWhenALaterPrimaryIsRecorded() {
    TestNode node = slaveOfThree(TRIO).knows(MASTER_LOST).electedIn(2, THIRD, TRIO);
    node.detachedIn(2, at(2, "0/7000000"));
    node.on(TestNode.witnessed(3, TRIO));
    assertThat(node.phase()).as("a later promise alone").isInstanceOf(Elected.class);
    node.on(TestNode.witnessed(TRIO.succeededBy(epoch(3), MASTER, TRIO.inSync())));
    assertThat(node.phase()).isInstanceOf(Standby.class);
  }

  @Test
  void s4OneReportOfTwoIsEnoughWhenBothStandbysConfirmEachCommit() {
    TestNode node = slaveOfThree(BOTH_CONFIRM).knows(MASTER_LOST).electedIn(2, THIRD, BOTH_CONFIRM);
    node.detachedIn(2, at(2, "0/7000000"));
    assertThat(node.phase(Promoting.class).clusterState().inSync()).isEqualTo(NOBODY);
  }

  @ParameterizedTest(name = "pg-slave 2:0/7000000, pg-third {0} => {1}")
  @CsvSource({
    "2:0/6FFFFFF, pg-slave with none",
    "2:0/7000000, pg-slave with 1 of [pg-third_000000000000000c]",
    "1:0/9000000, pg-slave with none",
    "2:0/7000001, pg-third is to be a candidate",
    "3:0/1000000, pg-third is to be a candidate",
  })
  void s4TheStandbyWithTheMostWalWinsAndThoseWithEqualWalStayInSync(String thirds, String outcome) {
    TestNode node = slaveOfThree(TRIO).knows(MASTER_LOST).electedIn(2, THIRD, TRIO);
    node.detachedIn(2, at(2, "0/7000000"));
    String[] parts = thirds.split(":", 2);
    node.answered(THIRD, told(THIRDS, at(Integer.parseInt(parts[0]), parts[1])));
    if (outcome.startsWith("pg-third")) {
      assertThat(node.asked())
          .containsExactly(TestNode.asked(new Request.BecomeCandidate(epoch(2)), THIRD));
      node.passes(LEASE.minus(Fixtures.TICK), MASTER_LOST);
      assertThat(node.asked()).as("it stays out for a lease").isEmpty();
    } else {
      assertThat("pg-slave with " + node.phase(Promoting.class).clusterState().inSync())
          .isEqualTo(outcome);
    }
  }

  @Test
  void s4AReportFromACopyOtherThanTheRecordedOneDoesNotCount() {
    TestNode node = slaveOfThree(TRIO).knows(MASTER_LOST).electedIn(2, THIRD, TRIO);
    node.detachedIn(2, at(2, "0/7000000"));
    node.answered(THIRD, told(new Copy(THIRD, "00000000000000cc"), at(2, "0/6000000")));
    assertThat(node.phase()).isInstanceOf(Elected.class);
  }

  @Test
  void s4ACandidateIsNotPromotedBeforeItsOwnWalPositionIsKnown() {
    TestNode node = slaveOfThree(BOTH_CONFIRM).knows(MASTER_LOST).electedIn(2, THIRD, BOTH_CONFIRM);
    node.answered(THIRD, told(THIRDS, at(2, "0/7000000")));
    assertThat(node.phase()).isInstanceOf(Elected.class);
  }

  @Test
  void s4TheRecordedPrimaryIsReelectedWithoutDetachingAnyStandby() {
    TestNode node = TestNode.restarted(Fixtures.pair(MASTER), PAIR).electedIn(2, ARBITER, PAIR);
    assertThat(node.effects(Effect.Detach.class)).isEmpty();
    assertThat(node.phase(Promoting.class).clusterState())
        .as("it keeps R and k")
        .isEqualTo(
            PAIR.succeededBy(epoch(2), MASTER, ONLY_SLAVE).withPrimaryCopy(Fixtures.MASTERS));
  }

  @Test
  void s4AReelectedPrimaryWithASubscriptionBeginsWithoutInSyncStandbys() {
    TestNode node = TestNode.restarted(Fixtures.pair(MASTER), PAIR);
    node.knows(Fixtures.replayed(node.state().facts().data().position(), false));
    node.electedIn(2, ARBITER, PAIR);
    assertThat(node.phase(Promoting.class).clusterState().inSync()).isEqualTo(NOBODY);
  }

  @Test
  void s4ARestartedPrimaryWaitsBrieflyForItsFirstPollAndThenAssumesASubscription() {
    TestNode node = TestNode.restarted(Fixtures.pair(MASTER), PAIR);
    node.knows(Fixtures.standbySees(node.state().facts().data().position(), false));
    assertThat(node.on(new Event.Ticked()).phase()).isInstanceOf(Standby.class);

    node.later(Fixtures.UNRESPONSIVE.dividedBy(2)).electedIn(2, ARBITER, PAIR);
    assertThat(node.phase(Promoting.class).clusterState().inSync()).isEqualTo(NOBODY);
  }

  @ParameterizedTest(name = "commits wait: {0}, without workers: {1} => stays in sync: {2}")
  @CsvSource({"true, false, true", "false, true, true", "false, false, false"})
  void s4AStandbyWithEqualWalStaysInSyncOnlyIfNoCommitCanBypassIt(
      boolean commitsWait, boolean withoutWorkers, boolean stays) {
    Position end = at(2, "0/7000000");
    TestNode node = slaveOfThree(TRIO).knows(MASTER_LOST, Fixtures.replayed(end, withoutWorkers));
    node.electedIn(2, THIRD, TRIO);
    node.on(new Event.Detached(epoch(2), end, commitsWait), new Event.DetachmentRecorded(epoch(2)));
    node.answered(THIRD, told(THIRDS, end));
    assertThat(node.phase(Promoting.class).clusterState().inSync().contains(THIRDS))
        .isEqualTo(stays);
  }

  @Test
  void s4AFormerPrimaryIsNotReelectedIfAVoteShowsANewerPrimary() {
    ClusterState newer = clusterState(2, 1, SLAVE, NOBODY);
    TestNode node =
        TestNode.restarted(Fixtures.pair(MASTER), PAIR).knows(TestNode.witnessed(2, PAIR));
    node.electedIn(3, ARBITER, newer);
    assertThat(node.phase()).isInstanceOf(Standby.class);
    assertThat(node.asked()).isEmpty();
  }

  @Test
  void aStandbyThatIsAskedToBeACandidateStartsAPreVoteAtOnce() {
    TestNode node = slaveOfThree(TRIO).on(new Event.CandidacyRequested(THIRD, epoch(2)));
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.PreVote(epoch(2)), MASTER, SLAVE, THIRD));
  }

  // S5

  @Test
  void s5AStandbyIsElectedThenDetachesThenRecordsThatBeforeItsPositionCounts() {
    TestNode node = slave().on(MASTER_LOST);
    node.granted(SLAVE, 2, PAIR).granted(ARBITER, 2, PAIR).granted(SLAVE, 2, PAIR);
    assertThat(node.effects(Effect.Detach.class)).isEmpty();
    node.granted(ARBITER, 2, PAIR);
    assertThat(node.effects())
        .filteredOn(effect -> !(effect instanceof Effect.Ask))
        .containsExactly(
            new Effect.BlockUpstream(Optional.of(MASTER)), new Effect.Detach(epoch(2)));

    node.on(new Event.DetachmentRecorded(epoch(2)));
    assertThat(node.phase()).as("nothing is detached yet").isInstanceOf(Elected.class);

    node.on(new Event.Detached(epoch(2), at(2, "0/7000000"), true));
    assertThat(node.effects()).containsExactly(new Effect.RecordDetachment(epoch(2)));

    node.on(new Event.DetachmentRecorded(epoch(2)));
    assertThat(node.effects()).first().isEqualTo(new Effect.AdmitReaders(false));
    assertThat(node.phase()).isInstanceOf(Promoting.class);
  }

  /**
   * No standby detaches from a primary that was shut down, if this copy has all of its WAL (S5).
   */
  @ParameterizedTest(name = "shut down at 2:0/7000000, this copy is seen at {0}:{1} => {2}")
  @CsvSource({
    "2, 0/7000000, promoted",
    "2, 0/6FFFFFF, detaches",
    "1, 0/7000000, detaches",
    "3, 0/7000000, detaches",
  })
  void s5AStandbyWithAllWalOfAShutDownPrimaryNeedNotDetach(
      int timeline, String reaches, String outcome) {
    TestNode node =
        slave()
            .knows(
                Fixtures.standbySees(at(timeline, reaches), false),
                TestNode.resigned(PAIR, HANDED_OVER));
    node.electedIn(2, ARBITER, PAIR);
    assertThat(node.phase())
        .isInstanceOf(outcome.equals("promoted") ? Promoting.class : Candidate.class);
    node.later(Duration.ofMillis(100)).on(new Event.Ticked());
    assertThat(node.phase())
        .as("it has had the time to look at its WAL again")
        .isInstanceOf(outcome.equals("promoted") ? Promoting.class : Elected.class);
  }

  /** The end of its WAL is unknown, but no commit was acknowledged beyond this position. */
  @ParameterizedTest(name = "commits waited for the standby: {0} => {1}")
  @CsvSource({"true, promoted", "false, detaches"})
  void s5ASynchronousStandbyNeedNotDetachFromAPrimaryThatResignedAfterACrash(
      boolean waited, String outcome) {
    Rules rules = waited ? Fixtures.pair(SLAVE) : Fixtures.asynchronousPair(SLAVE);
    Resignation crashed = new Resignation(epoch(1), MASTER, Optional.empty(), Optional.empty());
    TestNode node = TestNode.standby(rules, PAIR).knows(TestNode.resigned(PAIR, crashed));
    node.electedIn(2, ARBITER, PAIR);
    assertThat(node.phase())
        .isInstanceOf(outcome.equals("promoted") ? Promoting.class : Elected.class);
  }

  /** The other standbys must stay in the in-sync set. */
  @Test
  void s5OneOfSeveralInSyncStandbysAwaitsTheOthersEvenAfterAHandover() {
    TestNode node =
        slaveOfThree(TRIO)
            .knows(
                Fixtures.standbySees(at(2, "0/7000000"), false),
                TestNode.resigned(TRIO, HANDED_OVER));
    assertThat(node.electedIn(2, THIRD, TRIO).phase()).isInstanceOf(Elected.class);
  }

  @Test
  void s5EveryOtherMemberOfTheSetIsAskedToDetach() {
    TestNode node = slaveOfThree(TRIO).knows(MASTER_LOST).electedIn(2, THIRD, TRIO);
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.Detach(epoch(2)), THIRD));
  }

  @Test
  void s5AStandbyReportsItsPositionOnlyWhenItsDetachmentIsOnDisk() {
    TestNode node = slaveOfThree(TRIO).on(new Event.DetachRequested(THIRD, epoch(2), 77));
    assertThat(node.effects())
        .containsExactly(
            new Effect.BlockUpstream(Optional.of(MASTER)), new Effect.Detach(epoch(2)));

    node.on(new Event.Detached(epoch(2), at(2, "0/7000000"), true));
    assertThat(node.effects()).containsExactly(new Effect.RecordDetachment(epoch(2)));

    node.on(new Event.DetachmentRecorded(epoch(2)));
    assertThat(node.effects())
        .containsExactly(new Effect.Reply(77, told(SLAVES, at(2, "0/7000000"))));
    node.passes(LEASE.minus(Fixtures.TICK), MASTER_LOST);
    assertThat(node.asked()).as("the candidate has a lease's time").isEmpty();
  }

  @Test
  void s5ARepeatedDetachRequestIsAnsweredAgain() {
    TestNode node = slaveOfThree(TRIO).on(new Event.DetachRequested(THIRD, epoch(2), 77));
    node.on(new Event.DetachRequested(THIRD, epoch(2), 78)).detachedIn(2, at(2, "0/7000000"));
    assertThat(node.effects(Effect.Reply.class))
        .containsExactly(new Effect.Reply(78, told(SLAVES, at(2, "0/7000000"))));
    node.knows(TestNode.detached(2, TRIO)).on(new Event.DetachRequested(THIRD, epoch(2), 79));
    assertThat(node.phase()).isInstanceOf(Detaching.class);
  }

  /** It has more WAL than the requester, and a lost request would waste an election. */
  @Test
  void aStandbyAskedToTakeOverWhileDetachingIsACandidateOnceItHasAnswered() {
    TestNode node = slaveOfThree(TRIO).knows(MASTER_LOST);
    node.on(new Event.DetachRequested(THIRD, epoch(2), 77));
    node.on(new Event.CandidacyRequested(THIRD, epoch(2))).later(LEASE.multipliedBy(2));
    node.detachedIn(2, at(2, "0/7000000"));
    assertThat(node.effects(Effect.Reply.class)).hasSize(1);
    assertThat(node.on(new Event.Ticked()).phase()).isInstanceOf(Candidate.class);
  }

  @ParameterizedTest(name = "asked for epoch {0}, detached in {1}, recorded 1 => refused: {2}")
  @CsvSource({"1, 0, true", "2, 3, true", "2, 2, false", "2, 0, false", "4, 3, false"})
  void s5ADetachRequestOfAnOutdatedEpochIsRefused(long asked, long detached, boolean refused) {
    TestNode node = slaveOfThree(TRIO).knows(TestNode.detached(detached, TRIO));
    node.on(new Event.DetachRequested(THIRD, epoch(asked), 77));
    assertThat(node.effects(Effect.Detach.class)).hasSize(refused ? 0 : 1);
    assertThat(node.effects(Effect.Reply.class)).hasSize(refused ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource({"9, true", "20, true", "60, false"})
  void aSlowDetachmentNeedsNoSecondElection(long seconds, boolean isPromoted) {
    TestNode node = slave().knows(MASTER_LOST).electedIn(2, ARBITER, PAIR);
    node.later(Duration.ofSeconds(seconds)).on(new Event.Ticked());
    node.detachedIn(2, at(2, "0/7000000"));
    assertThat(node.phase()).isInstanceOf(isPromoted ? Promoting.class : Standby.class);
  }

  @Test
  void s5ACandidateWhoseDetachmentFailsIsNotPromoted() {
    TestNode node = slave().knows(MASTER_LOST).electedIn(2, ARBITER, PAIR);
    node.on(new Event.Failed(Event.Operation.DETACH, "the receiver does not end"));
    assertThat(node.phase()).isInstanceOf(Standby.class);
    assertThat(node.effects()).isEmpty();
  }

  // S14

  @ParameterizedTest(name = "resigned at 2:0/7000000, this copy reaches {0}, {1} s later => {2}")
  @CsvSource({
    "0/7000000, 0,  promoted",
    "0/6FFFFFF, 0,  held",
    "0/6FFFFFF, 59, held",
    "0/6FFFFFF, 61, promoted",
  })
  void s14AStandbyWithLessWalThanTheResignedPrimaryIsHeldBack(
      String reaches, long seconds, String outcome) {
    TestNode node = slave().knows(MASTER_LOST, TestNode.resigned(PAIR, HANDED_OVER));
    node.later(Duration.ofSeconds(seconds)).electedIn(2, ARBITER, PAIR);
    node.later(Duration.ofMillis(100)).on(new Event.Ticked());
    node.detachedIn(2, at(2, reaches));
    assertThat(node.phase())
        .isInstanceOf(outcome.equals("promoted") ? Promoting.class : Standby.class);
  }

  private static TestNode electedAhead() {
    TestNode node =
        slave()
            .knows(
                Fixtures.standbySees(at(2, "0/7000000"), true),
                TestNode.resigned(PAIR, Resignation.ahead(epoch(1), MASTER, SLAVE)));
    return node.electedIn(2, ARBITER, PAIR);
  }

  /** The old primary resigned ahead, when its shutdown began (S14). */
  @Test
  void s14AStandbyElectedBeforeTheOldPrimaryHasShutDownWaitsForIt() {
    TestNode node = electedAhead().passes(LEASE);
    assertThat(node.phase()).isInstanceOf(Candidate.class);
    assertThat(node.effects()).isEmpty();
    node.on(TestNode.resigned(PAIR, HANDED_OVER));
    assertThat(node.phase()).isInstanceOf(Promoting.class);
  }

  @Test
  void s14ACandidateDetachesIfTheOldPrimaryNeverReportsItsFinalLsn() {
    TestNode node = electedAhead().passes(Duration.ofMillis(5080));
    assertThat(node.phase()).isInstanceOf(Candidate.class);
    node.passes(Fixtures.TICK);
    assertThat(node.phase()).isInstanceOf(Elected.class);
    assertThat(node.effects(Effect.Detach.class)).hasSize(1);
  }

  /** All members are being stopped, so the old primary must not wait for its successor. */
  @Test
  void s14AWaitingSuccessorThatIsStoppedNotifiesTheOldPrimary() {
    TestNode node = electedAhead().on(new Event.StopRequested());
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.Leave(), MASTER));
  }

  @Test
  void s14AWaitingSuccessorWithdrawsWhenAHigherEpochIsPromised() {
    TestNode node = electedAhead().on(TestNode.witnessed(3, PAIR));
    assertThat(node.phase()).isInstanceOf(Standby.class);
  }

  // Timeouts and cancellations

  @Test
  void anElectionStageThatTakesTooLongIsAbandoned() {
    TestNode node = slave().on(MASTER_LOST).passes(Duration.ofSeconds(3));
    assertThat(node.phase()).isInstanceOf(Standby.class);
    node.passes(Duration.ofMillis(200), MASTER_LOST);
    assertThat(node.phase()).isInstanceOf(Candidate.class);
  }

  @Test
  void theLateAnswersOfABusyArbiterCount() {
    TestNode node = slave().on(MASTER_LOST).granted(SLAVE, 2, PAIR);
    node.passes(Duration.ofSeconds(2)).granted(ARBITER, 2, PAIR);
    node.granted(SLAVE, 2, PAIR);
    node.passes(Duration.ofSeconds(2)).granted(ARBITER, 2, PAIR);
    assertThat(node.phase()).isInstanceOf(Elected.class);
  }

  @Test
  void aPreVoteIsNotRepeatedUntilTheLocalWitnessMayVote() {
    TestNode node = refusedByItself();
    node.passes(Duration.ofMillis(260));
    assertThat(node.asked()).as("the hold is 2 %% longer than the lease").isEmpty();
    node.passes(Fixtures.TICK);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.PreVote(epoch(2)), MASTER, SLAVE, ARBITER));
  }

  @Test
  void aResignationEndsTheWaitForTheLocalWitness() {
    TestNode node = refusedByItself().passes(Duration.ofMillis(40));
    node.on(
        new Event.WitnessReported(epoch(1), Optional.of(PAIR), Optional.of(HANDED_OVER), epoch(0)));
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.PreVote(epoch(2)), MASTER, SLAVE, ARBITER));
  }

  /** Returns a member that becomes a candidate after three quarters of its one-second lease. */
  private static TestNode refusedByItself() {
    TestNode node = slave().on(new Event.HeartbeatHeard(MASTER, epoch(1), LEASE));
    node.later(Duration.ofMillis(750)).on(MASTER_LOST);
    return node.refused(SLAVE, 1, PAIR, Refusal.REACHES_PRIMARY);
  }

  @Test
  void aMemberWhosePostgresExitsLeavesTheElection() {
    for (TestNode node :
        List.of(
            slave().on(MASTER_LOST),
            slave().knows(MASTER_LOST).electedIn(2, ARBITER, PAIR),
            slaveOfThree(TRIO).on(new Event.DetachRequested(THIRD, epoch(2), 77)))) {
      node.on(new Event.Exited());
      assertThat(node.phase(Standby.class).server()).isEqualTo(Phase.ServerState.FAILED);
    }
  }

  @Test
  void aChangeOfUpstreamThatEndsDuringAVoteRoundIsNoticed() {
    TestNode node = TestNode.restarted(Fixtures.trio(SLAVE, 1), TRIO);
    node.on(Fixtures.heartbeat(MASTER, epoch(1)));
    assertThat(node.effects(Effect.Follow.class)).hasSize(1);
    node.on(new Event.GossipObserved(Set.of(MASTER))).on(new Event.Followed(MASTER));
    node.refused(THIRD, 1, TRIO, Refusal.REACHES_PRIMARY);
    node.refused(MASTER, 1, TRIO, Refusal.REACHES_PRIMARY);
    node.later(Duration.ofMillis(420)).on(new Event.Ticked());
    assertThat(node.phase(Standby.class).moving()).isFalse();
  }

  @Test
  void aFailedChangeOfUpstreamDuringAVoteRoundIsTriedAgain() {
    TestNode node = TestNode.restarted(Fixtures.trio(SLAVE, 1), TRIO);
    node.on(Fixtures.heartbeat(MASTER, epoch(1)));
    node.on(new Event.GossipObserved(Set.of(MASTER)));
    node.on(new Event.Failed(Event.Operation.FOLLOW, "no session"));
    node.refused(THIRD, 1, TRIO, Refusal.REACHES_PRIMARY);
    node.refused(MASTER, 1, TRIO, Refusal.REACHES_PRIMARY);
    node.later(Duration.ofMillis(420)).on(new Event.GossipObserved(Set.of()));
    assertThat(node.phase(Standby.class).upstream()).isEmpty();
    node.passes(Duration.ofSeconds(1), Fixtures.heartbeat(MASTER, epoch(1)));
    assertThat(node.effects(Effect.Follow.class)).isNotEmpty();
  }
}
