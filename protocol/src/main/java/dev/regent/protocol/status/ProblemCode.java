package dev.regent.protocol.status;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.Arrays;

/**
 * The stable name of a kind of problem. Programs and alerts match on codes, so a released code is
 * never renamed or given another meaning, while the messages may change.
 *
 * <p>To add a code, add a constant here and a section of the same name to a page in {@code
 * docs/troubleshooting}, from where {@code regent explain} prints it. Name its causes and
 * consequences in {@code Causality}.
 */
public enum ProblemCode {
  // No primary accepts clients, or the reporting member cannot tell.
  NO_PRIMARY,
  ELECTION_IN_PROGRESS,
  CLUSTER_NOT_INITIALIZED,
  NO_QUORUM,
  NO_ELIGIBLE_CANDIDATE,
  FAILOVER_AWAITS_COMMAND,
  PRIMARY_UNREACHABLE,
  PRIMARY_BLOCKS_CLIENTS,
  PRIMARY_DEGRADED,
  PRIMARY_DATA_MISSING(Kind.PREVENTS_PROMOTION),
  PRIMARY_DATA_OUTDATED(Kind.PREVENTS_PROMOTION),
  WAITING_FOR_OTHER_SITE(Kind.PREVENTS_PROMOTION),

  // A failover would not be possible.
  FAILOVER_PAUSED,
  NO_SYNC_STANDBY,
  TOO_FEW_SYNC_STANDBYS,
  NO_STANDBY_IN_SITE,
  QUORUM_AT_RISK,
  FAILOVER_SLOW,

  // Members and replication.
  MEMBER_UNREACHABLE,
  LINK_BROKEN,
  STANDBY_NOT_IN_SYNC,
  STANDBY_NOT_STREAMING,
  DATA_DIVERGED,
  DATA_SET_ASIDE(Kind.CHECKED_BY_DOCTOR),
  WAL_KEPT(Kind.CHECKED_BY_DOCTOR),
  REPLICATION_LAG,
  REPLAY_BLOCKED,
  POSTGRES_START_FAILED(Kind.PREVENTS_PROMOTION),
  POSTGRES_WOULD_NOT_START,
  POSTGRES_DAMAGED(Kind.PREVENTS_PROMOTION),
  CLONE_FAILED(Kind.PREVENTS_PROMOTION),
  CLONE_STALLED,
  INITDB_FAILED(Kind.PREVENTS_PROMOTION),
  LOGIN_FAILED(Kind.CHECKED_BY_DOCTOR),
  CONNECTION_LIMIT_REACHED,
  REPLICATION_LIMIT_REACHED,

  // Disks.
  DISK_ALMOST_FULL(Kind.PREVENTS_PROMOTION),
  WITNESS_WRITE_FAILED(Kind.PREVENTS_PROMOTION),
  WITNESS_RECORD_MISSING,
  FILE_NOT_READABLE,
  NO_SPACE_FOR_CLONE,
  DATA_DIRECTORY_NOT_REPLACEABLE,
  DATA_DIRECTORY_UNPROTECTED,
  SECOND_SUPERVISOR,
  NO_SPACE_FOR_WAL,
  WAL_RETENTION_LIMITED,
  DISK_SLOW,

  // Network, clocks and certificates.
  PORT_UNREACHABLE,
  LARGE_PACKETS_LOST,
  HOST_NOT_RESOLVED,
  WRONG_SOURCE_ADDRESS,
  ADDRESS_NOT_RECORDED,
  FENCE_RULES_CHANGED,
  FENCE_RULES_SAVED,
  PRIMARY_PORT_UNFILTERED,
  HOST_FEATURE_MISSING,
  CLOCK_SKEW,
  NODE_PAUSES,
  LEASE_LAPSES,
  CERTIFICATE_EXPIRING(Kind.CHECKED_BY_DOCTOR),
  CERTIFICATE_INVALID,

  // Configuration and installed software.
  CONFIG_INVALID,
  SETTINGS_REJECTED(Kind.CHECKED_BY_DOCTOR),
  HBA_INVALID(Kind.CHECKED_BY_DOCTOR),
  POSTGRESQL_CONF_EDITED(Kind.CHECKED_BY_DOCTOR),
  SETTINGS_DIFFER,
  CLUSTER_SETTING_NOT_APPLIED,
  RESTART_PENDING(Kind.CHECKED_BY_DOCTOR),
  SETTING_HAS_NO_EFFECT,
  TOO_MANY_CONFIRMATIONS,
  STANDBY_QUERIES_STALL_COMMITS,
  LIMITS_BEING_LOWERED,
  SHARED_BUFFERS_LOW,
  POSTGRES_OUTDATED,
  POSTGRES_VERSIONS_DIFFER,
  SOFTWARE_DIFFERS,
  ARCHITECTURES_DIFFER,
  EXTENSION_MISSING,
  LIBRARY_MISSING,
  LOCALE_MISSING(Kind.CHECKED_BY_DOCTOR),

