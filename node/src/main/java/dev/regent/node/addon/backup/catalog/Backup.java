package dev.regent.node.addon.backup.catalog;

import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A complete backup in the repository.
 *
 * @param type {@code full}, {@code diff} or {@code incr}
 * @param archiveId pgBackRest's ID of the archive that has the backup's own WAL
 * @param stop when the backup ended, rounded up to seconds. This is the earliest time to which the
 *     backup can be restored
 * @param startLsn the position from which a restore needs WAL
 * @param stopLsn the position at which a restored copy becomes consistent
 * @param bytes the size of the restored database
 * @param storedBytes the space that this backup added to the repository
 * @param hasPageErrors whether pgBackRest found pages with wrong checksums
 * @param verification the result of the last restore test of this backup
 * @param tablespaceCreated when the first tablespace was created that this backup lacks. A restore
 *     cannot replay that
 */
public record Backup(
    String label,
    String type,
    ArchivedSystem system,
    int archiveId,
    Instant start,
    Instant stop,
    int timeline,
    Lsn startLsn,
    Lsn stopLsn,
    long bytes,
    long storedBytes,
    boolean hasPageErrors,
    Optional<Verification> verification,
    Optional<Instant> tablespaceCreated) {

  /**
   * The result of a restore test.
   *
   * @param failure why the test failed; empty if it passed
   */
  public record Verification(Instant time, Duration took, Optional<String> failure) {}

  Backup withSystem(ArchivedSystem other) {
    return new Backup(
        label,
        type,
        other,
        archiveId,
        start,
        stop,
        timeline,
        startLsn,
        stopLsn,
        bytes,
        storedBytes,
        hasPageErrors,
        verification,
        tablespaceCreated);
  }

  /** Whether a time in the repository is further ahead than the members' clocks normally differ. */
  public static boolean isInFuture(Instant time, Instant now) {
    return time.isAfter(now.plus(Duration.ofMinutes(5)));
  }

  public boolean isFull() {
    return type.equals("full");
  }

  /**
   * Whether a later timeline of the cluster began before this backup ended. That happens if a
   * primary that is cut off from the other members completes a backup.
   */
  boolean endsOnAbandonedBranch(ClusterState cluster) {
    return cluster.systemId().equals(Optional.of(system.id()))
        && cluster.history().stream()
            .anyMatch(later -> later.abandons(new Position(timeline, stopLsn)));
  }
}
