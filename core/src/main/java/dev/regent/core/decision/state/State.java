package dev.regent.core.decision.state;

/** The state on which a member's decisions depend, besides rules and time. */
public record State(Facts facts, Phase phase) {

  /** A member that has just started and knows nothing. */
  public static State initial(Moment now) {
    return new State(Facts.none(now), Phase.Starting.begin());
  }
}
