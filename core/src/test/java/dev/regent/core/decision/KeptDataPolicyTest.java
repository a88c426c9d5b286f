package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.THIRD;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.values.BegunPromotion;
import dev.regent.core.values.ProcessFailure;
import dev.regent.core.values.ReplicationView;
import dev.regent.core.values.Retention;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.TimelineNumbers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** S16, as seen by pg-slave, which followed pg-master on timeline 2 up to 0/6000000. */
class KeptDataPolicyTest {
  private static final ClusterState BEFORE = Fixtures.amongThree(1, 4, MASTER, ONLY_SLAVE);
  private static final String REVERTED = "2 pg-master 0/5000000";
  private static final String FORCED = "7000001 pg-third 0/5000000";
  private static final ProcessFailure UNUSABLE = new ProcessFailure("bad data", true, false);

  /** The cluster state after these promotions, each given as epoch, member and LSN. */
  private static ClusterState after(String promotions) {
    ClusterState state = BEFORE;
    for (String promotion : promotions.split("; ", -1)) {
      String[] parts = promotion.split(" ", -1);
      var epoch = epoch(Long.parseLong(parts[0]));
      MemberId primary = new MemberId(parts[1]);
      state = state.succeededBy(epoch, primary, NOBODY);
      int timeline = TimelineNumbers.next(state, state.timeline());
      state =
          state.withPromotion(new PromotionRecord(epoch, primary, timeline, lsn(parts[2])), 200);
    }
    return state;
  }

  private static Event heartbeat(ClusterState state) {
    return Fixtures.heartbeat(state.primary(), state.epoch());
  }

  private static TestNode standby(ClusterState state, String replayed) {
    ReplicationView view =
        new ReplicationView(true, 2, lsn("0/6000000"), List.of(), false, Lsn.ZERO, lsn(replayed));
    return TestNode.standby(Fixtures.trio(SLAVE, 1), BEFORE)
        .knows(new Event.ReplicationSeen(view), TestNode.witnessed(state));
  }

  private static String outcome(TestNode node) {
    if (node.phase() instanceof Phase.Rejoining) {
      Retention.Scope scope =
          KeptDataPolicy.retention(node.state().facts(), node.rules().me()).scope();
      if (scope != Retention.Scope.WAL) {
        return scope == Retention.Scope.DIVERGED ? "kept" : "set aside";
      }
      return "replaced";
    }
    return node.state().facts().data().rejoinAttempts().kept().isPresent() ? "isolated" : "follows";
  }

  @ParameterizedTest(name = "{0} => {1}")
  @CsvSource({
    "2 pg-third 0/5000000,                              replaced",
    "2 pg-master 0/5000000,                             kept",
    "2 pg-master 0/6000000,                             follows",
    "7000001 pg-third 0/5000000,                        kept",
    "7000001 pg-third 0/6000000,                        follows",
    "2 pg-third 0/5000000; 3 pg-third 0/5000100,        replaced",
    "2 pg-third 0/5000000; 7000001 pg-master 0/5000100, replaced",
    "2 pg-third 0/5000000; 7000001 pg-master 0/4000000, kept",
    "2 pg-third 0/5000000; 3 pg-third 0/4000000,        kept",
    "2 pg-master 0/5000000; 3 pg-third 0/7000000,       kept",
    "2 pg-master 0/7000000; 3 pg-master 0/5000000,      kept",
  })
  void s16OnlyAFailoverProvesThatSurplusWalWasNotAcknowledged(String promotions, String outcome) {
    ClusterState state = after(promotions);
    assertThat(outcome(standby(state, "0/6000000").on(heartbeat(state)))).isEqualTo(outcome);
  }

  @Test
  void s16AKeptCopyLeavesThePrimaryAndItsReadersEvenIfItIsInSync() {
    ClusterState state = after(REVERTED).withInSync(ONLY_SLAVE);
    TestNode node = standby(state, "0/6000000").knows(new Event.ReaderAccessChanged(true));
    assertThat(node.on(heartbeat(state)).effects())
        .containsExactly(new Effect.AdmitReaders(false), new Effect.Detach(epoch(2)));
    assertThat(node.effects(Effect.Log.class))
        .singleElement()
        .asString()
        .contains("commits that the primary lacks");

    node.knows(new Event.ReaderAccessChanged(false));
    assertThat(node.passes(Duration.ofMinutes(1), heartbeat(state)).effects(Effect.class))
        .isEmpty();
    assertThat(StatusBuilder.of(node.rules(), node.state(), node.now()).trouble())
        .contains("16777216 bytes after timeline 3 began", "pg-master was re-elected");
    Finding advice = StatusBuilder.of(node.rules(), node.state(), node.now()).findings().getFirst();
    assertThat(advice.remedy())
        .containsSubsequence("disk space", "pg_dump", "regent reinit pg-slave");
    assertThat(advice.command()).contains("regent explain DATA_DIVERGED");
  }

