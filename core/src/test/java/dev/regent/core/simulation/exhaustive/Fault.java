package dev.regent.core.simulation.exhaustive;

/** The faults and operator commands that the small model supports. */
public enum Fault {
  /** A machine is gone, with its node, PostgreSQL and firewall rules; it may start again. */
  CRASH,
  /** A node is gone, and its PostgreSQL and firewall are as they were; it may start again. */
  KILL,
  /** PostgreSQL exits unexpectedly. */
  EXIT,
  /** A link is cut, and may heal. */
  CUT,
  /** A request arrives after its sender has moved on. */
  LATE,
  /** An answer is lost. */
  LOSS,
  /** An operator asks a member to stop. */
  STOP,
  /** An operator requests a switchover. */
  SWITCH_OVER
}
