package dev.regent.core.decision;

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

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.values.FetchedWal;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import dev.regent.protocol.values.TimelineNumbers;
import dev.regent.protocol.values.Voters;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForcedPromotionPolicyTest {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final ClusterState ALONE = clusterState(1, 4, MASTER, NOBODY);

  private static Event order(MemberId... off) {
    return new Event.CommandReceived(new OperatorCommand.ForcePromotion(SLAVE, Set.of(off), 7), 77);
  }

  private static Answer answer(TestNode node) {
    return node.effects().stream()
        .filter(Effect.Reply.class::isInstance)
        .map(effect -> ((Effect.Reply) effect).answer())
        .findFirst()
        .orElseThrow();
  }

  private static TestNode left() {
    return TestNode.standby(Fixtures.pair(SLAVE), PAIR).later(Duration.ofSeconds(3));
  }

  @Test
  void aForcedPromotionStartsANewGenerationWithOneVoter() {
    TestNode node = left().on(order(MASTER, ARBITER));
    ClusterState forced = node.phase(Promoting.class).clusterState();
    assertThat(forced.epoch()).isEqualTo(epoch(7_000_001)).hasToString("7:1");
    assertThat(forced.primary()).isEqualTo(SLAVE);
    assertThat(forced.inSync()).isEqualTo(NOBODY);
    assertThat(forced.voters()).isEqualTo(new Voters(List.of(SLAVE)));
    assertThat(forced.history()).isEqualTo(PAIR.history());
    assertThat(answer(node))
        .isInstanceOfSatisfying(
            Answer.Accepted.class,
            accepted ->
                assertThat(accepted.sentence())
                    .contains(
                        "lacks no acknowledged commit unless", "their later commits are lost"));
  }

  @Test
  void aFailedCloneIsNoLongerReportedAfterTheForcedPromotion() {
    TestNode node = left().knows(new Event.Failed(Event.Operation.CLONE, "refused"));
    assertThat(StatusBuilder.of(node.rules(), node.state(), node.now()).trouble())
        .contains("refused");
    node.on(order(MASTER, ARBITER));
    assertThat(StatusBuilder.of(node.rules(), node.state(), node.now()).trouble()).isEmpty();
  }

  private static String accepted(TestNode node) {
    node.later(Duration.ofSeconds(3)).on(order(MASTER, ARBITER));
    return ((Answer.Accepted) answer(node)).sentence();
  }

  /** Returns pg-slave, which is not in sync. Its WAL ends at 0/6000000. */
  private static TestNode unnamed() {
    return TestNode.standby(Fixtures.pair(SLAVE), ALONE);
  }

  @Test
  void forcingACopyOutsideTheInSyncSetReportsTheLostCommits() {
    assertThat(accepted(unnamed()))
        .contains("commits that pg-master acknowledged after that are lost (the amount is unknown");
  }

  @Test
  void theLossIsEstimatedFromTheLastLsnThatThePrimaryReported() {
    Event streams = Fixtures.standbySees(at(2, "0/6000000"), lsn("0/6000100"), lsn("0/6000000"));
    Event detached = Fixtures.standbySees(at(2, "0/6000080"), false);
    assertThat(accepted(unnamed().knows(streams, detached)))
        .contains(
            "its WAL had reached 0/6000100 on timeline 2 when this copy last streamed: at least 128 bytes are missing");
  }

  @Test
  void theLossIsAlsoReportedInSeconds() {
    Event has = Fixtures.standbySees(at(2, "0/6000000"), lsn("0/6000000"), lsn("0/6000000"));
    Event lags = Fixtures.standbySees(at(2, "0/6000000"), lsn("0/6000100"), lsn("0/6000000"));
    TestNode node = unnamed().knows(has).later(Duration.ofMillis(700));
    node.knows(lags, Fixtures.heartbeat(MASTER, epoch(1)));
    assertThat(accepted(node))
        .contains(
            "at least 256 bytes are missing; this copy was last known to be up to date 3.7 s ago, and the last contact with the primary was 3.0 s ago");
  }

  @Test
  void aCopyThatWasUpToDateLongAgoDoesNotClaimThatNothingIsMissing() {
    Event has = Fixtures.standbySees(at(2, "0/6000000"), lsn("0/6000000"), lsn("0/6000000"));
    TestNode node = unnamed().knows(has).later(Duration.ofSeconds(60));
    assertThat(accepted(node.knows(Fixtures.heartbeat(MASTER, epoch(1)))))
        .contains("(the amount is unknown; this copy was last known to be up to date 63.0 s ago");
  }

  @Test
  void s18TheLossIsStatedAgainAfterAllWalWithinReachWasReplayed() {
    Event lags = Fixtures.standbySees(at(2, "0/6000000"), lsn("0/6000100"), lsn("0/6000000"));
    TestNode node = unnamed().knows(lags);
    accepted(node);
    assertThat(node.recordedBy(SLAVE).effects()).contains(new Effect.FetchWal(List.of()));
    assertThat(node.effects(Effect.Promote.class)).isEmpty();

    node.later(Duration.ofSeconds(2)).on(new Event.WalFetched(at(2, "0/60000C0")));
    assertThat(StatusBuilder.of(node.rules(), node.state(), node.now()).loss())
        .contains(
            "at least 64 bytes are missing", "the last contact with the primary was 5.0 s ago")
        .doesNotContain("unless");
  }

  @Test
  void s18TheLossNamesTheSourcesThatFailed() {
    FetchedWal result =
        new FetchedWal(at(2, "0/6000000"), List.of("fetching from the archive failed"), 0);
    assertThat(lossAfter(new Event.WalFetched(result)))
        .contains("More WAL may exist, because fetching from the archive failed");
    assertThat(lossAfter(new Event.Failed(Event.Operation.FETCH_WAL, "no answer")))
        .contains("More WAL may exist, because fetching failed");
    assertThat(lossAfter(new Event.WalFetched(result.end()))).doesNotContain("More WAL");
  }

  private static String lossAfter(Event fetched) {
    TestNode node = unnamed();
    accepted(node);
    node.recordedBy(SLAVE).on(fetched);
    return StatusBuilder.of(node.rules(), node.state(), node.now()).loss();
  }

  @Test
  void s18ARestartedStandbyDoesNotClaimToHaveEveryCommit() {
    assertThat(accepted(TestNode.standby(Fixtures.pair(SLAVE), PAIR).snapshotCheckPassed(false)))
        .contains("If it was restored from a snapshot, later commits are lost; ")
        .doesNotContain("lacks no acknowledged commit");
  }

  @Test
  void s13TheGapBeginsAboveTheTimelinesThatAnotherSiteHasArchived() {
    TestNode node = left().on(order(MASTER, ARBITER)).recordedBy(SLAVE);
    node.on(
        new Event.WalFetched(new FetchedWal(at(2, "0/6000000"), List.of(), 60)),
        new Event.SyncStandbysSet(NOBODY, Lsn.ZERO));
    assertThat(node.effects()).contains(new Effect.Promote(epoch(7_000_001), 118));
  }

  @Test
  void theLossIsExactIfThePrimaryResignedWithItsFinalLsn() {
    Resignation end =
        new Resignation(epoch(1), MASTER, Optional.of(at(2, "0/6000200")), Optional.empty());
    assertThat(accepted(unnamed().knows(TestNode.resigned(ALONE, end))))
        .contains("its WAL ended at 0/6000200 on timeline 2: 512 bytes are missing");
  }

  @Test
  void theLossIsUnknownIfTheFinalLsnIsOnAnotherTimeline() {
    Resignation end =
        new Resignation(epoch(1), MASTER, Optional.of(at(3, "0/6000200")), Optional.empty());
    assertThat(accepted(unnamed().knows(TestNode.resigned(ALONE, end))))
        .contains("(the amount is unknown");
  }

  @Test
  void theLossIsUnknownIfTheLastLsnIsFromAnEarlierEpoch() {
    Event streams = Fixtures.standbySees(at(2, "0/6000000"), lsn("0/6000100"), lsn("0/6000000"));
    ClusterState other = clusterState(2, 1, MASTER, NOBODY);
    assertThat(accepted(unnamed().knows(streams, TestNode.witnessed(other))))
        .contains("(the amount is unknown");
  }

  @Test
  void forcingThePrimarysOwnCopyWarnsThatUnflushedCommitsAreLost() {
    TestNode node =
        TestNode.restarted(Fixtures.asynchronousPair(MASTER), PAIR).later(Duration.ofSeconds(3));
    node.on(
        new Event.CommandReceived(
            new OperatorCommand.ForcePromotion(MASTER, Set.of(SLAVE, ARBITER), 7), 77));
    assertThat(((Answer.Accepted) answer(node)).sentence())
        .endsWith(
            "and is the primary's own WAL: commits that were not on its disk when it crashed are lost");
  }

  private static Event ofThePrimary(MemberId... off) {
    return new Event.CommandReceived(
        new OperatorCommand.ForcePromotion(MASTER, Set.of(off), 7), 77);
  }

  /**
   * The standby and the arbiter are lost, and the primary's lease has expired. Its own copy is
   * promoted.
   */
  @Test
  void aPrimaryWhoseMajorityIsGoneBecomesAStandbyAndIsPromoted() {
    TestNode node =
        TestNode.primary(Fixtures.pair(MASTER), PAIR).later(Fixtures.LEASE.plusMillis(1));
    node.on(ofThePrimary(SLAVE));
    assertThat(node.effects()).as("the arbiter answers").doesNotContain(new Effect.Kill());
    node.on(ofThePrimary(SLAVE, ARBITER));
    assertThat(answer(node))
        .isInstanceOfSatisfying(Answer.Declined.class, no -> assertThat(no.passing()).isTrue());
    assertThat(node.effects()).contains(new Effect.BlockClientAccess(), new Effect.Kill());
    node.on(new Event.Stopped(Optional.empty())).on(new Event.Started(at(2, "0/6000000")));
    node.later(Fixtures.LEASE.multipliedBy(2)).on(ofThePrimary(SLAVE, ARBITER));
    assertThat(node.phase(Promoting.class).clusterState().primary()).isEqualTo(MASTER);
  }

  @Test
  void aPrimaryCanBeForcedAgainAfterAGenerationFromAClockThatWasAhead() {
    ClusterState ahead = clusterState(50_000_001, 4, MASTER, ONLY_SLAVE);
    TestNode node =
        TestNode.primary(Fixtures.pair(MASTER), ahead).later(Fixtures.LEASE.plusMillis(1));

    node.on(ofThePrimary(SLAVE, ARBITER));
    assertThat(node.effects()).contains(new Effect.Kill());
    node.on(new Event.Stopped(Optional.empty())).on(new Event.Started(at(2, "0/6000000")));
    node.later(Fixtures.LEASE.multipliedBy(2)).on(ofThePrimary(SLAVE, ARBITER));

    assertThat(node.phase(Promoting.class).clusterState().epoch().generation()).isEqualTo(51);
  }

  @Test
  void aForcedPromotionOfAServingPrimaryIsRejected() {
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), PAIR).on(ofThePrimary(SLAVE, ARBITER));
    assertThat(answer(node))
        .isInstanceOfSatisfying(Answer.Declined.class, no -> assertThat(no.passing()).isFalse());
    assertThat(node.effects()).doesNotContain(new Effect.Kill());
  }

  @Test
  void strictModeAlsoBlocksClientsAfterAForcedPromotion() {
    TestNode node = TestNode.standby(Fixtures.strict(Fixtures.pair(SLAVE)), PAIR);
    assertThat(accepted(node))
        .endsWith("Clients stay blocked until a standby has confirmed (replication.strict)");
    assertThat(accepted(TestNode.standby(Fixtures.pair(SLAVE), PAIR))).doesNotContain("strict");
  }

  @ParameterizedTest(name = "off: {0} => {1}")
  @CsvSource({
    "arbiter, pg-master is the recorded primary and may serve clients",
    "pg-master, 'they are a majority of [arbiter, pg-master, pg-slave]'",
    "pg-master arbiter pg-slave, is running, but was listed",
  })
  void membersThatCouldServeOrVoteMustBeConfirmedAsOff(String off, String reason) {
    MemberId[] names =
        Arrays.stream(off.split(" "))
            .map(MemberId::new)
            .collect(Collectors.toList())
            .toArray(MemberId[]::new);
    assertDeclined(left().on(order(names)), reason);
  }

  @Test
  void aForcedPromotionIsRejectedWhileThePrimarySendsHeartbeats() {
    TestNode node =
        TestNode.standby(Fixtures.pair(SLAVE), PAIR)
            .on(Fixtures.heartbeat(MASTER, epoch(1)))
            .on(order(MASTER, ARBITER));
    assertDeclined(node, "pg-master was primary a moment ago");
    assertThat(((Answer.Declined) answer(node)).passing()).as("the command repeats it").isTrue();
  }

  @Test
  void aPrimaryRejectsAForcedPromotionBecauseItIsAlreadyThePrimary() {
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), PAIR).on(order(SLAVE, ARBITER));
    assertDeclined(node, "is already the primary");
  }

  private static void assertDeclined(TestNode node, String reason) {
    assertThat(answer(node))
        .isInstanceOfSatisfying(
            Answer.Declined.class, no -> assertThat(no.reason()).contains(reason));
    assertThat(node.phase()).isNotInstanceOf(Promoting.class);
  }

  /**
   * The primary had no standby in sync and is gone. A majority responds, but can elect no member.
   */
  @Test
  void aForcedPromotionIsAcceptedDespiteAMajorityIfNoMemberCanBeElected() {
    TestNode node =
        TestNode.standby(Fixtures.pair(SLAVE), clusterState(1, 4, MASTER, NOBODY))
            .later(Duration.ofSeconds(3))
            .on(order(MASTER));
    assertThat(answer(node)).isInstanceOf(Answer.Accepted.class);
  }

  @Test
  void aRepeatedForcedPromotionIsAcceptedAndKeepsItsEpoch() {
    TestNode node = left().on(order(MASTER, ARBITER)).on(order(MASTER, ARBITER));
    assertThat(answer(node)).isInstanceOf(Answer.Accepted.class);
    assertThat(node.phase(Promoting.class).clusterState().epoch()).isEqualTo(epoch(7_000_001));
  }

  @Test
  void aNewGenerationIsAboveEveryEpochOfThePreviousOne() {
    assertThat(epoch(999_999).nextGeneration(0)).hasToString("1:1");
    assertThat(epoch(7_000_002).nextGeneration(7)).hasToString("8:1");
    assertThat(epoch(7_000_002).nextGeneration(9)).hasToString("9:1");
  }

  @ParameterizedTest(name = "epoch {2} after epoch {0} on timeline {1}, here {3} => timeline {4}")
  @CsvSource({
    "1, 2, 3, 2, 4",
    "1, 2, 7000001, 2, 60",
    "1, 2, 7000001, 9, 67",
    "1, 2, 7000002, 60, 119",
    "7000001, 60, 7000002, 60, 61",
    "7000001, 60, 7000005, 2, 64",
    "7000001, 1702, 7000002, 1702, 1703",
    "7000002, 1703, 10000001, 1703, 1754",
    "1809, 1810, 1811, 1810, 1812",
    "2500000, 2500001, 2500001, 2500001, 2500002"
  })
  void s13TheTimelineNumberFollowsTheEpochInEveryGeneration(
      long before, int base, long epoch, int current, int timeline) {
    ClusterState state = promoted(before, base).succeededBy(epoch(epoch), SLAVE, InSyncSet.EMPTY);
    assertThat(TimelineNumbers.next(state, current)).isEqualTo(timeline);
  }

  @Test
  void s13TheGapBeginsAboveTheTimelinesOfEpochsWithoutAPromotion() {
    ClusterState last = promoted(1, 2).succeededBy(epoch(80), MASTER, InSyncSet.EMPTY);
    Epoch forced = TimelineNumbers.forcedEpoch(last, epoch(90), 10);
    int lost = TimelineNumbers.next(last.succeededBy(epoch(90), MASTER, InSyncSet.EMPTY), 2);
    assertThat(TimelineNumbers.next(last.forcedBy(forced, SLAVE), 2)).isEqualTo(lost + 51);
  }

  private static ClusterState promoted(long epoch, int timeline) {
    return ClusterState.founding(epoch(epoch), MASTER, Voters.of(List.of(MASTER)))
        .withPromotion(new PromotionRecord(epoch(epoch), MASTER, timeline, Lsn.ZERO), 200);
  }
}
