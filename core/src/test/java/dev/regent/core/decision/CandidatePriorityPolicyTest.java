package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.LEASE;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.THIRD;
import static dev.regent.core.decision.Fixtures.THIRDS;
import static dev.regent.core.decision.Fixtures.amongThree;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.set;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase.Candidate;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Rules;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which standby is a candidate first, and which one wins when several have the same LSN. */
class CandidatePriorityPolicyTest {
  private static final ClusterState TRIO = amongThree(1, 4, MASTER, set(1, SLAVES, THIRDS));
  private static final Event MASTER_LOST = new Event.GossipObserved(Set.of(MASTER));
  private static final Event BOTH_LOST = new Event.GossipObserved(Set.of(MASTER, THIRD));
  private static final Position END = at(2, "0/7000000");

  /** Returns pg-slave in a cluster that prefers pg-third. */
  private static TestNode slave() {
    return TestNode.standby(thirdFirst(SLAVE), TRIO);
  }

  private static Rules thirdFirst(MemberId me) {
    return Fixtures.withPromotable(Fixtures.trio(me, 1), THIRD, SLAVE, MASTER);
  }

  private static Event resigned(Optional<MemberId> target) {
    return TestNode.resigned(
        TRIO, new Resignation(epoch(1), MASTER, target.map(any -> END), target));
  }

  @ParameterizedTest(name = "pg-third before pg-slave {0}, lost {1}, silent for {2} ms => {3}")
  @CsvSource({
    "false, false, 1001, Candidate",
    "true,  false, 1001, Standby",
    "true,  false, 1101, Candidate",
    "true,  true,  1001, Candidate",
  })
  void thePreferredStandbyBecomesACandidateFirst(
      boolean third, boolean lost, long silent, String outcome) {
    Rules rules =
        third
            ? thirdFirst(SLAVE)
            : Fixtures.withPromotable(Fixtures.trio(SLAVE, 1), SLAVE, THIRD, MASTER);
    TestNode node = TestNode.standby(rules, TRIO).later(Duration.ofMillis(silent));
    node.knows(lost ? BOTH_LOST : MASTER_LOST).on(new Event.Ticked());
    assertThat(node.phase().getClass().getSimpleName()).isEqualTo(outcome);
  }

  @Test
  void thePreferredStandbyGoesFirstAfterACrashedPrimaryResigns() {
    TestNode preferred = TestNode.standby(thirdFirst(THIRD), TRIO).on(resigned(Optional.empty()));
    assertThat(preferred.phase()).isInstanceOf(Candidate.class);

    TestNode other = slave().on(resigned(Optional.empty())).passes(Duration.ofMillis(80));
    assertThat(other.phase()).isInstanceOf(Standby.class);
    other.passes(Fixtures.TICK);
    assertThat(other.phase()).isInstanceOf(Candidate.class);
    assertThat(slave().knows(BOTH_LOST).on(resigned(Optional.empty())).phase())
        .as("the preferred one is lost too")
        .isInstanceOf(Candidate.class);
  }

  @Test
  void s14TheNamedTargetIsACandidateAtOnceAndOthersALeaseLater() {
    assertThat(slave().on(resigned(Optional.of(SLAVE))).phase())
        .as("though another is preferred")
        .isInstanceOf(Candidate.class);

    TestNode other = TestNode.standby(thirdFirst(THIRD), TRIO).on(resigned(Optional.of(SLAVE)));
    assertThat(other.phase()).isInstanceOf(Standby.class);
    other.passes(LEASE);
    assertThat(other.phase()).isInstanceOf(Candidate.class);
  }

  /** Returns pg-slave after its election, when both standbys have reported the same LSN. */
  private static TestNode tied(TestNode node, Duration after) {
    node.later(after).on(new Event.Ticked()).electedIn(2, THIRD, TRIO).detachedIn(2, END);
    return node.answered(THIRD, new Answer.Detached(epoch(2), THIRDS, END));
  }

  @Test
  void s4WithEqualWalThePreferredStandbyIsAskedToBeTheCandidate() {
    TestNode node = tied(slave().knows(MASTER_LOST), Duration.ofMillis(1101));
    assertThat(node.asked())
        .containsExactly(TestNode.asked(new Request.BecomeCandidate(epoch(2)), THIRD));
    node.passes(LEASE.minus(Fixtures.TICK));
    assertThat(node.asked()).as("the preferred one has a lease's time").isEmpty();
  }

  @Test
  void s4WithEqualWalThePreferredStandbyIsAwaitedOnlyForALimitedTime() {
    TestNode node = tied(slave().knows(MASTER_LOST), Duration.ofSeconds(2));
    assertThat(node.phase()).isInstanceOf(Promoting.class);
  }

  @Test
  void s4WithEqualWalARequestedCandidateDoesNotYieldToThePreferredStandby() {
    assertThat(tied(slave().on(resigned(Optional.of(SLAVE))), Duration.ZERO).phase())
        .as("by the resignation")
        .isInstanceOf(Promoting.class);
    assertThat(tied(slave().on(new Event.PromotionRequested()), Duration.ZERO).phase())
        .as("by an operator")
        .isInstanceOf(Promoting.class);
    assertThat(
            tied(slave().on(new Event.CandidacyRequested(THIRD, epoch(2))), Duration.ZERO).phase())
        .as("by another candidate")
        .isInstanceOf(Promoting.class);
  }

  @Test
  void aStandbyWithAFullDiskYieldsToAnotherEvenIfAskedToBeACandidate() {
    TestNode node = TestNode.standby(thirdFirst(THIRD), TRIO).knows(NO_ROOM, MASTER_LOST);
    node.on(new Event.CandidacyRequested(SLAVE, epoch(2)))
        .passes(Duration.ofSeconds(3), MASTER_LOST);
    assertThat(node.phase()).isInstanceOf(Standby.class);
    node.on(new Event.GossipObserved(Set.of(MASTER, SLAVE)));
    assertThat(node.phase()).as("nobody else is there").isInstanceOf(Candidate.class);
  }

  private static final Event NO_ROOM = new Event.DiskSpaceSeen(Optional.of("3 MB are left"));

  @Test
  void aStandbyWithAFullDiskYieldsToAReachablePrimary() {
    ClusterState clusterState = Fixtures.clusterState(1, 4, MASTER, Fixtures.ONLY_SLAVE);
    Event crash =
        TestNode.resigned(
            clusterState, new Resignation(epoch(1), MASTER, Optional.empty(), Optional.empty()));
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), clusterState).knows(NO_ROOM).on(crash);
    node.passes(Duration.ofSeconds(10).minus(Fixtures.TICK));
    assertThat(node.phase()).isInstanceOf(Standby.class);
    node.passes(Fixtures.TICK);
    assertThat(node.phase()).as("it does not come back").isInstanceOf(Candidate.class);

    TestNode lost = TestNode.standby(Fixtures.pair(SLAVE), clusterState).knows(NO_ROOM);
    assertThat(lost.on(MASTER_LOST).phase()).as("it is gone").isInstanceOf(Candidate.class);
    TestNode asked = TestNode.standby(Fixtures.pair(SLAVE), clusterState).knows(NO_ROOM);
    assertThat(asked.on(new Event.PromotionRequested()).phase())
        .as("an operator asks for it")
        .isInstanceOf(Candidate.class);
  }
}
