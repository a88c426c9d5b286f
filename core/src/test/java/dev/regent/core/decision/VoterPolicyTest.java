package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.THIRD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.primary.VoterPolicy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Rules;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Voters;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterPolicyTest {

  private static Set<MemberId> members(String names) {
    return Arrays.stream(names.split(" "))
        .map(
            name ->
                switch (name) {
                  case "m" -> MASTER;
                  case "s" -> SLAVE;
                  case "t" -> THIRD;
                  case "a" -> ARBITER;
                  default -> throw new IllegalArgumentException(name);
                })
        .collect(Collectors.toSet());
  }

  private static Set<MemberId> some(String names) {
    return names.equals("-") ? Set.of() : members(names);
  }

  private static Optional<Voters> next(
      Rules rules, String now, String answering, String silent, MemberId soleVoter) {
    Facts facts =
        Facts.none(new Moment(0))
            .learn(new Event.WitnessesHeard(some(answering), some(silent)), new Moment(0));
    return VoterPolicy.next(
        Voters.of(members(now)),
        soleVoter,
        some(silent),
        new DecisionContext(rules, facts, new Moment(0)));
  }

  @ParameterizedTest(name = "of {0}, {1} answer and {2} are silent => {3}")
  @CsvSource({
    "m s a, m s a, -,   -",
    "m s a, m s,   -,   -", // The member has not been unreachable for long.
    "m s a, m s,   a,   m s",
    "m s,   m s,   a,   m",
    "m,     m s,   a,   -",
    "m,     m s a, -,   m a",
    "m a,   m s a, -,   m s a",
    "m a,   m a,   s,   m",
    "m s,   m s a, -,   m s a",
    "m s a, m,     s a, -", // No majority could record it.
    "m s,   m,     s a, m",
    "m,     m a,   s,   -", // With two voters, neither could outvote the other.
    "m,     m a,   -,   -", // pg-slave must answer before it becomes a voter.
  })
  void votersFollowTheReachableMembersWithTwoDataMembersAndAnArbiter(
      String now, String answering, String silent, String next) {
    assertThat(next(Fixtures.pair(MASTER), now, answering, silent, MASTER))
        .isEqualTo(next.equals("-") ? Optional.empty() : Optional.of(Voters.of(members(next))));
  }

  @ParameterizedTest(name = "of {0}, {1} answer and {2} are silent => {3}")
  @CsvSource({
    "m s t a, m s t,   a,   m s t",
    "m s t,   m s,     t a, m s",
    "m s,     m s,     t a, m",
    // Two members are not a majority of four, but they are of three.
    "m s t a, m s,     t a, m s t",
    "m s t,   m s a,   t,   m s t a", // Adding before removing keeps a majority in both lists.
    "m s t a, m s a,   t,   m s a",
  })
  void votersFollowTheReachableMembersWithThreeDataMembersAndAnArbiter(
      String now, String answering, String silent, String next) {
    Rules trio = Fixtures.trio(MASTER, 1);
    Rules rules =
        new Rules(
            MASTER,
            MemberLists.of(trio.data(), List.of(ARBITER), trio.promotable()),
            trio.commits(),
            trio.timing());
    assertThat(next(rules, now, answering, silent, MASTER))
        .isEqualTo(next.equals("-") ? Optional.empty() : Optional.of(Voters.of(members(next))));
  }

  @Test
  void beforeAHandoverTheSuccessorBecomesAVoterAndThenTheOldPrimaryLeaves() {
    Rules rules = Fixtures.pair(MASTER);
    assertThat(next(rules, "m", "m s", "a", SLAVE)).contains(Voters.of(Set.of(MASTER, SLAVE)));
    assertThat(next(rules, "m s", "m s", "a", SLAVE)).contains(Voters.of(Set.of(SLAVE)));
    assertThat(next(rules, "s", "m s", "a", SLAVE)).isEmpty();
  }

  @ParameterizedTest(name = "{0} answer: withdrawn after two leases {1}")
  @CsvSource({"m s, false", "m, true"})
  void aChangeOfVotersGetsMoreTimeWhileItsMajorityAnswersHeartbeats(
      String answering, boolean early) {
    Rules rules = Fixtures.pair(MASTER);
    TestNode node =
        TestNode.primary(rules, Fixtures.clusterState(1, 4, MASTER, Fixtures.ONLY_SLAVE));
    node.later(Fixtures.LEASE.multipliedBy(2)).on(new Event.WitnessesHeard(some("m s"), some("a")));
    node.recordedBy(MASTER).on(new Event.WitnessesHeard(some(answering), some("a")));
    assertThat(proposed(node)).isEqualTo(members("m s"));
    node.passes(Fixtures.LEASE.multipliedBy(3));
    assertThat(proposed(node)).isEqualTo(members(early ? "m s a" : "m s"));
    node.passes(rules.timing().timeout());
    assertThat(proposed(node)).isEqualTo(members("m s a"));
  }

  private static Set<MemberId> proposed(TestNode node) {
    return Set.copyOf(node.phase(Phase.Primary.class).clusterState().voters().members());
  }
}
