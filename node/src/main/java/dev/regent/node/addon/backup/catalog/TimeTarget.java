package dev.regent.node.addon.backup.catalog;

import dev.regent.node.addon.backup.catalog.SystemWal.Period;
import dev.regent.node.disk.Bytes;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Converts the time of one restore to a position. It reads all later WAL, and fails instead of
 * omitting a commit that may be from before that time, which is possible if a clock was wrong.
 */
final class TimeTarget {
  private final TargetSearch search;
  private final Crossing crossing;
  private final Window window;
  private final List<Window> later;
  private long readBytes;

  /**
   * Prepares a restore from a window that contains the time.
   *
   * @param later the windows that follow it in the catalog
   */
  TimeTarget(WalArchive archive, Instant time, Window window, List<Window> later) {
    this.search = new TargetSearch(archive, time, Instant.now());
    this.crossing = search.newCrossing();
    this.window = window;
    this.later = later;
  }

  /** Plans the restore. {@code progress} receives a sentence after each segment. */
  RestorePlan plan(Consumer<String> progress, Consumer<String> warnings)
      throws IOException, InterruptedException {
    WalRange own = window.wal().startingAt(search.bisect(window.wal()).from());
    List<WalRange> others = laterRanges();
    long segments = own.segments() + others.stream().mapToLong(WalRange::segments).sum();
    Runnable report = () -> progress.accept(nextReport(segments));
    Crossing elsewhere = search.newCrossing();
    boolean hasReadOwn = false;
    try {
      search.read(own, crossing, report);
      hasReadOwn = true;
      for (WalRange range : others) {
        search.read(range, elsewhere, report);
      }
    } catch (BackupException e) {
      // Damage after the target must not prevent the restore, as a gap does not either.
      if (!hasReadOwn && crossing.firstExcluded().isEmpty()) {
        throw e;
      }
      warnings.accept(
          "Warning: the later WAL was not fully checked for a wrong clock, because %s."
              .formatted(e.getMessage()));
    }
    Optional<String> doubt = doubt(elsewhere);
    if (doubt.isPresent()) {
      throw new BackupException(
          "%s cannot be restored, because a clock was wrong: %s. %s"
              .formatted(Formats.time(search.target()), doubt.get(), choices()));
    }
    return window.plan(search.archive(), position(), Optional.of(search.target()));
  }

  private Lsn position() {
    return crossing.firstExcluded().map(Stamp::position).orElse(window.reach());
  }

  /**
   * Returns the WAL after the next promotions and gaps, because the window may seem to contain the
   * time only through a clock that was ahead at its end.
   */
  private List<WalRange> laterRanges() {
    List<WalRange> ranges = new ArrayList<>();
    Window previous = window;
    for (Window next : later) {
      Period period = next.period();
      Lsn from = period.equals(previous.period()) ? previous.reach() : period.firstPosition();
      WalRange range = next.wal().startingAt(from);
      if (!range.isEmpty()) {
        ranges.add(range);
        previous = next;
      }
    }
    return ranges;
  }

  private String nextReport(long segments) {
    int size = window.wal().segmentSize();
    readBytes += size;
    boolean canSkip = crossing.doubt().isEmpty() && crossing.firstExcluded().isPresent();
    return "Checked %s of %s of WAL for commits up to the target time.%s"
        .formatted(
            Bytes.format(readBytes),
            Bytes.format(segments * size),
            canSkip && isOnCurrentHistory(position())
                ? " If the clock was never wrong, --lsn %s skips this check.".formatted(position())
                : "");
  }

  private Optional<String> doubt(Crossing elsewhere) {
    if (crossing.firstExcluded().isEmpty() && search.isInFuture(window.until())) {
      return Optional.of(
          "the archive ends with the time %s, which is in the future"
              .formatted(Formats.time(window.until())));
    }
    return crossing
        .doubt()
        .or(
            () ->
                elsewhere
                    .lastUpToTarget()
                    .map(
                        it ->
                            "the WAL after a promotion or a gap has a commit with the time %s at %s"
                                .formatted(Formats.time(it.time()), it.position())));
  }

  private String choices() {
    String first =
        !isOnCurrentHistory(position())
            ? "Choose another time"
            : "Restore to a position instead: --lsn %s stops where the WAL first passes the target time"
                .formatted(position());
    String second =
        crossing
            .lastUpToTarget()
            .map(last -> new Lsn(last.position().value() + 1))
            .filter(end -> end.isAfter(position()) && isOnCurrentHistory(end))
            .map(", and --lsn %s includes the last commit with a time up to the target"::formatted)
            .orElse("");
    return first
        + second
        + ". regent backup find shows other positions, and --latest restores all commits";
  }

  /** Whether {@code --lsn} would restore the window's data. Other histories repeat positions. */
  private boolean isOnCurrentHistory(Lsn position) {
    Period own = window.period();
    Period newest = later.isEmpty() ? own : later.getLast().period();
    return newest.equals(own)
        || (newest.system().equals(own.system())
            && newest.path().end(own.timeline()).filter(it -> !position.isAfter(it)).isPresent());
  }
}
