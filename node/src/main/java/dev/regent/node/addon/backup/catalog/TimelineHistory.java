package dev.regent.node.addon.backup.catalog;

import dev.regent.node.postgres.wal.TimelineSwitch;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A timeline and its ancestors, as listed in the timeline's history file.
 *
 * @param starts the position at which each timeline starts. The last entry is the timeline to which
 *     the history file belongs
 */
public record TimelineHistory(NavigableMap<Integer, Lsn> starts) {

  /**
   * Parses a history file. The result omits timelines that the server never reached. PostgreSQL
   * lists such timelines in the file if a recovery stopped before it reached its target timeline.
   */
  public static TimelineHistory parse(int timeline, String text) {
    NavigableMap<Integer, Lsn> starts = new TreeMap<>();
    Lsn start = Lsn.ZERO;
    for (TimelineSwitch line : TimelineSwitch.parse(timeline, text)) {
      starts.put(line.timeline(), start);
      start = line.end();
    }
    Lsn ownStart = start;
    starts.values().removeIf(it -> !it.equals(Lsn.ZERO) && !ownStart.isAfter(it));
    starts.put(timeline, ownStart);
    return new TimelineHistory(starts);
  }

  public int timeline() {
    return starts.lastKey();
  }

  /** Returns the position at which the last timeline starts. */
  public Lsn start() {
    return starts.lastEntry().getValue();
  }

  /**
   * Returns the LSN at which the next timeline in this history branches off from the given
   * ancestor. Returns empty if the given timeline is not an ancestor.
   */
  public Optional<Lsn> end(int ancestor) {
    return starts.containsKey(ancestor)
        ? Optional.ofNullable(starts.higherEntry(ancestor)).map(Map.Entry::getValue)
        : Optional.empty();
  }

  /**
   * Returns the timeline whose file recovery reads for this segment. A segment in which a timeline
   * starts belongs to the new timeline, whose file also contains the earlier records.
   */
  public int timelineOfSegment(long number, int segmentSize) {
    for (Map.Entry<Integer, Lsn> each : starts.descendingMap().entrySet()) {
      if (each.getValue().value() / segmentSize <= number) {
        return each.getKey();
      }
    }
    return starts.firstKey();
  }

  /**
   * Maps the name of each ancestor's last segment to the name under which recovery reads that
   * segment, which is the name of a later timeline.
   */
  public Map<String, String> lastSegments(int segmentSize) {
    Map<String, String> names = new TreeMap<>();
    for (int ancestor : starts.headMap(timeline()).keySet()) {
      long number = end(ancestor).orElseThrow().value() / segmentSize;
      int later = timelineOfSegment(number, segmentSize);
      names.put(
          new WalSegment(ancestor, number, segmentSize).name(),
          new WalSegment(later, number, segmentSize).name());
    }
    return names;
  }

  /** Returns the content of the history file. */
  public String text() {
    StringBuilder text = new StringBuilder();
    for (int ancestor : starts.headMap(timeline()).keySet()) {
      text.append(
          "%d\t%s\tno recovery target specified\n"
              .formatted(ancestor, end(ancestor).orElseThrow()));
    }
    return text.toString();
  }
}
