package dev.regent.core.simulation.exhaustive;

import dev.regent.core.decision.state.Elections;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.simulation.member.Environment.Core;
import java.util.HashMap;
import java.util.Map;

/**
 * Caches decisions, because most steps change only one member. Equal states become the same object,
 * so they can be compared by identity.
 */
final class MemoizedCore implements Core {
  private final Core core;
  private final Map<Arguments, Transition> transitions = new HashMap<>();
  private final Map<State, State> states = new HashMap<>();

  MemoizedCore(Core core) {
    this.core = core;
  }

  private record Arguments(Rules rules, State state, Event event, long now) {
    @Override
    @SuppressWarnings("ReferenceEquality") // Comparing whole states is slow.
    public boolean equals(Object other) {
      return other instanceof Arguments that
          && rules == that.rules
          && state == that.state
          && now == that.now
          && event.equals(that.event);
    }

    @Override
    public int hashCode() {
      return (System.identityHashCode(state) * 31 + event.hashCode()) * 31 + Long.hashCode(now);
    }
  }

  @Override
  public Transition decide(Rules rules, State state, Event event, long now) {
    return transitions.computeIfAbsent(
        new Arguments(rules, state, event, now),
        asked -> {
          Transition decided = core.decide(rules, state, event, now);
          // The memory of elections only delays candidates. Without it the search covers more
          // interleavings, in fewer states.
          State forgetful =
              new State(
                  decided.next().facts().withElections(Elections.NONE), decided.next().phase());
          State next = states.computeIfAbsent(forgetful, first -> first);
          return new Transition(next, decided.effects());
        });
  }
}
