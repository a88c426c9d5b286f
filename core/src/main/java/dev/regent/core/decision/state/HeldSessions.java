package dev.regent.core.decision.state;

import java.util.Optional;

/** What has happened to the established sessions of a primary whose lease expired (S10). */
public enum HeldSessions {
  HELD("established sessions are held until the lease is renewed, for at most timing.hold"),
  CONTINUED("the lease was renewed: the held sessions continue"),
  RESET("the lease was not renewed: the held sessions are reset");

  private final String sentence;

  HeldSessions(String sentence) {
    this.sentence = sentence;
  }

  /** Compares two reports of the fence; empty if no hold has begun or ended. */
  public static Optional<HeldSessions> between(Facts.FenceReport before, Facts.FenceReport after) {
    if (before.holdsSessions() == after.holdsSessions()) {
      return Optional.empty();
    }
    return Optional.of(after.holdsSessions() ? HELD : after.open() ? CONTINUED : RESET);
  }

  public String sentence() {
    return sentence;
  }

  public void log(DecisionContext context) {
    if (this == RESET) {
      context.warn("%s", sentence);
    } else {
      context.log("%s", sentence);
    }
  }
}
