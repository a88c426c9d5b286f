package dev.regent.core.simulation.model;

/** The values of {@code synchronous_commit}. */
public enum Level {
  OFF,
  LOCAL,
  REMOTE_WRITE,
  ON,
  REMOTE_APPLY;

  /** Whether a commit waits for the synchronous standbys, if there are any. */
  public boolean waits() {
    return compareTo(REMOTE_WRITE) >= 0;
  }
}
