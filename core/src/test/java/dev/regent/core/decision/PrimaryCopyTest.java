package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.report.StatusBuilder;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** S4 for the recorded primary: the cluster state names its copy, not only the member. */
class PrimaryCopyTest {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final ClusterState ALONE = clusterState(1, 4, MASTER, NOBODY);
  private static final Duration LONG = Duration.ofSeconds(5);
  private static final String TROUBLE =
      "the recorded primary had copy pg-master_000000000000000a, and this member has"
          + " pg-master_00000000000000aa";

  private static List<String> alarms(TestNode node) {
    return node.effects(Effect.Log.class).stream()
        .filter(Effect.Log::warning)
        .map(Effect.Log::sentence)
        .toList();
  }

  private static boolean stands(TestNode node) {
    return node.passes(LONG).asked().stream()
        .anyMatch(it -> it.request() instanceof Request.PreVote);
  }

  // Candidacy

  @Test
  void s4APrimaryWithTheRecordedCopyIsACandidate() {
    assertThat(stands(TestNode.restarted(Fixtures.pair(MASTER), PAIR))).isTrue();
  }

  @Test
  void s4APrimaryWithAnotherCopyIsNotACandidate() {
    assertThat(stands(TestNode.displaced(PAIR))).isFalse();
    assertThat(stands(TestNode.displaced(ALONE))).isFalse();
  }

  @Test
  void s4APrimaryWithAnotherCopyIsNotACandidateEvenOnRequest() {
    assertThat(stands(TestNode.displaced(PAIR).on(new Event.PromotionRequested()))).isFalse();
    assertThat(stands(TestNode.displaced(PAIR).on(new Event.CandidacyRequested(SLAVE, epoch(2)))))
        .isFalse();
  }

  /** The newest cluster state among the votes also decides which copy may be promoted. */
  @Test
  void s4ACandidateWithdrawsIfTheVotesNameAnotherCopy() {
    ClusterState named = PAIR.withInSync(ONLY_SLAVE);
    TestNode node =
        TestNode.displaced(PAIR.withPrimaryCopy(Fixtures.MASTERS_RESTORED))
            .electedIn(2, ARBITER, named);
    assertThat(node.phase()).isInstanceOf(Standby.class);
    assertThat(node.effects(Effect.Promote.class)).isEmpty();
  }

  @Test
  void aBootstrapThatIsNotFinishedNamesNoCopy() {
    ClusterState unfinished = ClusterState.founding(MASTER, Fixtures.EVERYBODY);
    TestNode node =
        TestNode.started(Fixtures.pair(MASTER))
            .on(TestNode.witnessed(unfinished), new Event.DirectoryFound(Directory.ABSENT))
            .later(LONG)
            .electedIn(2, ARBITER, unfinished);
    assertThat(node.phase(Promoting.class).clusterState().primaryCopy()).isEmpty();
  }

  // Rejoining

  @Test
  void s13AnUnrecordedCopyIsLeftUntouchedUntilAnotherMemberIsPrimary() {
    List<Effect> effects = TestNode.displaced(PAIR).passes(LONG).effects();
    assertThat(effects)
        .allSatisfy(
            effect ->
                assertThat(effect)
                    .isInstanceOfSatisfying(
                        Effect.Ask.class,
                        ask -> assertThat(ask.request()).isEqualTo(new Request.Inquire())));
  }

  @Test
  void anUnrecordedCopyFollowsTheNewPrimaryIfItsHistoryMatches() {
    TestNode node =
        TestNode.displaced(PAIR)
            .knows(TestNode.witnessed(clusterState(2, 3, SLAVE, NOBODY)))
            .on(Fixtures.heartbeat(SLAVE, epoch(2)));
    assertThat(node.effects()).contains(new Effect.Follow(SLAVE));
  }

