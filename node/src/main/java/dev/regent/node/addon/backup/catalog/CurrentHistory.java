package dev.regent.node.addon.backup.catalog;

import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The WAL that led to the newest timeline in the archive. Positions and transaction IDs are unique
 * only within it, because they repeat on abandoned timelines and in other database systems.
 */
public final class CurrentHistory {
  /** How many segments {@link #withMargins} adds before a range. */
  private static final int LEAD_SEGMENTS = 4;

  private final WalArchive archive;
  private final Instant now;

  /** The windows of the last period, oldest backup first. */
  private final List<Window> windows;

  private final List<WalRange> ranges = new ArrayList<>();

  CurrentHistory(WalArchive archive, Instant now, List<Window> windows) {
    this.archive = archive;
    this.now = now;
    this.windows = windows;
    for (WalRange next :
        windows.stream().map(Window::wal).sorted(Comparator.comparing(WalRange::from)).toList()) {
      if (ranges.isEmpty() || next.from().isAfter(ranges.getLast().until())) {
        ranges.add(next);
      }
    }
  }

  /** Returns the WAL to which a backup can be replayed, oldest first. It has at least one range. */
  public List<WalRange> ranges() {
    return List.copyOf(ranges);
  }

  /** Returns when the oldest backup ended. */
  public Instant start() {
    return windows.getFirst().backup().stop();
  }

  /** Returns the last timestamp in the WAL. */
  public Optional<Instant> end() throws IOException, InterruptedException {
    return SystemWal.lastTime(archive, ranges.getLast(), any -> true);
  }

  /** Whether no gap separates the last range from the end of the archive. */
  public boolean reachesEnd() {
    return ranges.getLast().until().equals(windows.getLast().period().end());
  }

  /** Returns the parts of the ranges that have the commits between two times, oldest first. */
  public List<WalRange> between(Instant from, Optional<Instant> until)
      throws IOException, InterruptedException {
    // A search from before the oldest backup must read everything, whatever the clock did.
    Lsn start = from.isBefore(start()) ? Lsn.ZERO : startOf(from);
    Lsn end = until.isPresent() ? endOf(until.get()) : ranges.getLast().until();
    return ranges.stream()
        .map(it -> it.startingAt(start).endingAt(end))
        .filter(it -> !it.isEmpty())
        .toList();
  }

  /**
   * Extends a part of a range by some archived WAL before it, in which its transactions may have
   * begun, and by the segment in which its last record may end.
   */
  public WalRange withMargins(WalRange part) {
    Window oldest =
        windows.stream()
            .filter(it -> !part.until().isAfter(it.reach()))
            .min(Comparator.comparing(it -> it.backup().startLsn()))
            .orElseThrow();
    Lsn lead = part.segment(Math.max(0, part.first() - LEAD_SEGMENTS)).start();
    return new WalRange(
            part.system(),
            part.path(),
            Lsn.max(lead, oldest.backup().startLsn()),
            oldest.reach(),
            part.segmentSize())
        .endingAt(part.segment(part.last() + 1).end());
  }

  /** Returns the position after the last transaction end that precedes a time. */
  private Lsn startOf(Instant time) throws IOException, InterruptedException {
    for (WalRange range : ranges) {
      Crossing crossing = new TargetSearch(archive, time, now).nearby(range);
      if (crossing.firstExcluded().isPresent() || range.equals(ranges.getLast())) {
        return crossing.lastIncluded().map(CurrentHistory::after).orElse(range.from());
      }
    }
    throw new IllegalStateException("a history has at least one range");
  }

  /** Returns a position that follows every transaction end with a time up to the given one. */
  private Lsn endOf(Instant time) throws IOException, InterruptedException {
    for (WalRange range : ranges.reversed()) {
      Crossing crossing = new TargetSearch(archive, time, now).nearby(range);
      if (crossing.lastUpToTarget().isPresent() || range.equals(ranges.getFirst())) {
        return Lsn.max(
            crossing.firstExcluded().map(Stamp::position).orElse(range.until()),
            crossing.lastUpToTarget().map(CurrentHistory::after).orElse(Lsn.ZERO));
      }
    }
    throw new IllegalStateException("a history has at least one range");
  }

  private static Lsn after(Stamp stamp) {
    return new Lsn(stamp.position().value() + 1);
  }

  /**
   * Plans a restore of exactly the commits whose records start before a position.
   *
   * @throws BackupException if no backup can be replayed to the position
   */
  public RestorePlan plan(Lsn position) throws IOException, InterruptedException {
    for (Window window : windows.reversed()) {
      if (window.covers(position)) {
        RestorePlan plan = window.plan(archive, position, Optional.empty());
        // The limit has a margin of a second, within which the recovery itself finds out.
        if (plan.lastRecord().isPresent()
            && plan.time().minusSeconds(2).isAfter(window.beforeNewTablespace())) {
          throw new BackupException(
              ("%s cannot be restored, because a tablespace was created between backup %s and that"
                      + " position: choose a position before its creation or after the next backup")
                  .formatted(position, window.backup().label()));
        }
        return plan;
      }
    }
    throw new BackupException(
        ("%s cannot be restored: the backups and the WAL of the current timeline history cover %s."
                + " For data from before an upgrade, a restore of the whole cluster or a forced"
                + " promotion, use --time")
            .formatted(
                position,
                ranges.stream()
                    .map(it -> it.from() + " to " + it.until())
                    .collect(Collectors.joining(", and "))));
  }
}
