package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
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
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.values.BegunPromotion;
import dev.regent.core.values.Retention;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.PromotionRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** S19 after restored witnesses have elected two primaries for epoch 2, both on timeline 3. */
class ReusedEpochTest {
  private static final ClusterState BEFORE = Fixtures.clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final String START = "0/5000000";
  private static final ClusterState OF_MASTER = promoted(epoch(2), MASTER, START);
  private static final ClusterState OF_SLAVE = promoted(epoch(2), SLAVE, START);

  /** The first cluster state after pg-master has been re-elected over its rival. */
  private static final ClusterState SETTLED =
      OF_MASTER.succeededBy(epoch(3), MASTER, NOBODY).withPrimaryCopy(Fixtures.MASTERS);

  private static ClusterState promoted(Epoch epoch, MemberId primary, String start) {
    return BEFORE
        .succeededBy(epoch, primary, NOBODY)
        .withPrimaryCopy(Fixtures.copyOf(primary))
        .withPromotion(new PromotionRecord(epoch, primary, 3, lsn(start)), 200);
  }

  private static Event refusal(ClusterState known) {
    return new Event.HeartbeatRefused(known.epoch(), Optional.of(known), Optional.empty());
  }

  private static Event heartbeat(ClusterState state) {
    return Fixtures.heartbeat(state.primary(), state.epoch());
  }

  private static Directory onTimelineThree(MemberId member, String start) {
    return Fixtures.directory(Fixtures.copyOf(member)).withTimelineStarts(Map.of(3, lsn(start)));
  }

  /** A member that has restarted with this record and directory, and with WAL on this timeline. */
  private static TestNode restarted(ClusterState record, Directory directory, int timeline) {
    return TestNode.started(Fixtures.trio(directory.copy().orElseThrow().member(), 1))
        .on(
            TestNode.witnessed(record),
            new Event.DirectoryFound(directory),
            new Event.Started(at(timeline, timeline == 2 ? START : "0/6000000")));
  }

  private static TestNode formerPrimary(MemberId me, String start, ClusterState record) {
    return restarted(
        record, onTimelineThree(me, start).promoting(new BegunPromotion(epoch(2), 3)), 3);
  }

  private static Optional<String> kept(TestNode node) {
    return node.state().facts().data().rejoinAttempts().kept();
  }

  @ParameterizedTest(name = "the rival has the same revision: {0}")
  @ValueSource(booleans = {true, false})
  void s19APrimaryThatIsRefusedForARivalIsReelected(boolean tie) {
    ClusterState own = tie ? OF_MASTER : OF_MASTER.withPaused(false);
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), own).on(refusal(OF_SLAVE));
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RequestVote(epoch(3)), MASTER));

    node.granted(MASTER, 3, own).granted(ARBITER, 3, OF_SLAVE).recordedBy(MASTER, ARBITER);
    assertThat(node.phase(Phase.Primary.class).committed()).isEqualTo(SETTLED);
    assertThat(node.on(refusal(OF_SLAVE)).asked()).as("a late refusal").isEmpty();

    TestNode rival = TestNode.primary(Fixtures.pair(SLAVE), OF_SLAVE).on(refusal(SETTLED));
    assertThat(rival.effects()).startsWith(new Effect.BlockClientAccess());
    assertThat(rival.phase()).isInstanceOf(Phase.Demoting.class);
  }

  @Test
  void s19APromotionThatIsRefusedForARivalAsksForReelection() {
    TestNode node = TestNode.restarted(Fixtures.pair(MASTER), BEFORE).later(Duration.ofSeconds(3));
    node.electedIn(2, ARBITER, BEFORE).recordedBy(MASTER);
    node.on(TestNode.witnessed(node.phase(Phase.Promoting.class).clusterState()));
    node.refused(ARBITER, 2, BEFORE.succeededBy(epoch(2), SLAVE, NOBODY), Refusal.PROMISED);
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.RequestVote(epoch(3)), MASTER));
  }

  @Test
  void twoForcedPromotionsWithTheSameEpochCauseNoReelection() {
    Epoch forced = epoch(1).nextGeneration(7);
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), promoted(forced, MASTER, START));
    assertThat(node.on(refusal(promoted(forced, SLAVE, START))).asked()).isEmpty();
  }

  @Test
  void s19TheOtherPrimaryKeepsItsDataEvenIfItIsInSync() {
    ClusterState state = OF_MASTER.withInSync(ONLY_SLAVE);
    TestNode node = formerPrimary(SLAVE, START, state).on(heartbeat(state));
    assertThat(node.effects(Effect.Follow.class)).isEmpty();
    assertThat(kept(node)).isPresent();
  }

  @Test
  void s19AStandbyOfTheOtherPrimarySetsItsDataAside() {
    TestNode node = restarted(OF_SLAVE, onTimelineThree(THIRD, START), 3);
    node.on(TestNode.witnessed(SETTLED), heartbeat(SETTLED));
    assertThat(node.effects(Effect.Follow.class)).isEmpty();
    node.on(new Event.Stopped(Optional.empty()));
    assertThat(node.effects(Effect.Clone.class))
        .extracting(it -> it.retention().scope())
        .containsExactly(Retention.Scope.DIVERGED);
    node.on(
        new Event.DirectoryMade(onTimelineThree(THIRD, START)),
        new Event.Started(at(3, "0/7000000")));
    assertThat(node.effects()).contains(new Effect.Follow(MASTER));
  }

  @Test
  void aStandbyWithoutWalOfTheOtherPrimaryFollowsOntoTheTimeline() {
    TestNode node = restarted(OF_SLAVE, Fixtures.directory(Fixtures.THIRDS), 2);
    node.on(TestNode.witnessed(SETTLED), heartbeat(SETTLED));
    assertThat(node.effects()).contains(new Effect.Follow(MASTER));

    node.on(new Event.Followed(MASTER), Fixtures.standbySees(at(3, "0/7000000"), true));
    assertThat(kept(node)).isEmpty();
  }

  /** The history says that pg-master began timeline 3 at {@code START}. */
  @ParameterizedTest(name = "{0} began it at {1}")
  @CsvSource({"pg-slave, 0/4000000", "pg-slave, 0/5000000", "pg-master, 0/4000000"})
  void s19AfterAForcedPromotionACloneFollowsAndTheRivalIsKept(String name, String start) {
    MemberId me = new MemberId(name);
    Set<MemberId> off = Set.of(me.equals(MASTER) ? SLAVE : MASTER, THIRD);
    TestNode forced = formerPrimary(me, start, OF_MASTER).later(Duration.ofSeconds(3));
    forced.on(new Event.CommandReceived(new OperatorCommand.ForcePromotion(me, off, 7), 1));
    ClusterState first = forced.phase(Phase.Promoting.class).clusterState();
    ClusterState state =
        first.withPromotion(new PromotionRecord(first.epoch(), me, 60, lsn("0/6000000")), 200);

    TestNode clone = restarted(state, onTimelineThree(THIRD, start), 60).on(heartbeat(state));
    assertThat(clone.effects()).contains(new Effect.Follow(me));

    TestNode rival = formerPrimary(MASTER, START, state);
    assertThat(HistoryPolicy.mismatch(rival.state().facts(), state, MASTER))
        .hasValueSatisfying(
            it ->
                assertThat(KeptDataPolicy.doubt(it, rival.state().facts(), state, MASTER))
                    .isPresent());
  }
}
