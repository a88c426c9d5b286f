package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.values.ReplicationView;
import dev.regent.core.values.Retention;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** S18 after restores from snapshots. pg-master was the primary on timeline 2. */
class SnapshotPolicyTest {
  private static final ClusterState BEFORE = Fixtures.clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final Position OLD = at(2, "0/4000000");
  private static final Position NEW = at(2, "0/6000000");
  private static final Event TICK = new Event.Ticked();
  private static final Event SLAVE_HEARTBEATS = Fixtures.heartbeat(SLAVE, epoch(2));

  /** A member whose node and PostgreSQL have restarted with this much WAL. */
  private static TestNode restarted(MemberId me, ClusterState state, Position end) {
    TestNode node =
        TestNode.started(Fixtures.pair(me))
            .on(
                TestNode.witnessed(state),
                new Event.DirectoryFound(Fixtures.directory(Fixtures.copyOf(me))));
    return node.on(new Event.Started(end)).knows(Fixtures.replayed(end, true));
  }

  private static Event reports(MemberId member, Optional<Position> end) {
    Answer.Known known =
        new Answer.Known(true, true, Epoch.NONE, Optional.empty(), Optional.empty(), 0, 0);
    return new Event.Answered(0, member, known.withWal(end, end.isEmpty()));
  }

  private static boolean becomesCandidate(TestNode node, Duration within, Event... alongside) {
    return node.passes(within, alongside).asked().stream()
        .anyMatch(asked -> asked.request() instanceof Request.PreVote);
  }

  private static List<ProblemCode> problems(TestNode node) {
    return StatusBuilder.of(node.rules(), node.state(), node.now()).findings().stream()
        .map(Finding::code)
        .toList();
  }

  @ParameterizedTest(name = "paused: {0}, in sync: {1}")
  @CsvSource({"false, true", "true, true", "false, false"})
  void s18ARestoredPrimaryFetchesTheMissingWalBeforeItIsReelected(boolean paused, boolean inSync) {
    ClusterState state = BEFORE.withPaused(paused).withInSync(inSync ? ONLY_SLAVE : NOBODY);
    TestNode node = restarted(MASTER, state, OLD).on(reports(SLAVE, Optional.of(NEW)));
    assertThat(node.effects()).contains(new Effect.FetchWal(List.of(SLAVE)));

    node.on(new Event.WalFetched(OLD));
    assertThat(becomesCandidate(node, Duration.ofSeconds(15))).as("the fetch failed").isFalse();
    assertThat(node.effects(Effect.FetchWal.class)).as("it is repeated").hasSize(1);
    assertThat(SnapshotPolicy.problem(node.rules(), node.state().facts()).orElseThrow())
        .endsWith("pg-slave has more WAL, which could not be fetched");
    assertThat(problems(node)).containsExactly(ProblemCode.PRIMARY_DATA_OUTDATED);

    assertThat(node.on(new Event.WalFetched(NEW)).phase()).isInstanceOf(Phase.Candidate.class);
  }

  @Test
  void s18AnOperatorMayPromoteARestoredPrimaryByForce() {
    TestNode node =
        restarted(MASTER, BEFORE, OLD)
            .on(reports(SLAVE, Optional.of(NEW)), new Event.WalFetched(OLD));
    node.on(
        new Event.CommandReceived(new OperatorCommand.ForcePromotion(MASTER, Set.of(SLAVE), 7), 1));
    assertThat(node.effects(Effect.Reply.class)).singleElement().asString().contains("are lost");
    assertThat(node.phase()).isInstanceOf(Phase.Promoting.class);
  }

  @Test
  void s18ARestoredPrimaryDoesNotReplaceASuccessorThatFailedDuringItsPromotion() {
    ClusterState elected =
        BEFORE.succeededBy(epoch(2), SLAVE, NOBODY.with(Fixtures.MASTERS, Integer.MAX_VALUE));
    Resignation stopped = new Resignation(epoch(1), MASTER, Optional.of(NEW), Optional.empty());
    Event resigned = TestNode.resigned(elected, stopped);
    Duration wait = Duration.ofMinutes(2);

    assertThat(becomesCandidate(restarted(MASTER, elected, NEW).on(resigned), wait)).isTrue();
    assertThat(becomesCandidate(restarted(MASTER, elected, OLD).on(resigned), wait)).isFalse();
  }

  /** Returns the second revision of epoch 2, in which pg-master was re-elected on timeline 3. */
  private static ClusterState reelectedAt(Position end) {
    return BEFORE
        .succeededBy(epoch(2), MASTER, ONLY_SLAVE)
        .withPrimaryCopy(Fixtures.MASTERS)
        .withPromotion(new PromotionRecord(epoch(2), MASTER, 3, end.lsn()), 200);
  }

