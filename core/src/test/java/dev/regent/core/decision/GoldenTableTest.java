package dev.regent.core.decision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Transition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the decision for every kind of state and event with a file under version control, so
 * that each change appears in a diff and is reviewed.
 */
class GoldenTableTest {
  private static final Path TABLE = Path.of("src/test/resources/golden/decisions.txt");
  private static final Path DIAGRAM = Path.of("../docs/states.md");

  @Test
  void theDecisionsMatchTheReviewedTable() throws IOException {
    compare(TABLE, GoldenTable.lines());
  }

  @Test
  void theStateDiagramIsUpToDate() throws IOException {
    compare(DIAGRAM, StateDiagram.page());
  }

  private static void compare(Path file, List<String> now) throws IOException {
    if (Boolean.getBoolean("golden.update")) {
      Files.write(file, now);
    }
    List<String> reviewed = Files.exists(file) ? Files.readAllLines(file) : List.of();
    if (!now.equals(reviewed)) {
      fail(explain(file, reviewed, now));
    }
  }

  @Test
  void everyKindOfPhaseAndEventHasItsRows() {
    assertThat(kinds(SampleStates.states().values().stream().map(TestNode::phase)))
        .containsAll(leaves(Phase.class));
    SampleStates.states()
        .forEach(
            (name, node) ->
                assertThat(kinds(SampleStates.events(node).values().stream()))
                    .as(name)
                    .containsAll(leaves(Event.class)));
  }

  @Test
  void anArbiterNeverGetsADatabaseEffect() {
    SampleStates.states().values().stream()
        .filter(node -> node.rules().isArbiter())
        .forEach(
            node ->
                assertThat(SampleStates.events(node).values())
                    .flatExtracting(event -> decide(node, event).effects())
                    .doesNotHaveAnyElementsOfTypes(Effect.ToDatabase.class));
  }

  private static Transition decide(TestNode node, Event event) {
    return FailoverPolicy.decide(node.rules(), node.state(), event, node.now());
  }

  @Test
  void equalArgumentsGiveEqualTransitions() {
    assertThat(GoldenTable.lines()).isEqualTo(GoldenTable.lines());
  }

  /** Shows the expected and the actual lines around the first difference. */
  private static String explain(Path file, List<String> reviewed, List<String> now) {
    int at = 0;
    while (at < Math.min(reviewed.size(), now.size()) && reviewed.get(at).equals(now.get(at))) {
      at++;
    }
    return """
        The decision differs from what was reviewed in %s.
        If that is meant: run this test with -Dgolden.update=true, read the diff of that file line by \
        line as you would read code, against the safety rules, and commit it with the change.
        If it is not, the decision has changed by accident. The first difference is in line %d:
        %s
        which is now
        %s"""
        .formatted(file, at + 1, around(reviewed, at), around(now, at));
  }

  private static String around(List<String> lines, int at) {
    return lines.stream().skip(Math.max(0, at - 3)).limit(10).collect(Collectors.joining("\n"));
  }

  private static Set<Class<?>> kinds(Stream<?> values) {
    return values.map(Object::getClass).collect(Collectors.toSet());
  }

  private static List<Class<?>> leaves(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses())
            .flatMap(each -> leaves(each).stream())
            .collect(Collectors.toList())
        : List.of(type);
  }
}
