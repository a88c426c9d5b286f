package dev.regent.node.addon.backup.catalog;

import dev.regent.node.addon.backup.catalog.SystemWal.Period;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Determines which times can be restored, and from which backup. For a given time, a restore uses
 * the timeline that was started by the last promotion before that time. A time counts as restorable
 * only if the archive provably contains every commit up to that time.
 */
public final class Catalog {
  private final Stanza stanza;
  private final WalArchive archive;

  /** One period for each timeline of each database system, in the order of the promotions. */
  private final List<Period> periods = new ArrayList<>();

  /** Ordered by period, and within a period by backup. */
  private final List<Window> windows;

  /** Computed once, because each status needs them on the event loop. */
  private final List<Range> ranges;

  /** A time range that can be restored, including both ends. */
  public record Range(Instant from, Instant until) {
    public boolean contains(Instant time) {
      return !time.isBefore(from) && !time.isAfter(until);
    }
  }

  public Catalog(Stanza stanza, Map<ArchivedSystem, WalFiles> files, WalArchive archive)
      throws IOException, InterruptedException {
    this.stanza = stanza;
    this.archive = archive;
    Map<ArchivedSystem, SystemWal> systems = new HashMap<>();
    for (Map.Entry<ArchivedSystem, WalFiles> each : files.entrySet()) {
      SystemWal wal = new SystemWal(each.getKey(), each.getValue(), archive, stanza.segmentSize());
      systems.put(each.getKey(), wal);
      periods.addAll(wal.periods(stanza.backups()));
    }
    periods.sort(Period.ORDER);
    windows = new Windows(archive, stanza.backups(), systems, periods).all();
    ranges = List.copyOf(ranges(windows.stream()));
  }

  public Stanza stanza() {
    return stanza;
  }

  /** Returns the backups, oldest first. */
  public List<Backup> backups() {
    return stanza.backups();
  }

  /** Returns the ranges that can be restored, oldest first. Between two ranges is a gap. */
  public List<Range> ranges() {
    return ranges;
  }

  private static List<Range> ranges(Stream<Window> windows) {
    List<Range> ranges = new ArrayList<>();
    List<Window> usable =
        windows
            .filter(window -> window.contains(window.from()))
            .sorted(Comparator.comparing(Window::from))
            .toList();
    for (Window window : usable) {
      if (ranges.isEmpty() || window.from().isAfter(ranges.getLast().until())) {
        ranges.add(new Range(window.from(), window.until()));
      } else if (window.until().isAfter(ranges.getLast().until())) {
        ranges.add(new Range(ranges.removeLast().from(), window.until()));
      }
    }
    return ranges;
  }

  public boolean canRestore(Instant time) {
    return windows.stream().anyMatch(window -> window.contains(time));
  }

  /** Whether the archive has the WAL that a backup needs to become consistent. */
  public boolean canRestore(Backup backup) {
    return windows.stream().anyMatch(window -> window.backup().equals(backup));
  }