  private static Event arbiterKnows(ClusterState state) {
    return new Event.Answered(
        0,
        ARBITER,
        new Answer.Known(true, false, state.epoch(), Optional.of(state), Optional.empty(), 0, 0));
  }

  static Stream<Named<TestNode>> restoredPrimaries() {
    ClusterState alone = BEFORE.withInSync(NOBODY);
    Resignation stopped = new Resignation(epoch(1), MASTER, Optional.of(NEW), Optional.empty());
    return Stream.of(
        named("lacks WAL before its promotion", restarted(MASTER, reelectedAt(NEW), OLD)),
        named(
            "lacks that WAL, and no standby is in sync",
            restarted(MASTER, reelectedAt(NEW).withInSync(NOBODY), OLD)),
        named("lacks its timeline", restarted(MASTER, reelectedAt(OLD).withInSync(NOBODY), OLD)),
        named(
            "lacks WAL before its shutdown",
            restarted(MASTER, alone, OLD).on(TestNode.resigned(alone, stopped))),
        named(
            "has forgotten an epoch",
            restarted(MASTER, BEFORE, OLD).on(arbiterKnows(reelectedAt(OLD)))),
        named("has forgotten a revision", restarted(MASTER, BEFORE, OLD).on(arbiterKnows(alone))),
        named(
            "learns of that revision before its own witness reports",
            TestNode.started(Fixtures.pair(MASTER))
                .on(
                    arbiterKnows(alone),
                    TestNode.witnessed(BEFORE),
                    new Event.DirectoryFound(Fixtures.directory(Fixtures.MASTERS)),
                    new Event.Started(OLD))));
  }

  @ParameterizedTest
  @MethodSource("restoredPrimaries")
  void s18APrimaryThatIsKnownToBeRestoredWaitsForEveryDataMember(TestNode node) {
    assertThat(becomesCandidate(node, Duration.ofSeconds(15))).isFalse();
    Event starting = reports(SLAVE, Optional.empty());
    assertThat(becomesCandidate(node, Duration.ofSeconds(1), starting)).isFalse();
    assertThat(
            becomesCandidate(node.later(Duration.ofMinutes(10)), Duration.ofSeconds(1), starting))
        .isFalse();
    assertThat(problems(node)).containsExactly(ProblemCode.PRIMARY_DATA_OUTDATED);
    assertThat(node.on(reports(SLAVE, Optional.of(OLD))).phase())
        .isInstanceOf(Phase.Candidate.class);
  }

  @Test
  void aPrimaryThatCrashedBeforeItsPromotionIsNotTakenForRestored() {
    TestNode node = restarted(MASTER, reelectedAt(OLD), OLD);
    assertThat(becomesCandidate(node, Duration.ofMillis(1100))).isTrue();
  }

  @Test
  void s18ARestoredPrimaryDoesNotWaitForAMemberWithoutData() {
    TestNode empty =
        TestNode.started(Fixtures.pair(SLAVE))
            .on(TestNode.witnessed(BEFORE), new Event.DirectoryFound(Event.Directory.ABSENT));
    Answer.Known known =
        new Answer.Known(true, false, Epoch.NONE, Optional.empty(), Optional.empty(), 0, 0);
    Event answer = new Event.Answered(0, SLAVE, SnapshotPolicy.describe(known, empty.state()));
    TestNode node = restarted(MASTER, reelectedAt(NEW), OLD);
    assertThat(becomesCandidate(node, Duration.ofMillis(1100), answer)).isTrue();
  }

  @Test
  void theReplayPositionOfAStartingServerIsNoEvidence() {
    TestNode node =
        TestNode.started(Fixtures.pair(MASTER))
            .on(
                TestNode.witnessed(reelectedAt(NEW)),
                new Event.DirectoryFound(Fixtures.directory(Fixtures.MASTERS)),
                new Event.ReplicationSeen(
                    new ReplicationView(true, 2, OLD.lsn(), List.of(), false, Lsn.ZERO, OLD.lsn())),
                new Event.Started(NEW),
                Fixtures.replayed(NEW, true));
    assertThat(becomesCandidate(node, Duration.ofMillis(1100))).isTrue();
  }

  /** Returns a state in which pg-slave has taken over at NEW, and pg-master is in sync. */
  private static ClusterState switchedOver() {
    return BEFORE
        .succeededBy(epoch(2), SLAVE, NOBODY)
        .withPrimaryCopy(Fixtures.SLAVES)
        .withPromotion(new PromotionRecord(epoch(2), SLAVE, 3, NEW.lsn()), 200)
        .withInSync(InSyncSet.of(List.of(Fixtures.MASTERS), 1));
  }

