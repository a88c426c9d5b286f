package dev.regent.node.addon.backup.catalog;

import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;

/**
 * Archived WAL without a gap, along one timeline history.
 *
 * @param from the first position
 * @param until the position after the last one
 */
public record WalRange(
    ArchivedSystem system, TimelineHistory path, Lsn from, Lsn until, int segmentSize) {

  /** Returns the number of the first segment. */
  public long first() {
    return from.value() / segmentSize;
  }

  /** Returns the number of the last segment, which is less than the first if there is none. */
  public long last() {
    return (until.value() - 1) / segmentSize;
  }

  public long segments() {
    return last() - first() + 1;
  }

  /** Returns the file that recovery reads for this segment number. */
  public WalSegment segment(long number) {
    return new WalSegment(path.timelineOfSegment(number, segmentSize), number, segmentSize);
  }

  /** Returns the part of this range that is at or after the position. */
  public WalRange startingAt(Lsn position) {
    return new WalRange(system, path, Lsn.max(from, position), until, segmentSize);
  }

  /** Returns the part of this range that is before the position. */
  public WalRange endingAt(Lsn position) {
    return new WalRange(
        system, path, from, until.isAfter(position) ? position : until, segmentSize);
  }

  public boolean contains(Lsn position) {
    return !from.isAfter(position) && until.isAfter(position);
  }

  public boolean isEmpty() {
    return !until.isAfter(from);
  }
}