  @Test
  void anIncompleteLastRecordIsNoReasonToKeepOrReplaceACopy() {
    ClusterState state = after(REVERTED);
    assertThat(outcome(standby(state, "0/5000000").on(heartbeat(state)))).isEqualTo("follows");
  }

  @ParameterizedTest
  @CsvSource({REVERTED, FORCED})
  void s16ACopyThatPostgresqlCannotStreamWithIsKeptAsWell(String promotions) {
    ClusterState state = after(promotions);
    TestNode node = standby(state, "0/5000000").on(heartbeat(state));
    node.on(new Event.Followed(state.primary()), new Event.ProcessFailed(UNUSABLE));
    assertThat(outcome(node.passes(Duration.ofSeconds(30), heartbeat(state)))).isEqualTo("kept");
  }

  /** A diverged server may refuse to start once it has fetched the new timeline's history. */
  @ParameterizedTest(name = "{0} => {1}")
  @CsvSource({REVERTED + ", set aside", FORCED + ", kept", "2 pg-third 0/5000000, set aside"})
  void s16ACopyThatDoesNotStartIsKeptAsWell(String promotions, String outcome) {
    ClusterState state = after(promotions);
    assertThat(outcome(failingToStart(state).on(heartbeat(state)))).isEqualTo(outcome);
  }

  private static TestNode failingToStart(ClusterState state) {
    TestNode node =
        TestNode.started(Fixtures.trio(SLAVE, 1))
            .on(
                TestNode.witnessed(state),
                new Event.DirectoryFound(Fixtures.directory(Fixtures.SLAVES)));
    for (int attempt = 0; attempt < 3; attempt++) {
      node.on(
          new Event.ProcessFailed(UNUSABLE), new Event.Failed(Event.Operation.START, "it exited"));
    }
    return node;
  }

  @Test
  void s16ADivergedCopyStaysReadableWhileItsCloneFailsAndReinitDiscardsIt() {
    ClusterState state = after(FORCED);
    Event stopped = new Event.Stopped(Optional.empty());
    TestNode node = standby(state, "0/6000000").on(heartbeat(state)).on(stopped);
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThat(node.effects(Effect.Clone.class).getFirst().retention().scope())
          .isEqualTo(Retention.Scope.DIVERGED);
      node.on(new Event.Failed(Event.Operation.CLONE, "no space"));
      node.passes(Duration.ofSeconds(2), heartbeat(state));
      node.on(new Event.Started(at(2, "0/6000000")));
      if (attempt < 2) {
        node.on(stopped);
      }
    }
    assertThat(StatusBuilder.of(node.rules(), node.state(), node.now()).trouble())
        .contains("forced promotion; the clone has failed: no space");