  @Test
  void aStandbyNeedNotHaveTheWalThatALaterPromotionAbandoned() {
    ClusterState after =
        switchedOver().withPromotion(new PromotionRecord(epoch(2), SLAVE, 4, OLD.lsn()), 200);
    assertThat(becomesCandidate(restarted(MASTER, after, OLD), Duration.ofSeconds(2))).isTrue();
  }

  @Test
  void s18AStandbyThatIsKnownToBeRestoredFetchesWalOnceAllHaveReported() {
    TestNode node = restarted(MASTER, switchedOver(), OLD).later(Duration.ofSeconds(2));
    assertThat(node.on(reports(SLAVE, Optional.of(NEW))).effects())
        .contains(new Effect.FetchWal(List.of(SLAVE)));
    assertThat(node.on(new Event.WalFetched(NEW)).phase()).isInstanceOf(Phase.Candidate.class);
  }

  @Test
  void s18AStandbyThatIsKnownToBeRestoredWaitsUntilAnOperatorPromotesIt() {
    ClusterState after = switchedOver();
    assertThat(becomesCandidate(restarted(MASTER, after, NEW), Duration.ofSeconds(2))).isTrue();

    TestNode node = restarted(MASTER, after, OLD);
    assertThat(becomesCandidate(node.later(Duration.ofMinutes(10)), Duration.ofSeconds(1)))
        .isFalse();
    assertThat(problems(node)).containsExactly(ProblemCode.PRIMARY_DATA_OUTDATED);
    node.on(
        new Event.CommandReceived(new OperatorCommand.ForcePromotion(MASTER, Set.of(SLAVE), 7), 1));
    assertThat(node.phase()).isInstanceOf(Phase.Promoting.class);
  }

  @Test
  void s19AVoteForAnEpochThatHasBeenUsedDoesNotCount() {
    TestNode node = TestNode.restarted(Fixtures.pair(SLAVE), BEFORE).later(Duration.ofSeconds(3));
    node.on(TICK).granted(SLAVE, 2, BEFORE).granted(ARBITER, 2, BEFORE).granted(SLAVE, 2, BEFORE);
    node.granted(ARBITER, 2, reelectedAt(OLD));
    assertThat(node.phase()).isInstanceOfAny(Phase.Standby.class, Phase.Candidate.class);
    assertThat(node.passes(Duration.ofSeconds(3)).asked())
        .extracting(TestNode.Asked::request)
        .contains(new Request.PreVote(epoch(3)));
  }

  @ParameterizedTest(name = "the witness has a later revision: {0}")
  @CsvSource({"true", "false"})
  void s19APromotionEndsIfAWitnessShowsThatItsEpochHasBeenUsed(boolean later) {
    TestNode node = TestNode.restarted(Fixtures.pair(MASTER), BEFORE).later(Duration.ofSeconds(3));
    node.electedIn(2, ARBITER, BEFORE).recordedBy(MASTER);
    ClusterState other = later ? reelectedAt(OLD) : BEFORE.succeededBy(epoch(2), MASTER, NOBODY);
    node.refused(SLAVE, 2, other, Refusal.OUTDATED);
    assertThat(node.phase()).isInstanceOf(Phase.Demoting.class);
    assertThat(node.effects(Effect.Log.class)).singleElement().asString().contains("epoch 2");
  }

  @Test
  void s18APrimaryWaitsALimitedTimeForAReachableMemberAndNotAtAllForASilentOne() {
    assertThat(becomesCandidate(restarted(MASTER, BEFORE, NEW), Duration.ofMillis(1100))).isTrue();

    TestNode node = restarted(MASTER, BEFORE, NEW);
    Event starting = reports(SLAVE, Optional.empty());
    assertThat(becomesCandidate(node, Duration.ofSeconds(59), starting)).isFalse();
    assertThat(becomesCandidate(node, Duration.ofSeconds(2), starting)).isTrue();
  }

  @Test
  void aPrimaryDoesNotWaitForTheWalPositionOfARemovedMember() {
    MemberList members = Fixtures.pair(MASTER).memberList();
    ClusterState state =
        BEFORE
            .withInSync(NOBODY)
            .withVoters(BEFORE.voters().without(SLAVE))
            .withMemberList(members.with(members.member(SLAVE).orElseThrow().asLeaving()));
    TestNode node = restarted(MASTER, state, NEW).on(reports(SLAVE, Optional.empty()));
    assertThat(becomesCandidate(node, Duration.ofSeconds(3), reports(SLAVE, Optional.empty())))
        .isTrue();
  }

