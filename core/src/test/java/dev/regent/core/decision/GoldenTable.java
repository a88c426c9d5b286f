package dev.regent.core.decision;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.ServerFault;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.Transition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats the decision for every sample state and event as lines that fit on a screen. */
final class GoldenTable {
  private static final int WIDTH = 110;

  /** Marks a space at which a line must not be broken. */
  private static final char UNBROKEN = '\u00a0';

  private GoldenTable() {}

  static List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "# What FailoverPolicy decides. Each block is a member's state; below it stand the events of");
    lines.add(
        "# SampleStates, then what changes in the state (=>), then the effects. The rest stays as it is.");
    lines.add("# Written by GoldenTableTest with -Dgolden.update=true; review every changed line.");
    SampleStates.states().forEach((name, node) -> lines.addAll(block(name, node)));
    return lines;
  }

  /** Groups the events by outcome. The largest group is shown as "anything else". */
  private static List<String> block(String name, TestNode node) {
    Map<List<String>, List<String>> events = new LinkedHashMap<>();
    SampleStates.events(node)
        .forEach(
            (what, event) ->
                events.computeIfAbsent(outcome(node, event), any -> new ArrayList<>()).add(what));
    List<String> usual =
        Collections.max(
                events.entrySet(), Comparator.comparingInt(entry -> entry.getValue().size()))
            .getKey();
    List<String> lines = new ArrayList<>(List.of("", "== " + name));
    lines.addAll(wrapped("   ", Description.of(node.state(), node.now()).toString()));
    events.forEach(
        (outcome, causes) -> {
          if (!outcome.equals(usual)) {
            lines.addAll(row(listed(causes), outcome));
          }
        });
    lines.addAll(row("anything else", usual));
    return lines;
  }

  private static List<String> row(String causes, List<String> outcome) {
    List<String> lines = new ArrayList<>(wrapped("  ", causes));
    (outcome.isEmpty() ? List.of("nothing") : outcome)
        .forEach(line -> lines.addAll(wrapped("      ", line)));
    return lines;
  }

  private static String listed(List<String> causes) {
    return causes.stream()
        .map(cause -> cause.replace(' ', UNBROKEN))
        .collect(Collectors.joining(" | "));
  }

  /** Lists the state changes and the effects; empty if there are none. */
  private static List<String> outcome(TestNode node, Event event) {
    Transition transition = FailoverPolicy.decide(node.rules(), node.state(), event, node.now());
    Description before = Description.of(node.state(), node.now());
    // Of the facts, only the step of a repair is a decision.
    Facts facts = node.state().facts();
    ServerFault repair = transition.next().facts().health().fault();
    State next =
        new State(facts.withHealth(facts.health().withFault(repair)), transition.next().phase());
    String known =
        node.state().facts().clusterState().map(Object::toString).orElse("no cluster state");
    List<String> outcome = new ArrayList<>();
    Description.of(next, node.now())
        .since(before)
        .ifPresent(change -> outcome.add("=> " + change.replace(known, "the cluster state")));
    for (Effect effect : transition.effects()) {
      String text = Description.effect(effect, node.now()).replace(known, "the cluster state");
      outcome.add(
          event instanceof Event.Failed(Event.Operation operation, String why)
              ? text.replace(operation.description() + " failed", "it failed")
              : text);
    }
    return outcome;
  }

  /** Wraps the text at spaces, and indents continuation lines by two more columns. */
  private static List<String> wrapped(String indent, String text) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder(indent);
    for (String word : text.split(" ", -1)) {
      if (line.length() + word.length() > WIDTH && !line.toString().isBlank()) {
        lines.add(line.toString().replace(UNBROKEN, ' ').stripTrailing());
        line = new StringBuilder(indent).append("  ");
      }
      line.append(word).append(' ');
    }
    lines.add(line.toString().replace(UNBROKEN, ' ').stripTrailing());
    return lines;
  }
}
