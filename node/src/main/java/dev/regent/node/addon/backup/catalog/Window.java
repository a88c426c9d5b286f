package dev.regent.node.addon.backup.catalog;

import dev.regent.node.addon.backup.catalog.SystemWal.Period;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/**
 * What can be restored from one backup within one period.
 *
 * @param wal the WAL from the end of the backup to the position up to which it can be replayed
 * @param from the earliest time that can be restored
 * @param until the latest time that can be restored. If it is before {@code from}, only positions
 *     can be restored
 * @param beforeNewTablespace the last time before a {@code CREATE TABLESPACE}, which cannot be
 *     replayed; {@link Instant#MAX} if there is none
 */
record Window(
    Period period,
    Backup backup,
    WalRange wal,
    Instant from,
    Instant until,
    Instant beforeNewTablespace) {

  boolean contains(Instant time) {
    return !time.isBefore(from) && !time.isAfter(until);
  }

  boolean covers(Lsn position) {
    return !wal.from().isAfter(position) && !position.isAfter(reach());
  }

  Lsn reach() {
    return wal.until();
  }

  /**
   * Plans a restore of exactly the transaction ends whose records start before a position. Recovery
   * stops after the last of them, because some commands, such as {@code DROP DATABASE}, take effect
   * before their commit record.
   *
   * @param time identifies the restore; empty for the time of that last transaction end
   */
  RestorePlan plan(WalArchive archive, Lsn before, Optional<Instant> time)
      throws IOException, InterruptedException {
    Optional<Stamp> lastEnd = Optional.empty();
    Optional<Instant> lastCommit = Optional.empty();
    long last = wal.endingAt(before).last();
    long first = wal.endingAt(wal.from()).last();
    SegmentSummary later = null;
    for (long number = last; number >= first && lastCommit.isEmpty(); number--) {
      SegmentSummary own = archive.summary(wal.system(), wal.segment(number), before);
      if (number == last && number < wal.last() && own.tail().isPresent()) {
        later = archive.summary(wal.system(), wal.segment(number + 1), reach());
      }
      Optional<Stamp> spanning =
          Optional.ofNullable(later).flatMap(next -> SegmentReader.endBetween(own, next));
      lastEnd = lastEnd.or(() -> spanning).or(own::lastEnd);
      lastCommit =
          spanning
              .filter(it -> it.kind() == Stamp.Kind.COMMIT)
              .map(Stamp::time)
              .or(own::lastCommit);
      later = own;
    }
    return new RestorePlan(
        backup,
        // The backup's rounded end could also identify a restore that has later commits.
        time.orElse(lastEnd.map(Stamp::time).orElse(backup.stop().minusSeconds(1))),
        period.timeline(),
        period.path(),
        lastEnd.map(Stamp::position).filter(end -> !backup.stopLsn().isAfter(end)),
        lastCommit,
        wal.segmentSize());
  }
}