  /**
   * Whether a time in the recovery window depends on a backup that pgBackRest would expire. It
   * keeps only the last full backup from before the window, even if that backup is on an abandoned
   * timeline, or belongs to a database that was discarded.
   */
  public boolean needsExpiringBackup(Instant windowStart) {
    Instant keptFrom =
        backups().stream()
            .filter(it -> it.isFull() && !it.stop().isAfter(windowStart))
            .map(Backup::stop)
            .reduce(Instant.MIN, (earlier, later) -> later);
    List<Range> kept =
        ranges(windows.stream().filter(it -> !it.backup().stop().isBefore(keptFrom)));
    for (Range range : ranges()) {
      Instant from = Collections.max(List.of(range.from(), windowStart));
      if (range.contains(from)
          && kept.stream().noneMatch(it -> it.contains(from) && it.contains(range.until()))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether the newest backup can be replayed to the present. That is impossible if a WAL segment
   * after the backup is missing, if the cluster has been upgraded or restored since the backup, or
   * if the backup ends on an abandoned branch.
   *
   * @param cluster supplies the latest promotions, which this catalog may not show for minutes
   * @param archivedUntil the position up to which PostgreSQL considered its WAL archived before the
   *     archive was listed. A later segment is not lost if it is missing, because parallel uploads
   *     finish in any order. If the position is unknown, every missing segment counts
   */
  public boolean newestBackupReachesPresent(
      Optional<ClusterState> cluster, Optional<Lsn> archivedUntil) {
    if (windows.isEmpty()) {
      return false;
    }
    Window last = windows.getLast();
    return last.backup().equals(backups().getLast())
        && last.period().equals(periods.getLast())
        && !archivedUntil.orElse(last.period().end()).isAfter(last.reach())
        && cluster.filter(last.backup()::endsOnAbandonedBranch).isEmpty();
  }

  /** Returns the position up to which {@link #planLatest} can replay WAL. */
  public Optional<Lsn> reach() {
    return windows.reversed().stream().findFirst().map(Window::reach);
  }

  /** Whether {@link #planLatest} replays the archive to its end. */
  public boolean reachesEnd() {
    return !windows.isEmpty()
        && windows.getLast().period().equals(periods.getLast())
        && windows.getLast().beforeNewTablespace().equals(Instant.MAX)
        && windows.getLast().reach().equals(periods.getLast().end());
  }

  /** Plans a restore to a time without reporting progress or warnings. */
  public RestorePlan plan(Instant time) throws IOException, InterruptedException {
    return plan(time, line -> {}, line -> {});
  }

  /**
   * Plans a restore from the newest backup that can reach the given time. Reads all later WAL.
   *
   * @throws BackupException if the time cannot be restored
   */
  public RestorePlan plan(Instant time, Consumer<String> progress, Consumer<String> warnings)
      throws IOException, InterruptedException {
    for (int i = windows.size() - 1; i >= 0; i--) {
      if (windows.get(i).contains(time)) {
        return new TimeTarget(archive, time, windows.get(i), windows.subList(i + 1, windows.size()))
            .plan(progress, warnings);
      }
    }
    throw new BackupException(
        "%s cannot be restored: %s".formatted(Formats.time(time), obstacle(time)) + clockNote());
  }

  /**
   * Plans a restore to the end of the WAL, whatever times its commits have.
   *
   * @throws BackupException if no backup can be restored
   */
  public RestorePlan planLatest() throws IOException, InterruptedException {
    requireRestorable(windows);
    Window last = windows.getLast();
    if (last.beforeNewTablespace().equals(Instant.MAX)) {
      // Within the last second of the backup, its rounded end is the time that can be restored.
      Instant stop = last.backup().stop();
      Instant end =
          SystemWal.lastTime(archive, last.wal(), any -> true)
              .filter(it -> it.isAfter(stop) || it.isBefore(last.backup().start()))
              .orElse(stop);
      return last.plan(archive, last.reach(), Optional.of(end));
    }
    Instant time = Collections.max(List.of(last.from(), last.until()));
    return new TimeTarget(archive, time, last, List.of()).plan(line -> {}, line -> {});
  }

  /**
   * Returns the history in which positions, transaction IDs and restore points are looked up.
   *
   * @throws BackupException if no backup belongs to that history
   */
  public CurrentHistory currentHistory() throws BackupException {
    List<Window> own =
        windows.stream().filter(it -> it.period().equals(periods.getLast())).toList();
    if (own.isEmpty() && !windows.isEmpty()) {
      throw new BackupException(
          "the database has no backup since its last upgrade, restore or forced promotion: use"
              + " regent restore --time for earlier data, and take a backup with regent backup");
    }
    requireRestorable(own);
    return new CurrentHistory(archive, Instant.now(), own);
  }

  /** Whether the WAL of an earlier database system also has this position. */
  public boolean hasInOtherSystem(Lsn position) {
    return windows.stream()
        .filter(it -> !it.period().system().equals(periods.getLast().system()))
        .anyMatch(it -> it.covers(position));
  }

  private void requireRestorable(List<Window> candidates) throws BackupException {
    if (candidates.isEmpty()) {
      throw new BackupException(
          backups().isEmpty()
              ? "the repository has no backup: take one with regent backup"
              : "no backup can be restored, because WAL is missing from the archive: take a new"
                  + " backup with regent backup");
    }
  }

  private String obstacle(Instant time) {
    Optional<Range> before =
        ranges.reversed().stream().filter(range -> range.until().isBefore(time)).findFirst();
    Optional<Range> after = ranges.stream().filter(range -> range.from().isAfter(time)).findFirst();
    if (ranges.isEmpty()) {
      return backups().isEmpty()
          ? "the repository has no backup"
          : "the archive has no WAL that follows a backup";
    } else if (before.isEmpty()) {
      return "the earliest time that can be restored is " + Formats.time(ranges.getFirst().from());
    } else if (after.isEmpty()) {
      return "the latest time that can be restored is " + Formats.time(before.get().until());
    }
    return "the repository has a gap there; the nearest times that can be restored are %s and %s"
        .formatted(Formats.time(before.get().until()), Formats.time(after.get().from()));
  }

  /** A backup's end is rounded up, so it can be slightly after the last timestamp in the WAL. */
  private String clockNote() {
    boolean wasSetBack =
        windows.stream()
            .anyMatch(
                it ->
                    it.period().equals(periods.getLast())
                        && it.beforeNewTablespace().equals(Instant.MAX)
                        && Backup.isInFuture(it.backup().start(), it.until()));
    return wasSetBack
        ? ". A clock was wrong, because a backup has a later time than the WAL that follows it: use"
            + " --latest, or --lsn with a position from regent backup find"
        : "";
  }
}