  @Test
  void s18AnInSyncStandbyHasOneLeaseToAnswerAfterTheFirstAnswerOfAnyMember() {
    TestNode node = restarted(MASTER, BEFORE, NEW).passes(Duration.ofSeconds(20));
    assertThat(node.on(arbiterKnows(BEFORE)).phase()).isInstanceOf(Phase.Standby.class);
    assertThat(becomesCandidate(node, Duration.ofMillis(800))).isFalse();
    assertThat(becomesCandidate(node, Duration.ofMillis(300))).isTrue();

    ClusterState alone = BEFORE.withInSync(NOBODY);
    TestNode lone = restarted(MASTER, alone, NEW).later(Duration.ofSeconds(20));
    assertThat(lone.on(arbiterKnows(alone)).phase()).isInstanceOf(Phase.Candidate.class);
  }

  @Test
  void s18ARestartedStandbyYieldsOnlyToAPrimaryWithMoreWal() {
    Duration time = Duration.ofSeconds(3);
    assertThat(
            becomesCandidate(
                restarted(SLAVE, BEFORE, OLD), time, reports(MASTER, Optional.of(NEW))))
        .isFalse();
    assertThat(
            becomesCandidate(
                restarted(SLAVE, BEFORE, NEW), time, reports(MASTER, Optional.of(NEW))))
        .isTrue();
  }

  @ParameterizedTest(name = "the fetch succeeds: {0}")
  @CsvSource({"true", "false"})
  void s18ARestartedStandbyFetchesWalFromAnyMemberThatHasMoreBeforeItIsElected(boolean succeeds) {
    TestNode node =
        TestNode.started(Fixtures.trio(SLAVE, 1))
            .on(
                TestNode.witnessed(Fixtures.amongThree(1, 4, MASTER, ONLY_SLAVE)),
                new Event.DirectoryFound(Fixtures.directory(Fixtures.SLAVES)),
                new Event.Started(OLD));
    Event starting = reports(Fixtures.THIRD, Optional.empty());
    assertThat(becomesCandidate(node, Duration.ofSeconds(5), starting)).isFalse();

    Event ahead = reports(Fixtures.THIRD, Optional.of(NEW));
    assertThat(node.on(ahead).effects()).contains(new Effect.FetchWal(List.of(Fixtures.THIRD)));
    assertThat(becomesCandidate(node, Duration.ofSeconds(15), ahead)).isFalse();
    assertThat(node.on(new Event.WalFetched(succeeds ? NEW : OLD)).phase())
        .isInstanceOf(Phase.Candidate.class);
  }

  @Test
  void anOrdinaryFailoverComparesNothing() {
    TestNode node =
        restarted(SLAVE, BEFORE, OLD).on(Fixtures.standbySees(OLD, OLD.lsn(), OLD.lsn()));
    assertThat(becomesCandidate(node, Duration.ofSeconds(2), reports(MASTER, Optional.of(NEW))))
        .isTrue();
    assertThat(node.asked()).noneMatch(asked -> asked.request() instanceof Request.Inquire);
  }

  @ParameterizedTest(name = "streamed: {0}, its voter restarted: {1} => unverified: {2}")
  @CsvSource({"true, false, false", "false, false, true", "true, true, true"})
  void s18AFailoverAfterARestartIsUnverified(boolean streamed, boolean voter, boolean unverified) {
    TestNode node =
        restarted(SLAVE, BEFORE, OLD)
            .snapshotCheckPassed(streamed)
            .on(arbiterKnows(BEFORE))
            .later(Duration.ofSeconds(3));
    node.on(TICK).granted(SLAVE, 2, BEFORE).granted(ARBITER, 2, BEFORE).granted(SLAVE, 2, BEFORE);
    node.answered(
        ARBITER, new Answer.VoteGranted(epoch(2), Optional.of(BEFORE), Optional.empty(), voter));
    node.detachedIn(2, OLD).recordedBy(SLAVE, ARBITER);
    node.on(new Event.SyncStandbysSet(NOBODY, Lsn.ZERO), new Event.Promoted(failover()));

    PromotionRecord recorded = node.phase(Phase.Promoting.class).clusterState().history().getLast();
    assertThat(recorded.unverified()).isEqualTo(unverified);
  }

  private static PromotionRecord failover() {
    return new PromotionRecord(epoch(2), SLAVE, 3, OLD.lsn());
  }

