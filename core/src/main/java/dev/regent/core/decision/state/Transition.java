package dev.regent.core.decision.state;

import java.util.List;

/** The outcome of a decision. */
public record Transition(State next, List<Effect> effects) {
  public Transition {
    effects = List.copyOf(effects);
  }
}
