package dev.regent.core.simulation.invariants;

/** An invariant was broken. */
public final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String invariant;

  public Violation(String invariant, String what) {
    super(invariant + ": " + what);
    this.invariant = invariant;
  }

  /** Returns the name of the violated invariant. */
  public String invariant() {
    return invariant;
  }
}
