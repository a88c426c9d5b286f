package dev.regent.node.addon.backup.catalog;

import dev.regent.node.addon.backup.catalog.SystemWal.Period;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Computes which times each backup can be restored to. A time that is ahead of both this member's
 * clock and the end of the archive is from a clock that has been corrected, and is not offered.
 */
final class Windows {
  private final WalArchive archive;
  private final List<Backup> backups;
  private final Map<ArchivedSystem, SystemWal> systems;
  private final List<Period> periods;

  /** When the first tablespace was created that a backup lacks, if there is one. */
  private final Map<Backup, Instant> newTablespaces = new HashMap<>();

  private final Instant present;

  Windows(
      WalArchive archive,
      List<Backup> backups,
      Map<ArchivedSystem, SystemWal> systems,
      List<Period> periods)
      throws IOException, InterruptedException {
    this.archive = archive;
    this.backups = backups;
    this.systems = systems;
    this.periods = periods;
    Map<ArchivedSystem, Instant> earliest = new HashMap<>();
    for (Backup backup : backups.reversed()) {
      backup
          .tablespaceCreated()
          .ifPresent(
              time -> earliest.merge(backup.system(), time, (a, b) -> a.isBefore(b) ? a : b));
      newTablespaces.compute(backup, (key, none) -> earliest.get(backup.system()));
    }
    present = Collections.max(List.of(Instant.now(), endOfArchive().orElse(Instant.MIN)));
  }

  private Optional<Instant> endOfArchive() throws IOException, InterruptedException {
    for (Period period : periods.reversed()) {
      for (Backup backup : backups.reversed()) {
        Optional<WalRange> wal = reach(period, backup);
        if (wal.isPresent()) {
          return SystemWal.lastTime(archive, wal.get(), any -> true)
              .or(() -> Optional.of(backup.start()));
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the windows ordered by period, and within a period by backup. */
  List<Window> all() throws IOException, InterruptedException {
    List<Window> windows = new ArrayList<>();
    Instant start = Instant.MIN;
    for (int i = 0; i < periods.size(); i++) {
      Period period = periods.get(i);
      // After an election, the period's history has all commits of its predecessor, so it can also
      // serve that one's times.
      boolean isElected =
          i > 0 && periods.get(i - 1).completeUntil().equals(Optional.of(period.start()));
      start = isCredible(period.start()) || !isElected ? period.start() : start;
      Instant next = i + 1 < periods.size() ? periods.get(i + 1).start() : Instant.MAX;
      for (Backup backup : backups) {
        Optional<WalRange> wal = reach(period, backup);
        if (wal.isPresent()) {
          windows.add(window(period, backup, wal.get(), start, next));
        }
      }
    }
    return windows;
  }

  private Window window(Period period, Backup backup, WalRange wal, Instant start, Instant next)
      throws IOException, InterruptedException {
    Optional<Instant> complete =
        period.completeUntil().filter(it -> wal.until().equals(period.end()) && isCredible(it));
    Instant until =
        complete.isPresent()
            ? complete.get()
            : SystemWal.lastTime(archive, wal, this::isCredible).orElse(backup.start());
    // A commit gets its timestamp shortly before its place in the WAL, so a second is subtracted.
    Instant created = newTablespaces.get(backup);
    Instant beforeNewTablespace = created == null ? Instant.MAX : created.minusSeconds(1);
    return new Window(
        period,
        backup,
        wal,
        backup.timeline() == period.timeline()
            ? backup.stop()
            : Collections.max(List.of(start, backup.stop())),
        Collections.min(List.of(until, next, beforeNewTablespace)),
        beforeNewTablespace);
  }

  private Optional<WalRange> reach(Period period, Backup backup) {
    return Objects.requireNonNull(systems.get(period.system())).reach(backup, period);
  }

  private boolean isCredible(Instant time) {
    return !Backup.isInFuture(time, present);
  }
}
