package dev.regent.protocol.status;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.Arrays;

/** The stable name of a member's phase. Programs match on this code, not on the phase's text. */
public enum PhaseCode {
  /** The node has just started and is waiting for the other members. */
  STARTING,
  /** An arbiter is ready to vote. */
  VOTING,
  /** A standby is configured to follow the primary. */
  FOLLOWING,
  /** A standby is running, but knows no primary to follow. */
  WAITING_FOR_PRIMARY,
  /** A standby would replace the primary, but failover is manual. */
  AWAITING_FAILOVER,
  /** The data directory is empty. */
  NO_DATA,
  /** PostgreSQL is starting or restarting on a standby. */
  POSTGRES_STARTING,
  /** PostgreSQL is down on a standby. */
  POSTGRES_DOWN,
  /** The member is stopping PostgreSQL for pg_rewind, or running pg_rewind. */
  REWINDING,
  /** The member is stopping PostgreSQL for a clone, or cloning. */
  CLONING,
  /** The member is asking for votes. */
  CANDIDATE,
  /** The member has won an election and is disconnecting from the old primary. */
  ELECTED,
  /** A standby is disconnecting from the old primary because another member was elected. */
  DETACHING,
  /** The elected member is promoting its PostgreSQL. */
  PROMOTING,
  /** The primary accepts clients. */
  ACCEPTING_CLIENTS,
  /** Clients can reach the primary, but their logins, queries or writes may fail. */
  DEGRADED,
  /** The primary blocks clients until it has a lease and a standby's confirmation. */
  BLOCKING_CLIENTS,
  /** The primary is performing a switchover. */
  HANDING_OVER,
  /** The primary is preparing or running a major upgrade. */
  UPGRADING,
  /** The member is restoring its data from before a major upgrade. */
  ROLLING_BACK,
  /** A former primary is stopping its PostgreSQL. */
  DEMOTING,
  /** The node is shutting down. */
  STOPPING,
  /** The member did not answer the status request. */
  UNREACHABLE,
  /** Another version of Regent reported a phase that this version does not know. */
  UNKNOWN;

  /** Returns the code of this name, or {@link #UNKNOWN} for a code of a later version. */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static PhaseCode parse(String name) {
    return Arrays.stream(values())
        .filter(code -> code.name().equals(name))
        .findFirst()
        .orElse(UNKNOWN);
  }
}
