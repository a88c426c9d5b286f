package dev.regent.node.postgres.sql;

/** Why a login to the local server gets no answer, as far as this machine shows it. */
public enum LoginDelay {
  /** A session of this node waits for a lock. */
  LOCK,
  /** The machine is short of CPU time, so logins are only slow. */
  LOAD,
  UNKNOWN
}
