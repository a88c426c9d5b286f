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
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Determines which times can be restored, and from which backup. For a given time, a restore uses
 * the timeline that was started by the last promotion before that time. A time counts as restorable
 * only if the archive provably contains every commit up to that time.
 */
public final class Catalog {
  private final Stanza stanza;
  private final Map<ArchivedSystem, SystemWal> systems = new HashMap<>();

  /** One period for each timeline of each database system, sorted by the time of the promotion. */
  private final List<Period> periods = new ArrayList<>();

  /** Ordered by period, and within a period by backup. */
  private final List<Window> windows = new ArrayList<>();

  /** When the first tablespace was created that a backup lacks, if there is one. */
  private final Map<Backup, Instant> newTablespaces = new HashMap<>();

  /** Computed once, because each status needs them on the event loop. */
  private final List<Range> ranges;

  /** A time range that can be restored, including both ends. */
  public record Range(Instant from, Instant until) {
    public boolean contains(Instant time) {
      return !time.isBefore(from) && !time.isAfter(until);
    }
  }

  /**
   * The range of times within one period that can be restored from one backup. The range is empty
   * if {@code until} is before {@code from}.
   *
   * @param reach the position up to which the backup can be replayed
   */
  private record Window(Period period, Backup backup, Lsn reach, Instant from, Instant until) {
    boolean contains(Instant time) {
      return new Range(from, until).contains(time);
    }
  }

  public Catalog(Stanza stanza, Map<ArchivedSystem, WalFiles> files, WalArchive archive)
      throws IOException, InterruptedException {
    this.stanza = stanza;
    Map<ArchivedSystem, Instant> earliest = new HashMap<>();
    for (Backup backup : stanza.backups().reversed()) {
      backup
          .tablespaceCreated()
          .ifPresent(
              time -> earliest.merge(backup.system(), time, (a, b) -> a.isBefore(b) ? a : b));
      newTablespaces.compute(backup, (key, none) -> earliest.get(backup.system()));
    }
    for (Map.Entry<ArchivedSystem, WalFiles> each : files.entrySet()) {
      SystemWal wal = new SystemWal(each.getKey(), each.getValue(), archive, stanza.segmentSize());
      systems.put(each.getKey(), wal);
      periods.addAll(wal.periods(stanza.backups()));
    }
    periods.sort(Comparator.comparing(Period::start));
    for (int i = 0; i < periods.size(); i++) {
      Instant next = i + 1 < periods.size() ? periods.get(i + 1).start() : Instant.MAX;
      for (Backup backup : stanza.backups()) {
        addWindow(periods.get(i), backup, next);
      }
    }
    ranges = List.copyOf(ranges(windows.stream()));
  }

  private void addWindow(Period period, Backup backup, Instant nextPeriod)
      throws IOException, InterruptedException {
    SystemWal wal = wal(period);
    Optional<Lsn> reach = wal.reach(backup, period);
    if (reach.isEmpty()) {
      return;
    }
    Instant until =
        reach.get().equals(period.end()) && period.completeUntil().isPresent()
            ? period.completeUntil().get()
            : wal.lastTime(period.path(), backup, reach.get()).orElse(backup.start());
    windows.add(
        new Window(
            period,
            backup,
            reach.get(),
            Collections.max(List.of(period.start(), backup.stop())),
            Collections.min(List.of(until, nextPeriod, beforeNewTablespace(backup)))));
  }

  /**
   * Returns the last time to which a backup can be replayed without a {@code CREATE TABLESPACE}. A
   * commit gets its timestamp shortly before its place in the WAL, so a second is subtracted.
   */
  private Instant beforeNewTablespace(Backup backup) {
    Instant created = newTablespaces.get(backup);
    return created == null ? Instant.MAX : created.minusSeconds(1);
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
        && beforeNewTablespace(windows.getLast().backup()).equals(Instant.MAX)
        && windows.getLast().reach().equals(periods.getLast().end());
  }

  /**
   * Plans a restore from the newest backup that can reach the given time.
   *
   * @throws BackupException if the time cannot be restored
   */
  public RestorePlan plan(Instant time) throws IOException, InterruptedException {
    for (Window window : windows.reversed()) {
      if (window.contains(time)) {
        return plan(window, time);
      }
    }
    throw new BackupException(
        "%s cannot be restored: %s".formatted(Formats.time(time), obstacle(time)));
  }

  /**
   * Plans a restore to the latest possible time.
   *
   * @throws BackupException if no backup can be restored
   */
  public RestorePlan planLatest() throws IOException, InterruptedException {
    if (windows.isEmpty()) {
      throw new BackupException(
          backups().isEmpty()
              ? "the repository has no backup: take one with regent backup"
              : "no backup can be restored, because WAL is missing from the archive: take a new"
                  + " backup with regent backup");
    }
    Window last = windows.getLast();
    return plan(last, Collections.max(List.of(last.from(), last.until())));
  }

  private RestorePlan plan(Window window, Instant time) throws IOException, InterruptedException {
    Period period = window.period();
    Backup backup = window.backup();
    TargetSearch search = wal(period).search(period.path(), backup, window.reach(), time);
    return new RestorePlan(
        backup,
        time,
        period.timeline(),
        period.path(),
        search.lastEnd().filter(end -> !backup.stopLsn().isAfter(end)),
        search.lastCommit(),
        stanza.segmentSize());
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

  private SystemWal wal(Period period) {
    return Objects.requireNonNull(systems.get(period.system()));
  }
}
