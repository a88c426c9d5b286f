package dev.regent.node.addon.backup.repository;

import dev.regent.node.addon.backup.repository.SystemWal.Period;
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

/**
 * Determines which times can be restored, and from which backup. For a given time, a restore uses
 * the timeline that was started by the last promotion before that time. A time counts as restorable
 * only if the archive provably contains every commit up to that time.
 */
public final class Catalog {
  private final Stanza stanza;
  private final Map<DatabaseSystem, SystemWal> systems = new HashMap<>();

  /** One period for each timeline of each database system, sorted by the time of the promotion. */
  private final List<Period> periods = new ArrayList<>();

  /** Ordered by period, and within a period by backup. */
  private final List<Window> windows = new ArrayList<>();

  /** A time range that can be restored, including both ends. */
  public record Range(Instant from, Instant until) {}

  /**
   * The range of times within one period that can be restored from one backup. The range is empty
   * if {@code until} is before {@code from}.
   *
   * @param reach the position up to which the backup can be replayed
   */
  private record Window(Period period, Backup backup, Lsn reach, Instant from, Instant until) {
    boolean contains(Instant time) {
      return !time.isBefore(from) && !time.isAfter(until);
    }
  }

  Catalog(Stanza stanza, Map<DatabaseSystem, WalFiles> files, WalArchive archive)
      throws IOException, InterruptedException {
    this.stanza = stanza;
    for (Map.Entry<DatabaseSystem, WalFiles> each : files.entrySet()) {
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
            : wal.last(SegmentSummary::lastTime, period.path(), backup, reach.get())
                .orElse(backup.stop());
    windows.add(
        new Window(
            period,
            backup,
            reach.get(),
            Collections.max(List.of(period.start(), backup.restorableFrom())),
            Collections.min(List.of(until, nextPeriod))));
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
    List<Range> ranges = new ArrayList<>();
    List<Window> usable =
        windows.stream()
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

  /** Returns the highest timeline number in the archive of a system; 0 if it has no files. */
  public int highestTimeline(String systemId) {
    return systems.entrySet().stream()
        .filter(each -> each.getKey().id().equals(systemId))
        .mapToInt(each -> each.getValue().highestTimeline())
        .max()
        .orElse(0);
  }

  /**
   * Whether the newest backup can be replayed to the present. That is impossible if a WAL segment
   * after the backup is missing, if the cluster has been upgraded or restored since the backup, or
   * if the backup ends on an abandoned branch.
   *
   * @param cluster supplies the latest promotions, which this catalog may not show for minutes
   */
  public boolean newestBackupReachesPresent(Optional<ClusterState> cluster) {
    return !windows.isEmpty()
        && windows.getLast().backup().equals(backups().getLast())
        && reachesEnd(windows.getLast())
        && cluster.filter(backups().getLast()::endsOnAbandonedBranch).isEmpty();
  }

  private boolean reachesEnd(Window window) {
    return window.period().equals(periods.getLast())
        && window.reach().equals(window.period().end());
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
   * Plans a restore to the end of the archive.
   *
   * @throws BackupException if no backup can be replayed that far
   */
  public RestorePlan planLatest() throws IOException, InterruptedException {
    for (Window window : windows.reversed()) {
      if (reachesEnd(window)) {
        return plan(window, window.until());
      }
    }
    throw new BackupException(
        backups().isEmpty()
            ? "the repository has no backup: take one with regent backup"
            : "no backup can be replayed to the end of the WAL archive, because WAL is missing or"
                + " PostgreSQL was upgraded: see regent backup list for the times that can be"
                + " restored, and take a new backup with regent backup");
  }

  private RestorePlan plan(Window window, Instant time) throws IOException, InterruptedException {
    Period period = window.period();
    Backup backup = window.backup();
    Optional<Instant> lastCommit = wal(period).lastCommit(period.path(), backup, window.reach());
    boolean replaysAll = lastCommit.filter(time::isBefore).isEmpty();
    Optional<Lsn> lastRecord =
        replaysAll
            ? wal(period).last(SegmentSummary::lastRecord, period.path(), backup, window.reach())
            : Optional.empty();
    int size = stanza.segmentSize();
    return new RestorePlan(
        backup,
        time,
        period.timeline(),
        period.path(),
        lastRecord,
        replaysAll ? lastCommit : Optional.empty(),
        (window.reach().value() - 1) / size - backup.startLsn().value() / size + 1,
        size);
  }

  private String obstacle(Instant time) {
    List<Range> ranges = ranges();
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
