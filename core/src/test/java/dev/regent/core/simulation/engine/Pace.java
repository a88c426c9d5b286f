package dev.regent.core.simulation.engine;

/**
 * The typical durations of disk operations, in milliseconds.
 *
 * @param flush a standby flushes received WAL
 * @param write a witness writes its record
 * @param checkpoint a primary runs a checkpoint
 * @param copy a member is cloned
 */
public record Pace(int flush, int write, int checkpoint, int copy) {
  /** The durations on fast disks. */
  public static final Pace QUICK = new Pace(1, 1, 200, 150);
}
