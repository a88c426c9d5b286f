package dev.regent.core.simulation;

import dev.regent.core.decision.MutatedRenewal;
import dev.regent.core.decision.MutatedVoters;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.simulation.member.Environment.Core;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Wraps the production decision to alter its events or effects, and so to break a clause. */
final class Cores {
  private Cores() {}

  /** Changes the effects of a decision, given its input and its output. */
  @FunctionalInterface
  interface AlteredOrder {
    List<Effect> instead(Rules rules, State before, Event event, Transition decided, long now);
  }

  /** Replaces an event before the decision sees it. */
  @FunctionalInterface
  interface AlteredEvent {
    Event instead(Rules rules, State state, Event event);
  }

  /** Adds events that the decision receives immediately after the real one. */
  @FunctionalInterface
  interface ForgedEvent {
    List<Event> after(Rules rules, Transition decided, Event event);
  }

  /** Alters each event before the decision sees it. */
  static UnaryOperator<Core> lying(AlteredEvent alteration) {
    return core ->
        (rules, state, event, now) ->
            core.decide(rules, state, alteration.instead(rules, state, event), now);
  }

  static UnaryOperator<Core> disobeying(AlteredOrder disobedience) {
    return core ->
        (rules, state, event, now) -> {
          Transition decided = core.decide(rules, state, event, now);
          return new Transition(
              decided.next(), disobedience.instead(rules, state, event, decided, now));
        };
  }

  static UnaryOperator<Core> forging(ForgedEvent forgery) {
    return core ->
        (rules, state, event, now) -> {
          Transition decided = core.decide(rules, state, event, now);
          for (Event forged : forgery.after(rules, decided, event)) {
            Transition next = core.decide(rules, decided.next(), forged, now);
            List<Effect> effects = new ArrayList<>(decided.effects());
            effects.addAll(next.effects());
            decided = new Transition(next.next(), effects);
          }
          return decided;
        };
  }

  /** S12: a re-election does not keep the number of confirmations that a commit needs. */
  static UnaryOperator<Core> renewingWithEveryAck() {
    return core ->
        (rules, state, event, now) ->
            MutatedRenewal.withEveryAck(state, core.decide(rules, state, event, now));
  }

  /** S1: all silent voters are taken out at once, not one at a time. */
  static UnaryOperator<Core> takingOutAllAtOnce() {
    return core ->
        (rules, state, event, now) ->
            MutatedVoters.allAtOnce(rules, state, core.decide(rules, state, event, now));
  }

  /** Appends an effect to the list. */
  static List<Effect> and(List<Effect> effects, Effect more) {
    List<Effect> all = new ArrayList<>(effects);
    all.add(more);
    return all;
  }
}
