package dev.regent.core.values;

/** The result of probing a PostgreSQL server. */
public sealed interface Health {

  /** PostgreSQL answers; on a primary it can also write WAL. */
  record Well() implements Health {}

  /**
   * PostgreSQL rejects the connection with a reason, for example because it is starting up or has
   * too many connections.
   */
  record Busy(String reason) implements Health {}

  /** PostgreSQL runs, but does not answer or cannot write WAL. It may just be slow. */
  record Unresponsive(String reason) implements Health {}

  /**
   * The postmaster is suspended, for example by SIGSTOP, and does not resume without intervention.
   */
  record Stopped(String reason) implements Health {}
}
