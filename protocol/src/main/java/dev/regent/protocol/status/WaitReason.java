package dev.regent.protocol.status;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.Arrays;

/**
 * The stable name of what a member waits for. If several members wait, the status shows the reason
 * that comes first here, because that member is closest to accepting clients.
 */
public enum WaitReason {
  /** A major upgrade, a restore or their rollback is in progress. */
  UPGRADE,
  /** The primary blocks clients until a standby has confirmed WAL. */
  CONFIRMATION,
  /** PostgreSQL is being promoted, or is being prepared for that. */
  PROMOTION,
  /** A majority of the voters has to record the election or the promotion. */
  RECORDING,
  /** An in-sync standby has to disconnect from the old primary and report its WAL position. */
  DETACHMENT,
  /** The member lacks WAL that another member has or may have. */
  MISSING_WAL,
  /** The old primary's PostgreSQL is shutting down. */
  SHUTDOWN,
  /** The old primary's lease has to expire. */
  LEASE,
  /** A majority of the voters has to vote, or to grant a lease. */
  VOTES,
  /** An operator has to run a command. */
  OPERATOR,
  /** A member of another site has to confirm that it was not promoted. */
  OTHER_SITE,
  /** Another member has to report where its WAL ends. */
  WAL_POSITION,
  /** The member is replaying WAL that it has received. */
  REPLAY,
  /** A primary may still send a heartbeat. */
  HEARTBEAT,
  /** The member's data directory is being cloned or rewound. */
  COPY,
  /** PostgreSQL is starting, or has to be started again. */
  POSTGRES_START,
  /** Another member may become the primary first. */
  OTHER_CANDIDATE,
  /** The member is not in sync, so another member has to become the primary. */
  ELIGIBLE_MEMBER,
  /** A standby has to connect or to catch up before it becomes synchronous. */
  STANDBY,
  /** A later version of Regent reported a reason that this version does not know. */
  UNKNOWN;

  /** Returns the reason of this name, or {@link #UNKNOWN} for one of a later version. */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static WaitReason parse(String name) {
    return Arrays.stream(values()).filter(it -> it.name().equals(name)).findFirst().orElse(UNKNOWN);
  }
}
