package dev.regent.node.postgres.values;

import dev.regent.protocol.messages.MemberStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of the replication slots, the archiver and vacuum. Both the slots and the archiver
 * retain WAL on the server's disk.
 *
 * @param archive empty if this server does not archive WAL
 */
public record WalUsage(
    List<Slot> slots,
    Optional<Archive> archive,
    List<Holder> holders,
    List<DatabaseAge> databases) {
  /** Creates a value without vacuum statistics. */
  public WalUsage(List<Slot> slots, Optional<Archive> archive) {
    this(slots, archive, List.of(), List.of());
  }

  /**
   * A session, prepared transaction or replication slot that holds back the xmin horizon, so that
   * vacuum cannot remove dead rows.
   *
   * @param kind {@code session}, {@code prepared_transaction} or {@code slot}
   * @param name the role of the sessions or prepared transactions, or the name of the slot
   * @param age the age of the holder's oldest xmin, in transactions
   */
  public record Holder(String kind, String name, long age) {}

  /** The ages of a database's oldest unfrozen transaction ID and multixact ID. */
  public record DatabaseAge(String name, long transactions, long multixacts) {}

  /** The file in the data directory with the output of the last failed {@code archive_command}. */
  public static final String ARCHIVE_ERROR = "pg_wal/regent.archive-error";

  /** The value for a server that does not run. */
  public static final WalUsage NONE = new WalUsage(List.of(), Optional.empty());

  /**
   * A replication slot.
   *
   * @param retainedBytes how much WAL it keeps on the disk
   * @param logical the slot's consumer and failover state, as the status reports them; empty for a
   *     physical slot
   */
  public record Slot(
      String name, boolean active, long retainedBytes, Optional<MemberStatus.Slot> logical) {}

  /**
   * The archiver.
   *
   * @param lastSeconds when a segment was last archived, by PostgreSQL's clock; 0 if never
   * @param failing whether the last attempt failed
   * @param waiting how many complete segments are not archived yet
   * @param backupSeconds when the last backup ended, by the clock of the primary at that time; 0 if
   *     never
   * @param gapless whether a new primary archives the WAL that the old primary had not archived yet
   * @param awaitsBackup whether a missing backup is not a problem yet, for example because the
   *     first one is still running
   * @param overdue the maximum age of the last backup, if a backup schedule determines it
   * @param discards whether WAL that cannot be archived is discarded before the disk is full
   */
  public record Archive(
      double lastSeconds,
      long archived,
      long failed,
      boolean failing,
      long waiting,
      long backupSeconds,
      boolean gapless,
      boolean awaitsBackup,
      Optional<Duration> overdue,
      boolean discards) {
    /** Creates the state that PostgreSQL itself reports. */
    public Archive(
        double lastSeconds,
        long archived,
        long failed,
        boolean failing,
        long waiting,
        long backupSeconds,
        boolean gapless) {
      this(
          lastSeconds,
          archived,
          failed,
          failing,
          waiting,
          backupSeconds,
          gapless,
          false,
          Optional.empty(),
          false);
    }

    /** When the last backup ended. */
    public Optional<Instant> backup() {
      return Optional.of(backupSeconds).filter(last -> last > 0).map(Instant::ofEpochSecond);
    }
  }

  public WalUsage {
    slots = List.copyOf(slots);
    holders = List.copyOf(holders);
    databases = List.copyOf(databases);
  }
}
