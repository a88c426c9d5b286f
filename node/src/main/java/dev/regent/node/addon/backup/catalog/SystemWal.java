package dev.regent.node.addon.backup.catalog;

import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The timelines in one database system's archive: when each began, and how far its WAL reaches. */
final class SystemWal {
  /**
   * The smallest jump in timeline numbers that counts as a forced promotion. A forced promotion
   * skips at least this many numbers, whereas an election skips only a few.
   */
  private static final int FORCED_GAP = 50;

  private final ArchivedSystem system;
  private final WalFiles files;
  private final int segmentSize;

  /** The history of each timeline that has segments. */
  private final NavigableMap<Integer, TimelineHistory> histories = new TreeMap<>();

  private final Map<Integer, Instant> promotions = new HashMap<>();

  /**
   * A timeline on which the cluster served clients.
   *
   * @param path the timeline history to follow in order to read as much of this timeline's WAL as
   *     possible
   * @param end the position at which the readable WAL of this timeline ends
   * @param completeUntil the time at which an elected primary took over from this timeline. The
   *     archive has all of the timeline's commits up to that time. Empty after a forced promotion
   *     or a restore, because the archive may then lack the timeline's last commits. Also empty
   *     after the rollback of an upgrade or a restore, because another system served clients in
   *     between
   * @param archiveId increases whenever another database system takes over the stanza
   */
  record Period(
      ArchivedSystem system,
      int timeline,
      Instant start,
      TimelineHistory path,
      Lsn end,
      Optional<Instant> completeUntil,
      int archiveId) {

    /**
     * The order in which periods began. It does not use their times, because a clock can be wrong.
     */
    static final Comparator<Period> ORDER =
        Comparator.comparing(Period::archiveId)
            .thenComparing(it -> it.system().id())
            .thenComparing(Period::timeline);

    Lsn firstPosition() {
      return path.starts().getOrDefault(timeline, Lsn.ZERO);
    }
  }

  SystemWal(ArchivedSystem system, WalFiles files, WalArchive archive, int segmentSize)
      throws IOException, InterruptedException {
    this.system = system;
    this.files = files;
    this.segmentSize = segmentSize;
    for (int timeline : files.timelines()) {
      String text = files.hasHistory(timeline) ? archive.history(system, timeline) : "";
      TimelineHistory history = TimelineHistory.parse(timeline, text);
      histories.put(timeline, history);
      long first = history.start().value() / segmentSize;
      if (files.has(timeline, first)) {
        // A timeline's first segment also contains the promotion records of earlier timelines that
        // started and ended within that segment.
        archive
            .summary(system, new WalSegment(timeline, first, segmentSize), new Lsn(Long.MAX_VALUE))
            .promotions()
            .forEach(promotions::putIfAbsent);
      }
    }
  }

  /**
   * Returns one period for each timeline. A period starts at the time of its promotion. If the WAL
   * with the promotion record has expired, the period starts with the oldest backup on that
   * timeline.
   */
  List<Period> periods(List<Backup> backups) {
    Map<Integer, Instant> starts = new TreeMap<>(promotions);
    backups.stream()
        .filter(backup -> backup.system().equals(system))
        .forEach(backup -> starts.putIfAbsent(backup.timeline(), backup.start()));
    List<Period> periods = new ArrayList<>();
    starts.forEach((timeline, start) -> period(timeline, start).ifPresent(periods::add));
    return periods;
  }

  private Optional<Period> period(int timeline, Instant start) {
    TimelineHistory path = histories.get(timeline);
    Lsn end = new Lsn(files.end(timeline) * segmentSize);
    Optional<Instant> completeUntil = Optional.empty();
    Lsn electionPoint = Lsn.ZERO;
    for (TimelineHistory later : histories.tailMap(timeline, false).values()) {
      Lsn fork = later.end(timeline).orElse(Lsn.ZERO);
      if (fork.equals(Lsn.ZERO)) {
        continue;
      }
      long segment = fork.value() / segmentSize;
      if (fork.isAfter(end) && files.has(later.timelineOfSegment(segment, segmentSize), segment)) {
        path = later;
        end = fork;
      }
      int successor = later.starts().higherKey(timeline);
      if (successor - timeline < FORCED_GAP
          && promotions.containsKey(successor)
          && !files.isInterrupted(timeline, successor)) {
        completeUntil = Optional.of(promotions.get(successor));
        electionPoint = fork;
      }
    }
    return path == null
        ? Optional.empty()
        : Optional.of(
            new Period(
                system,
                timeline,
                start,
                path,
                end,
                electionPoint.isAfter(end) ? Optional.empty() : completeUntil,
                files.archiveOf(timeline)));
  }

  /**
   * Returns the WAL that can be replayed after a backup along the period's timeline history. Its
   * end is the end of the period, or the start of the first missing segment. Returns empty if the
   * backup is not part of that history, or if WAL is missing that the backup needs to become
   * consistent.
   */
  Optional<WalRange> reach(Backup backup, Period period) {
    TimelineHistory path = period.path();
    if (!backup.system().equals(system)
        || backup.timeline() > period.timeline()
        || !path.starts().containsKey(backup.timeline())
        || backup.stopLsn().isAfter(path.end(backup.timeline()).orElse(period.end()))) {
      return Optional.empty();
    }
    long segment = backup.startLsn().value() / segmentSize;
    while (segment * segmentSize < period.end().value()) {
      int timeline = path.timelineOfSegment(segment, segmentSize);
      long next =
          Math.min(
              files.firstMissing(timeline, segment),
              path.end(timeline).map(end -> end.value() / segmentSize).orElse(Long.MAX_VALUE));
      if (next == segment) {
        break;
      }
      segment = next;
    }
    Lsn reach = new Lsn(Math.min(segment * segmentSize, period.end().value()));
    return backup.stopLsn().isAfter(reach)
        ? Optional.empty()
        : Optional.of(new WalRange(system, path, backup.stopLsn(), reach, segmentSize));
  }

  /** Returns the last credible timestamp that ends a segment of the range. */
  static Optional<Instant> lastTime(
      WalArchive archive, WalRange range, Predicate<Instant> isCredible)
      throws IOException, InterruptedException {
    SegmentSummary later = null;
    for (long number = range.last(); number >= range.endingAt(range.from()).last(); number--) {
      SegmentSummary summary =
          archive.summary(range.system(), range.segment(number), range.until());
      Optional<Instant> time =
          Optional.ofNullable(later)
              .flatMap(next -> SegmentReader.endBetween(summary, next))
              .map(Stamp::time)
              .or(summary::lastTime)
              .filter(isCredible);
      if (time.isPresent()) {
        return time;
      }
      later = summary;
    }
    return Optional.empty();
  }
}
