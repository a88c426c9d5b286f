package dev.regent.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.primary.InSyncPolicy;
import dev.regent.core.decision.primary.InSyncPolicy.Step;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** S6, exhaustively for three copies and up to two confirmations. */
class InSyncPolicyTest {
  private static final List<Copy> COPIES =
      List.of(Fixtures.MASTERS, Fixtures.SLAVES, Fixtures.THIRDS);

  /** More steps than any change needs. Exceeding this means that the policy is looping. */
  private static final int LONGEST_WAY = 12;

  /** The recorded in-sync set and PostgreSQL's synchronous standbys, both known to be in force. */
  record Pair(InSyncSet record, InSyncSet list) {
    Pair after(Step step) {
      return switch (step) {
        case Step.SetSyncStandbys(InSyncSet next) -> new Pair(record, next);
        case Step.Write(InSyncSet next) -> new Pair(next, list);
      };
    }
  }

  record Goal(List<Copy> copies, int acks) {
    InSyncSet set() {
      return InSyncSet.of(copies, acks);
    }

    @Override
    public String toString() {
      return set().toString();
    }
  }

  @Test
  void s6AListCoversASetIfConfirmationsAndVotersAlwaysIntersect() {
    for (InSyncSet list : sets()) {
      for (InSyncSet record : sets()) {
        if (!record.isEmpty()) {
          assertThat(InSyncPolicy.covers(list, record))
              .as("list %s, record %s", list, record)
              .isEqualTo(alwaysMeet(list, record));
        }
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("goals")
  void s6EveryStepTowardsEveryGoalIsCovered(Goal goal) {
    for (Pair start : reachable()) {
      Pair pair = start;
      for (int steps = 0; ; steps++) {
        Optional<Step> step =
            InSyncPolicy.next(pair.record(), pair.list(), goal.copies(), goal.acks());
        if (step.isEmpty()) {
          break;
        }
        assertCovered(pair, step.get(), start, goal);
        assertThat(steps).as("steps from %s to %s", start, goal).isLessThan(LONGEST_WAY);
        pair = pair.after(step.get());
      }
    }
  }

  @Test
  void s6NoStepIsTakenOnceTheGoalIsReached() {
    for (Goal goal : goals().toList()) {
      assertThat(InSyncPolicy.next(goal.set(), goal.set(), goal.copies(), goal.acks())).isEmpty();
    }
  }

  @Test
  void s6TheFirstStandbyIsListedBeforeItIsRecorded() {
    assertThat(walk(Fixtures.NOBODY, Fixtures.NOBODY, 1, Fixtures.SLAVES))
        .containsExactly(
            new Step.SetSyncStandbys(Fixtures.ONLY_SLAVE), new Step.Write(Fixtures.ONLY_SLAVE));
  }

  @Test
  void s6TheLastStandbyLeavesTheClusterStateBeforeTheList() {
    assertThat(walk(Fixtures.ONLY_SLAVE, Fixtures.ONLY_SLAVE, 1))
        .containsExactly(
            new Step.Write(Fixtures.NOBODY), new Step.SetSyncStandbys(Fixtures.NOBODY));
  }

  @Test
  void s6AnAdditionalStandbyIsRecordedBeforeItIsListed() {
    InSyncSet both = Fixtures.set(1, Fixtures.SLAVES, Fixtures.THIRDS);
    assertThat(walk(Fixtures.ONLY_SLAVE, Fixtures.ONLY_SLAVE, 1, Fixtures.SLAVES, Fixtures.THIRDS))
        .containsExactly(new Step.Write(both), new Step.SetSyncStandbys(both));
  }

  @Test
  void s6OneOfSeveralStandbysLeavesTheListBeforeTheClusterState() {
    InSyncSet both = Fixtures.set(1, Fixtures.SLAVES, Fixtures.THIRDS);
    assertThat(walk(both, both, 1, Fixtures.SLAVES))
        .containsExactly(
            new Step.SetSyncStandbys(Fixtures.ONLY_SLAVE), new Step.Write(Fixtures.ONLY_SLAVE));
  }

  @Test
  void s6OneOfTwoThatMustBothConfirmIsDroppedByLoweringTheCountFirst() {
    InSyncSet both = Fixtures.set(2, Fixtures.SLAVES, Fixtures.THIRDS);
    assertThat(walk(both, both, 2, Fixtures.SLAVES))
        .containsExactly(
            new Step.Write(Fixtures.set(1, Fixtures.SLAVES, Fixtures.THIRDS)),
            new Step.SetSyncStandbys(Fixtures.ONLY_SLAVE),
            new Step.Write(Fixtures.ONLY_SLAVE));
  }

  static Stream<Goal> goals() {
    List<Goal> goals = new ArrayList<>();
    for (List<Copy> copies : subsets(COPIES)) {
      for (int acks = 1; acks <= 2; acks++) {
        goals.add(new Goal(copies, acks));
      }
    }
    return goals.stream();
  }

  /**
   * Returns every pair that can be in force if a change is interrupted after any step and then
   * continued towards any other goal.
   */
  private static Set<Pair> reachable() {
    Set<Pair> reached = new LinkedHashSet<>();
    Deque<Pair> open = new ArrayDeque<>();
    // A promotion sets the synchronous standbys to the recorded set.
    sets().forEach(set -> open.add(new Pair(set, set)));
    while (!open.isEmpty()) {
      Pair pair = open.remove();
      if (reached.add(pair)) {
        goals()
            .flatMap(
                goal ->
                    InSyncPolicy.next(pair.record(), pair.list(), goal.copies(), goal.acks())
                        .stream())
            .map(pair::after)
            .forEach(open::add);
      }
    }
    return reached;
  }

  /** While a step is in progress, the state before it or after it may be in force. */
  private static void assertCovered(Pair before, Step step, Pair start, Goal goal) {
    for (Pair inForce : List.of(before, before.after(step))) {
      assertThat(inForce.record().isEmpty() || alwaysMeet(inForce.list(), inForce.record()))
          .as("%s, from %s to %s: %s may be in force", step, start, goal, inForce)
          .isTrue();
    }
  }

  private static List<Step> walk(InSyncSet record, InSyncSet list, int acks, Copy... wanted) {
    List<Step> way = new ArrayList<>();
    Pair pair = new Pair(record, list);
    while (way.size() < LONGEST_WAY) {
      Optional<Step> step = InSyncPolicy.next(pair.record(), pair.list(), List.of(wanted), acks);
      if (step.isEmpty()) {
        return way;
      }
      way.add(step.get());
      pair = pair.after(step.get());
    }
    return way;
  }

  /**
   * Checks S6 by enumeration: every set of copies that can confirm a commit overlaps every set that
   * an election needs.
   */
  private static boolean alwaysMeet(InSyncSet list, InSyncSet record) {
    int voters = record.copies().size() - record.acks() + 1;
    return subsets(list.copies()).stream()
        .filter(confirming -> confirming.size() == list.acks())
        .allMatch(
            confirming ->
                subsets(record.copies()).stream()
                    .filter(voting -> voting.size() == voters)
                    .allMatch(voting -> voting.stream().anyMatch(confirming::contains)));
  }

  private static List<InSyncSet> sets() {
    return goals().map(Goal::set).distinct().toList();
  }

  private static List<List<Copy>> subsets(List<Copy> of) {
    List<List<Copy>> subsets = new ArrayList<>();
    for (int bits = 0; bits < 1 << of.size(); bits++) {
      int chosen = bits;
      subsets.add(
          of.stream()
              .filter(copy -> (chosen >> of.indexOf(copy) & 1) == 1)
              .collect(Collectors.toList()));
    }
    return subsets;
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("goals")
  void s6EverySequenceOfStepsReachesItsGoal(Goal goal) {
    for (InSyncSet start : goals().map(Goal::set).toList()) {
      Pair pair = new Pair(start, start);
      for (int steps = 0; steps < 12; steps++) {
        Optional<Step> step =
            InSyncPolicy.next(pair.record(), pair.list(), goal.copies(), goal.acks());
        if (step.isPresent()) {
          pair = pair.after(step.get());
        }
      }
      assertThat(pair).as("from %s", start).isEqualTo(new Pair(goal.set(), goal.set()));
    }
  }
}