  @Test
  void anUnrecordedCopyIsLoggedOnceAndStaysInTheStatusUntilAnElection() {
    TestNode node =
        TestNode.started(Fixtures.pair(MASTER))
            .on(
                TestNode.witnessed(PAIR),
                new Event.DirectoryFound(Fixtures.directory(Fixtures.MASTERS_RESTORED)));
    assertThat(alarms(node)).singleElement().asString().startsWith(TROUBLE);
    node.on(new Event.Started(new Position(2, Fixtures.lsn("0/3000000"))));
    assertThat(alarms(node.passes(LONG))).isEmpty();
    assertThat(trouble(node)).startsWith(TROUBLE).contains("put the recorded copy back");

    node.on(TestNode.witnessed(clusterState(2, 3, SLAVE, NOBODY)));
    assertThat(trouble(node)).isEmpty();
  }

  @Test
  void aMissingDataDirectoryOfThePrimaryIsReported() {
    TestNode node =
        TestNode.started(Fixtures.pair(MASTER))
            .on(TestNode.witnessed(PAIR), new Event.DirectoryFound(Directory.ABSENT));
    assertThat(alarms(node)).singleElement().asString().contains("and this member has none");
  }

  private static String trouble(TestNode node) {
    return StatusBuilder.of(node.rules(), node.state(), node.now()).trouble();
  }

  // Commands

  private static Event forced(MemberId... off) {
    return new Event.CommandReceived(
        new OperatorCommand.ForcePromotion(MASTER, Set.of(off), 7), 77);
  }

  private static Answer answer(TestNode node) {
    return node.effects(Effect.Reply.class).getFirst().answer();
  }

  @Test
  void aForcedPromotionIsRejectedIfTheRecordedCopyCanBeElected() {
    TestNode node = TestNode.restarted(Fixtures.pair(MASTER), PAIR).later(LONG).on(forced(SLAVE));
    assertThat(answer(node).toString()).contains("can elect a member that has every commit");
  }

  @Test
  void aForcedPromotionOfAnotherCopyReportsTheLostCommits() {
    TestNode node = TestNode.displaced(PAIR).later(LONG).on(forced(SLAVE));
    assertThat(answer(node))
        .isInstanceOfSatisfying(
            Answer.Accepted.class,
            accepted ->
                assertThat(accepted.sentence())
                    .contains(
                        "commits that pg-master_000000000000000a acknowledged after that are lost"));
    assertThat(node.phase(Promoting.class).clusterState().primaryCopy())
        .contains(Fixtures.MASTERS_RESTORED);
  }

  @Test
  void aForcedPromotionIsRejectedIfAnInSyncStandbyCanBeElected() {
    assertThat(answer(TestNode.displaced(PAIR).later(LONG).on(forced(ARBITER))).toString())
        .contains("can elect a member that has every commit");
  }

  @Test
  void aResumeTellsAnElectablePrimaryFromOneWithAnotherCopy() {
    Event resume = new Event.CommandReceived(new OperatorCommand.Resume(false), 77);
    ClusterState paused = PAIR.withPaused(true);
    assertThat(
            answer(TestNode.restarted(Fixtures.pair(MASTER), paused).later(LONG).on(resume))
                .toString())
        .contains("has not been re-elected yet");
    assertThat(answer(TestNode.displaced(paused).later(LONG).on(resume)).toString())
        .contains("cannot be elected");
  }

  @Test
  void aRenewalRecordsThePrimarysCurrentCopy() {
    ClusterState before = PAIR.withPrimaryCopy(Fixtures.MASTERS_RESTORED);
    TestNode node =
        TestNode.primary(Fixtures.pair(MASTER), before)
            .on(new Event.HeartbeatRefused(epoch(4), Optional.of(before), Optional.empty()));
    node.granted(MASTER, 5, before).granted(ARBITER, 5, before);
    assertThat(node.phase(Primary.class).clusterState().epoch()).isEqualTo(epoch(5));
    assertThat(node.phase(Primary.class).clusterState().primaryCopy()).contains(Fixtures.MASTERS);
  }
}