  private static TestNode oldPrimary(PromotionRecord failover, Position confirmed) {
    ClusterState after = BEFORE.succeededBy(epoch(2), SLAVE, NOBODY).withPromotion(failover, 200);
    return restarted(MASTER, after, NEW).on(new Event.Started(NEW, confirmed));
  }

  @Test
  void s16AnOldPrimaryKeepsItsDataIfItsSuccessorLacksConfirmedWal() {
    TestNode node = oldPrimary(failover(), at(2, "0/4000008")).on(SLAVE_HEARTBEATS);
    node.on(new Event.Stopped(Optional.empty()));
    assertThat(node.effects(Effect.Clone.class))
        .extracting(it -> it.retention().scope())
        .containsExactly(Retention.Scope.DIVERGED);
  }

  @ParameterizedTest(name = "unverified: {0}")
  @CsvSource({"true", "false"})
  void s16EveryRewindSavesTheWalAndOnlyAnUnverifiedFailoverDependsOnThat(boolean unverified) {
    PromotionRecord failover = unverified ? failover().asUnverified() : failover();
    TestNode node = oldPrimary(failover, OLD).on(SLAVE_HEARTBEATS);
    node.on(new Event.Stopped(Optional.empty()));
    Retention retention = node.effects(Effect.Rewind.class).getFirst().retention();
    assertThat(retention.history()).endsWith(failover);
    assertThat(retention.doubt().isPresent()).isEqualTo(unverified);
  }

  @Test
  void aFetchThatAFailedStartHasSupersededBlocksNothing() {
    TestNode node = restarted(MASTER, BEFORE, OLD).on(reports(SLAVE, Optional.of(NEW)));
    assertThat(node.state().facts().snapshotCheck().busy()).isTrue();
    node.on(new Event.Exited(), new Event.Failed(Event.Operation.START, "it exited"));
    assertThat(node.state().facts().snapshotCheck().busy()).isFalse();
  }

  @Test
  void s18APrimaryStoresWhatItsInSyncStandbyHasReplayed() {
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), BEFORE);
    Event seen =
        Fixtures.primarySees("0/8000000", Fixtures.streaming(Fixtures.SLAVES, "0/7000000"));
    assertThat(node.on(seen, seen).effects(Effect.RecordConfirmed.class))
        .containsExactly(new Effect.RecordConfirmed(at(2, "0/7000000")));
  }

  @Test
  void s18AForcedPromotionThatWasInterruptedFetchesWalAgain() {
    ClusterState forced = BEFORE.forcedBy(epoch(7_000_001), SLAVE).withPrimaryCopy(Fixtures.SLAVES);
    TestNode node = restarted(SLAVE, forced, OLD).later(Duration.ofSeconds(3)).on(TICK);
    node.granted(SLAVE, 7_000_002, forced).granted(SLAVE, 7_000_002, forced).recordedBy(SLAVE);
    assertThat(node.effects()).contains(new Effect.FetchWal(List.of()));

    node.on(new Event.WalFetched(NEW), new Event.SyncStandbysSet(NOBODY, Lsn.ZERO));
    assertThat(node.effects()).contains(new Effect.Promote(epoch(7_000_002), 61));
  }

  @Test
  void aMemberWhoseDataDirectoryHasDisappearedSaysSo() {
    TestNode node = restarted(MASTER, BEFORE, NEW).on(new Event.Exited());
    node.on(
        new Event.DirectoryFound(Event.Directory.ABSENT),
        new Event.Failed(Event.Operation.START, "no database"));
    assertThat(node.phase(Phase.Standby.class).server()).isEqualTo(Phase.ServerState.ABSENT);
    assertThat(problems(node)).containsExactly(ProblemCode.PRIMARY_DATA_MISSING);
  }

  @Test
  void aDelayedStandbyIsNeitherRewoundNorReconnectedWhileItHasDelayedWal() {
    Event backlog =
        new Event.ReplicationSeen(
            new ReplicationView(true, 2, NEW.lsn(), List.of(), false, Lsn.ZERO, lsn("0/3000000"))
                .withRemote(new ReplicationView.Remote(Duration.ofHours(1), "", true)));
    TestNode ahead = oldPrimary(failover(), Position.NONE).on(backlog);
    assertThat(ahead.passes(Duration.ofSeconds(30), SLAVE_HEARTBEATS).effects()).isEmpty();

    TestNode disconnected = TestNode.standby(Fixtures.pair(SLAVE), BEFORE).on(backlog);
    Event heartbeat = Fixtures.heartbeat(MASTER, epoch(1));
    assertThat(disconnected.passes(Duration.ofSeconds(30), heartbeat).effects()).isEmpty();
  }
}
