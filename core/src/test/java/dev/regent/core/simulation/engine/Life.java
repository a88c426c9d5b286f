package dev.regent.core.simulation.engine;

/** The lifetime of a process, which can be frozen for a while. */
public final class Life {
  private boolean dead;
  private long frozenUntil;

  public boolean isDead() {
    return dead;
  }

  public void end() {
    dead = true;
  }

  /** Suspends the process until the given time. */
  public void freeze(long until) {
    frozenUntil = Math.max(frozenUntil, until);
  }

  public long frozenUntil() {
    return frozenUntil;
  }

  public boolean runs(long now) {
    return !dead && frozenUntil <= now;
  }
}