    node.on(new Event.CommandReceived(new OperatorCommand.Reinitialize(SLAVE, false), 7));
    assertThat(node.on(stopped).effects(Effect.Clone.class))
        .containsExactly(new Effect.Clone(THIRD, Retention.NONE));
    node.on(new Event.DirectoryMade(Fixtures.directory(Fixtures.SLAVES_CLONE)));
    node.on(new Event.Started(at(state.timeline(), "0/7000000")));
    assertThat(outcome(node)).isEqualTo("follows");
  }

  @ParameterizedTest(name = "promoted in epoch 2, then {0} => proven: {1}")
  @CsvSource({
    "3 pg-third 0/5000000, true",
    "3 pg-master 0/5000000, true",
    "2 pg-third 0/5000000, false",
    "3 pg-third 0/5000000; 7000001 pg-master 0/4000000, false",
    FORCED + ", false"
  })
  void s16AnUnrecordedPromotionServedNoClientIfAFailoverReplacedIt(String then, boolean proven) {
    assertThat(doubtAfterOwnPromotion(after(then), Position.NONE).isEmpty()).isEqualTo(proven);
  }

  @Test
  void s16AnUnrecordedPromotionMayHaveServedClientsIfAStandbyConfirmedItsWal() {
    assertThat(doubtAfterOwnPromotion(after("3 pg-third 0/5000000"), at(3, "0/6000000")))
        .isPresent();
  }

  private static Optional<String> doubtAfterOwnPromotion(ClusterState state, Position confirmed) {
    TestNode node =
        standby(state, "0/6000000")
            .holds(Fixtures.directory(Fixtures.SLAVES).promoting(new BegunPromotion(epoch(2), 3)));
    Facts facts = node.state().facts();
    facts = facts.withSnapshotCheck(facts.snapshotCheck().withConfirmed(confirmed));
    return KeptDataPolicy.doubt(
        HistoryPolicy.mismatch(facts, state, SLAVE).orElseThrow(), facts, state, SLAVE);
  }

  /** The cluster state after an upgrade in the next epoch. */
  private static ClusterState upgraded(ClusterState before) {
    ClusterState elected =
        before
            .succeededBy(epoch(before.epoch().number() + 1), before.primary(), NOBODY)
            .withNextSystem(
                new DatabaseSystem("7300000000000000002", Optional.empty(), NOBODY, List.of()));
    return elected.upgraded(
        new PromotionRecord(
            elected.epoch(),
            elected.primary(),
            TimelineNumbers.next(elected, 1),
            lsn("0/9000000")));
  }

  @ParameterizedTest(name = "{0}, then an upgrade => {1}, and after --finish {2}")
  @CsvSource({
    ",                      replaced, replaced",
    "2 pg-third 0/5000000,  replaced, kept",
    "2 pg-master 0/6000000, replaced, kept",
    REVERTED + ",           kept,     kept",
    FORCED + ",             kept,     kept",
  })
  void s16AnUpgradeDoesNotEraseTheReasonToKeepACopy(
      @Nullable String promotions, String outcome, String afterFinish) {
    ClusterState state = upgraded(promotions == null ? BEFORE : after(promotions));
    assertThat(outcome(standby(state, "0/6000000").on(heartbeat(state)))).isEqualTo(outcome);

    ClusterState finished = state.withoutFormerSystem();
    assertThat(outcome(standby(finished, "0/6000000").on(heartbeat(finished))))
        .isEqualTo(afterFinish);
  }

  @Test
  void s16ACopyFromBeforeAnUpgradeIsKeptIfItDoesNotStart() {
    ClusterState state = upgraded(after(FORCED));
    assertThat(outcome(failingToStart(state).on(heartbeat(state)))).isEqualTo("kept");
  }

  @Test
  void s16TheWalThatAnUnverifiedFailoverLeftBeforeAnUpgradeIsSaved() {
    ClusterState failedOver = after("2 pg-third 0/5000000");
    ClusterState before =
        failedOver.withPromotion(failedOver.history().getLast().asUnverified(), 200);
    ClusterState state = upgraded(before);
    TestNode node = standby(state, "0/6000000").on(heartbeat(state));
    Retention retention = KeptDataPolicy.retention(node.state().facts(), SLAVE);
    assertThat(retention.history()).isEqualTo(before.history());
    assertThat(retention.doubt()).isPresent();
    assertThat(outcome(node)).isEqualTo("replaced");
  }

  /** The member has cloned an upgraded database, and the upgrade was then rolled back. */
  @ParameterizedTest(name = "forced before the upgrade: {0} => {1}")
  @CsvSource({"true, replaced", "false, kept"})
  void s16OnlyALaterForcedPromotionPreservesAnAbandonedUpgrade(boolean before, String outcome) {
    int upgraded = upgraded(before ? after(FORCED) : BEFORE).timeline();
    ClusterState state = after(before ? FORCED + "; 7000003 pg-third 0/6000000" : FORCED);
    Event.Directory abandoned =
        Fixtures.directory(Fixtures.SLAVES).withSystemId(Optional.of("7300000000000000002"));
    TestNode node = standby(state, "0/6000000").holds(abandoned);
    node.knows(Fixtures.standbySees(at(upgraded, "0/9000000"), false));
    assertThat(outcome(node.on(heartbeat(state)))).isEqualTo(outcome);
  }

  @Test
  void aFreshCloneThatContradictsTheHistoryIsSetAsideAgainOnlyAfterAnotherPromotion() {
    ClusterState state = after(FORCED);
    TestNode node = standby(state, "0/6000000").on(heartbeat(state));
    node.on(new Event.Stopped(Optional.empty()));
    node.on(new Event.DirectoryMade(Fixtures.directory(Fixtures.SLAVES_CLONE)));
    node.on(new Event.Started(at(2, "0/6000000")));
    assertThat(outcome(node.passes(Duration.ofSeconds(20), heartbeat(state))))
        .isEqualTo("isolated");

    ClusterState next = after(FORCED + "; 7000002 pg-master 0/5000100");
    assertThat(outcome(node.on(TestNode.witnessed(next), heartbeat(next)))).isEqualTo("kept");
  }

  @Test
  void aPromotionDuringAFailedStartAlsoAllowsAnotherClone() {
    ClusterState state = after(FORCED);
    TestNode node = standby(state, "0/6000000").on(heartbeat(state));
    node.on(new Event.Stopped(Optional.empty()));
    node.on(new Event.DirectoryMade(Fixtures.directory(Fixtures.SLAVES_CLONE)));
    node.on(new Event.Failed(Event.Operation.START, "the port is in use"));

    ClusterState next = after(FORCED + "; 7000002 pg-master 0/5000100");
    node.on(TestNode.witnessed(next)).later(Duration.ofSeconds(2)).on(heartbeat(next));

    assertThat(outcome(node.on(new Event.Started(at(2, "0/6000000"))))).isEqualTo("kept");
  }
}
