package dev.regent.node.addon.backup.catalog;

import dev.regent.protocol.values.Lsn;
import java.time.Instant;
import java.util.Optional;

/**
 * How to restore the database as of a given time.
 *
 * @param timeline the timeline that was current at that time
 * @param history the timelines that recovery follows. The history may end with a timeline later
 *     than {@code timeline}, because the last records of {@code timeline} may be archived only in
 *     the first segment of that later timeline
 * @param lastRecord the record after which recovery stops; empty if no transaction ended between
 *     the backup and that time, so that recovery stops as soon as the copy is consistent
 * @param lastCommit the time of the last commit that is replayed; empty if none follows the backup
 */
public record RestorePlan(
    Backup backup,
    Instant time,
    int timeline,
    TimelineHistory history,
    Optional<Lsn> lastRecord,
    Optional<Instant> lastCommit,
    int segmentSize) {

  /** Returns how many WAL segments the recovery replays. */
  public long segments() {
    return segmentsUpTo(lastRecord.map(Lsn::value).orElse(backup.stopLsn().value() - 1));
  }

  /** Returns how many WAL segments lie between the backup's start and a position, inclusively. */
  public long segmentsUpTo(long position) {
    return position / segmentSize - backup.startLsn().value() / segmentSize + 1;
  }
}
