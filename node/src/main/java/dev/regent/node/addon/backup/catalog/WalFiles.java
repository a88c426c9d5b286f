package dev.regent.node.addon.backup.catalog;

import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;

/**
 * The names of one database system's archived files. Consecutive segments are stored as ranges,
 * because an archive may have millions.
 */
public final class WalFiles {
  /**
   * The ranges of each timeline. A range maps its first segment number to its last segment number
   * plus one.
   */
  private final NavigableMap<Integer, NavigableMap<Long, Long>> ranges = new TreeMap<>();

  private final Set<Integer> histories = new HashSet<>();

  /** The ID of the first archive that has a file of each timeline. */
  private final NavigableMap<Integer, Integer> archives = new TreeMap<>();

  /**
   * Notes that an archive has a file of this timeline. pgBackRest starts an archive with a higher
   * ID at each {@code stanza-upgrade}, also when the stanza returns to an earlier system.
   */
  public void addArchive(int timeline, int archiveId) {
    archives.merge(timeline, archiveId, Math::min);
  }

  /**
   * Whether the stanza may have belonged to another database system between the starts of these two
   * timelines. For a timeline without files, the nearest timeline outside the pair is used.
   */
  boolean isInterrupted(int timeline, int successor) {
    Map.Entry<Integer, Integer> before = archives.floorEntry(timeline);
    Map.Entry<Integer, Integer> after = archives.ceilingEntry(successor);
    return before != null && after != null && !before.getValue().equals(after.getValue());
  }

  /** Returns the ID of the archive in which a timeline began, or else that of a nearby timeline. */
  int archiveOf(int timeline) {
    Map.Entry<Integer, Integer> own = archives.floorEntry(timeline);
    return own != null ? own.getValue() : archives.values().stream().findFirst().orElse(0);
  }

  public void addSegment(int timeline, long number) {
    if (has(timeline, number)) {
      return;
    }
    NavigableMap<Long, Long> own = ranges.computeIfAbsent(timeline, it -> new TreeMap<>());
    Long following = own.remove(number + 1);
    long first = has(timeline, number - 1) ? own.floorKey(number) : number;
    own.put(first, following == null ? number + 1 : following);
  }

  public void addHistory(int timeline) {
    histories.add(timeline);
  }

  /** Forgets the ranges that begin after the end of their timeline in an earlier listing. */
  public void dropRangesAfter(WalFiles earlier) {
    ranges.forEach((timeline, own) -> own.tailMap(earlier.end(timeline), true).clear());
    ranges.values().removeIf(Map::isEmpty);
  }

  public boolean has(int timeline, long number) {
    return firstMissing(timeline, number) > number;
  }

  public boolean hasHistory(int timeline) {
    return histories.contains(timeline);
  }

  /**
   * Returns the number of the first segment at or after {@code number} that is missing from this
   * timeline.
   */
  long firstMissing(int timeline, long number) {
    NavigableMap<Long, Long> own = ranges.get(timeline);
    Map.Entry<Long, Long> range = own == null ? null : own.floorEntry(number);
    return range == null ? number : Math.max(number, range.getValue());
  }

  /**
   * Returns the number of this timeline's last segment plus one; 0 if the timeline has no segments.
   */
  long end(int timeline) {
    NavigableMap<Long, Long> own = ranges.get(timeline);
    return own == null ? 0 : own.lastEntry().getValue();
  }

  /** Returns the timelines that have segments. */
  NavigableSet<Integer> timelines() {
    return ranges.navigableKeySet();
  }
}
