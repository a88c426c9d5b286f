package dev.regent.core.values;

import dev.regent.protocol.values.Suspect;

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

  /**
   * PostgreSQL runs, and answers new sessions with an error that points to damage on this machine.
   * Load, locks and rejected passwords never have this result.
   *
   * @param ofData whether a new data directory may remove the fault
   * @param suspect what another member must find intact before it replaces this member's data
   */
  record Faulty(String reason, Extent extent, boolean ofData, Suspect suspect) implements Health {
    public Faulty(String reason, Extent extent, boolean ofData) {
      this(reason, extent, ofData, Suspect.SERVER);
    }
  }

  /** The part of a server that a fault makes unusable. */
  enum Extent {
    /** No database accepts new sessions. */
    SERVER,
    /** One database accepts no new sessions. */
    DATABASE,
    /** Clients can log in, and one file is damaged. Queries that need it fail. */
    FILE,
    /** Committed rows are lost, and queries would omit them without an error. */
    ROWS,
    /** Clients can log in, but the node cannot, because its socket was deleted. */
    SOCKET
  }
}
