package dev.regent.node.addon.backup.catalog;

import dev.regent.node.addon.backup.catalog.SystemWal.Period;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Converts the time of a restore to a position. It fails instead of omitting a commit that may be
 * from before that time, which is possible if the primary's clock was wrong.
 *
 * @param now the time on this member's clock
 */
record TimeTarget(WalArchive archive, Instant time, Instant now) {

  /**
   * Plans the restore from a window that contains the time.
   *
   * @param later the windows that follow it in the catalog
   */
  RestorePlan plan(Window window, List<Window> later) throws IOException, InterruptedException {
    Crossing crossing = search(window.wal());
    Optional<Stamp> excluded = crossing.firstExcluded();
    Lsn before = excluded.map(Stamp::position).orElse(window.reach());
    Optional<String> doubt = crossing.doubt();
    if (doubt.isEmpty() && excluded.isEmpty() && isInFuture(window.until())) {
      doubt =
          Optional.of(
              "the archive ends with the time %s, which is in the future"
                  .formatted(Formats.time(window.until())));
    }
    if (doubt.isEmpty()) {
      doubt = doubtInLaterWal(window, later);
    }
    if (doubt.isPresent()) {
      throw new BackupException(
          ("%s cannot be restored, because a clock was wrong: %s. Restore to a position instead:"
                  + " --lsn %s stops where the WAL first passes the target time%s. regent backup find"
                  + " shows other positions, and --latest restores all commits")
              .formatted(Formats.time(time), doubt.get(), before, otherChoice(crossing, before)));
    }
    return window.plan(archive, before, Optional.of(time));
  }

  private static String otherChoice(Crossing crossing, Lsn first) {
    return crossing
        .lastUpToTarget()
        .map(Stamp::position)
        .filter(last -> last.isAfter(first))
        .map(last -> new Lsn(last.value() + 1))
        .map(", and --lsn %s includes the last commit with a time up to the target"::formatted)
        .orElse("");
  }

  /**
   * Searches the WAL after the next promotions and gaps, because the window may seem to contain the
   * time only through a clock that was ahead at its end.
   */
  private Optional<String> doubtInLaterWal(Window own, List<Window> later)
      throws IOException, InterruptedException {
    Window searched = own;
    long segments = 0;
    for (Window window : later) {
      Period period = window.period();
      Lsn from = period.equals(searched.period()) ? searched.reach() : period.firstPosition();
      WalRange range = window.wal().startingAt(from);
      if (!range.isEmpty() && segments < TargetSearch.FOLLOWING) {
        Optional<Stamp> earlier = search(range).lastUpToTarget();
        if (earlier.isPresent()) {
          return Optional.of(
              "later WAL on timeline %d has a commit with the time %s at %s"
                  .formatted(
                      period.timeline(),
                      Formats.time(earlier.get().time()),
                      earlier.get().position()));
        }
        searched = window;
        segments += range.segments();
      }
    }
    return Optional.empty();
  }

  Crossing search(WalRange range) throws IOException, InterruptedException {
    return new TargetSearch(archive, range, time, this::isInFuture).run();
  }

  /** If the target itself is in the future, this member's clock is behind and proves nothing. */
  private boolean isInFuture(Instant other) {
    return Backup.isInFuture(other, now) && !Backup.isInFuture(time, now);
  }
}