  // Data and databases.
  ASYNCHRONOUS_COMMIT,
  SYNCHRONOUS_COMMIT_OVERRIDDEN(Kind.CHECKED_BY_DOCTOR),
  UNLOGGED_TABLES(Kind.CHECKED_BY_DOCTOR),
  DATA_CORRUPTED(Kind.CHECKED_BY_DOCTOR),
  COLLATION_MISMATCH,
  INDEX_INVALID,
  DATABASE_REJECTS_CONNECTIONS(Kind.CHECKED_BY_DOCTOR),
  PRIMARY_READ_ONLY(Kind.CHECKED_BY_DOCTOR),
  PASSWORD_EXPIRING,
  PASSWORDS_DIFFER,
  VACUUM_HELD_BACK,
  WRAPAROUND_APPROACHING,

  // WAL archiving, backups and replication slots.
  ARCHIVING_FAILED(Kind.CHECKED_BY_DOCTOR),
  ARCHIVING_BEHIND(Kind.CHECKED_BY_DOCTOR),
  ARCHIVE_COMMAND_MISSING(Kind.CHECKED_BY_DOCTOR),
  ARCHIVE_GAP_POSSIBLE(Kind.CHECKED_BY_DOCTOR),
  BACKUP_OVERDUE(Kind.CHECKED_BY_DOCTOR),
  BACKUP_FAILED,
  BACKUP_NOT_RESTORABLE,
  BACKUP_IN_FUTURE,
  BACKUP_VERIFICATION_FAILED,
  BACKUP_NOT_VERIFIED,
  BACKUP_REPOSITORY_UNAVAILABLE,
  BACKUP_REPOSITORY_FOREIGN,
  SLOT_RETAINS_WAL,
  SLOT_INACTIVE,
  SLOT_INVALIDATED,
  SLOT_LOST_ON_FAILOVER,
  SLOT_NOT_SYNCHRONIZED,
  SLOT_LOST,
  SLOT_DIVERGED,
  SLOT_ORPHANED,

  // Restores of the whole cluster.
  RESTORE_NOT_FINISHED,

  // Major upgrades of PostgreSQL.
  UPGRADE_IN_PROGRESS,
  UPGRADE_NOT_FINISHED,
  UPGRADE_CHECK_FAILED,
  UPGRADE_REGENT_TOO_OLD,
  UPGRADE_PACKAGES_MISSING,
  UPGRADE_MINOR_VERSION,
  UPGRADE_SETTING_REJECTED,
  UPGRADE_SCHEMA_INCOMPATIBLE,
  UPGRADE_INSTALL_USER,
  UPGRADE_DISK_SPACE,
  UPGRADE_NEEDS_REINDEX,
  UPGRADE_NEEDS_BACKUP,
  UPGRADE_LOGICAL_SLOTS,
  UPGRADE_SUBSCRIPTIONS,
  UPGRADE_TOO_SLOW,
  UPGRADE_NEEDS_ANALYZE,
  UPGRADE_NEEDS_EXTENSION_UPDATE,
  UPGRADE_ROLLBACK_IMPOSSIBLE,

  // The connection pooler.
  POOLER_LOGIN_FAILED,
  POOLER_TOO_OLD,
  POOLER_FILTER_OFF,

  // An arbiter that serves many clusters.
  ARBITER_NOT_RUNNING,
  ARBITER_OVERLOADED,
  ARBITER_NEAR_CAPACITY,

  // The node itself, and its diagnosis.
  BACKGROUND_JOB_FAILED,
  CHECK_FAILED,
  /** Reported by another version of Regent, without a code or with one that is unknown here. */
  UNCLASSIFIED;

  private enum Kind {
    ORDINARY,
    PREVENTS_PROMOTION,
    CHECKED_BY_DOCTOR
  }

  private final Kind kind;

  ProblemCode() {
    this(Kind.ORDINARY);
  }

  ProblemCode(Kind kind) {
    this.kind = kind;
  }

  /** Returns the code of this name, or {@link #UNCLASSIFIED} for a code of a later version. */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static ProblemCode parse(String name) {
    return Arrays.stream(values())
        .filter(code -> code.name().equals(name))
        .findFirst()
        .orElse(UNCLASSIFIED);
  }

  /** Whether a member that reports this problem cannot become the primary. */
  public boolean preventsPromotion() {
    return kind == Kind.PREVENTS_PROMOTION;
  }

  /**
   * Whether both the status and {@code regent doctor} detect this problem. The doctor then ignores
   * the finding in the status, which may be a minute old, and reports the result of its own check.
   */
  public boolean isCheckedByDoctor() {
    return kind == Kind.CHECKED_BY_DOCTOR;
  }
}
