package dev.regent.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.State;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates the manual's diagram of a member's states. The transitions come from the golden table;
 * only their descriptions are written here.
 */
final class StateDiagram {
  private static final String ARROW = " --> ";

  private static final String INTRODUCTION =
      """
      # State diagram

      This diagram shows a member's states and their transitions. `GoldenTableTest` generates it from the failover logic.
      See also [the policy for each state](architecture.md#how-a-node-decides) and
      [what every state does on every event](../core/src/test/resources/golden/decisions.txt).

      ```mermaid
      stateDiagram-v2
        [*] --> Starting
      """;

  /** Each line has a source state, a target state and a description, in the order of the page. */
  private static final String STEPS =
      """
      Starting --> Arbiter: it has no database
      Starting --> Standby: the cluster exists
      Starting --> Promoting: it creates the cluster
      Standby --> Candidate: the primary is lost or resigned
      Candidate --> Standby: refused, or the primary is back
      Candidate --> Elected: a majority voted for it
      Candidate --> Promoting: elected, no standby to detach
      Standby --> Detaching: another member was elected
      Elected --> Detaching: another member was elected later
      Detaching --> Standby: detached and reported its WAL position
      Elected --> Standby: too few detached, or one has more WAL
      Elected --> Promoting: enough detached, none has more WAL
      Standby --> Promoting: an operator forces it
      Promoting --> Primary: PostgreSQL is promoted, a majority has recorded it
      Promoting --> Demoting: a step failed
      Primary --> HandingOver: asked to stop or to switch over
      HandingOver --> Primary: cancelled
      HandingOver --> Standby: another member takes over
      HandingOver --> Demoting: another member was elected
      HandingOver --> Upgrading: PostgreSQL has stopped for an upgrade
      Upgrading --> Promoting: upgraded and re-elected
      Upgrading --> HandingOver: it failed, and another member takes over
      Primary --> Demoting: PostgreSQL failed, or another member was elected
      Demoting --> Standby: PostgreSQL has exited
      Standby --> Rejoining: its WAL diverges from the primary's
      Rejoining --> Standby: rewound or cloned
      """;

  /** Transitions from many states. They are left out of the diagram, which they would clutter. */
  private static final Map<String, String> FROM_MANY =
      Map.of(
          "Stopping", "the node is asked to stop",
          "Demoting", "PostgreSQL accepts writes without an election (S8)");

  private record Step(String from, String to) {
    static Step drawn(String line) {
      return new Step(
          line.substring(0, line.indexOf(ARROW)),
          line.substring(line.indexOf(ARROW) + ARROW.length(), line.indexOf(':')));
    }
  }

  private StateDiagram() {}

  static List<String> page() {
    Set<Step> taken = taken();
    Set<Step> drawn = STEPS.lines().map(Step::drawn).collect(Collectors.toSet());
    assertThat(taken).as("steps that the decision takes").containsAll(drawn);
    taken.removeAll(drawn);
    assertThat(taken)
        .as("steps for which StateDiagram has no reason")
        .allMatch(step -> FROM_MANY.containsKey(step.to()));
    return Stream.of(
            INTRODUCTION.lines(),
            STEPS.lines().map("  "::concat),
            Stream.of("```", "", "Not drawn:", ""),
            FROM_MANY.keySet().stream().sorted().map(to -> notDrawn(to, taken)))
        .flatMap(each -> each)
        .toList();
  }

  private static String notDrawn(String to, Set<Step> taken) {
    return taken.stream()
        .filter(step -> step.to().equals(to))
        .map(Step::from)
        .sorted()
        .collect(Collectors.joining(", ", "- to %s from ".formatted(to), ": " + FROM_MANY.get(to)));
  }

  /** Returns the transitions that the sample states and events cause. */
  private static Set<Step> taken() {
    return SampleStates.states().values().stream()
        .flatMap(
            node -> SampleStates.events(node).values().stream().map(event -> taken(node, event)))
        .filter(step -> !step.from().equals(step.to()))
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static Step taken(TestNode node, Event event) {
    State next = FailoverPolicy.decide(node.rules(), node.state(), event, node.now()).next();
    return new Step(name(node.phase()), name(next.phase()));
  }

  private static String name(Phase phase) {
    return phase.getClass().getSimpleName();
  }
}
