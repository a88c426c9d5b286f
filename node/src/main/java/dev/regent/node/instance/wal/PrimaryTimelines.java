package dev.regent.node.instance.wal;

import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The timelines of a running primary, with the position at which each began.
 *
 * @param began the start LSN of each timeline; the highest timeline is the current one
 */
public record PrimaryTimelines(NavigableMap<Integer, Lsn> began) {

  /**
   * Queries a primary. Uses the name of the current WAL segment, because pg_control is updated late
   * after a promotion.
   */
  public static PrimaryTimelines of(Session session, RemoteFiles remote) throws SQLException {
    String segment = session.text("select pg_walfile_name(pg_current_wal_insert_lsn())");
    int current = Integer.parseUnsignedInt(segment.substring(0, 8), 16);
    byte[] history = remote.read("pg_wal/" + Timelines.nameOf(current));
    String text = new String(history, StandardCharsets.US_ASCII);
    return new PrimaryTimelines(Timelines.startLsns(current, text));
  }

  /**
   * Explains why a standby's WAL does not match the primary's timeline history; empty if it
   * matches.
   */
  public Optional<String> mismatch(Position end, Map<Integer, Lsn> past) {
    if (!began.containsKey(end.timeline())) {
      return Optional.of("it is on timeline " + end.timeline() + ", which the primary never had");
    }
    Optional<Integer> other =
        past.entrySet().stream()
            .filter(each -> !each.getValue().equals(began.get(each.getKey())))
            .map(Map.Entry::getKey)
            .findFirst();
    if (other.isPresent()) {
      return Optional.of("its timeline " + other.get() + " is not the primary's");
    }
    Map.Entry<Integer, Lsn> next = began.higherEntry(end.timeline());
    return next != null && end.lsn().isAfter(next.getValue())
        ? Optional.of("its WAL ends at %s, after timeline %d began".formatted(end, next.getKey()))
        : Optional.empty();
  }

  /** A range of WAL in files of one timeline. */
  record TimelineSpan(WalSegment first, Lsn end) {
    /** The segments of this range. */
    Stream<WalSegment> segments() {
      return Stream.iterate(first, segment -> !segment.end().isAfter(end), WalSegment::next);
    }
  }

  /**
   * Returns the ranges of segments that contain the WAL between two positions, one range per
   * timeline. A segment in which a new timeline began is taken from the new timeline, because that
   * file also contains the WAL before the switch.
   */
  List<TimelineSpan> spans(Position from, Lsn to, int segmentSize) {
    List<TimelineSpan> stretches = new ArrayList<>();
    WalSegment next = WalSegment.at(from.timeline(), from.lsn(), segmentSize);
    for (int timeline : began.tailMap(from.timeline(), true).keySet()) {
      Map.Entry<Integer, Lsn> successor = began.higherEntry(timeline);
      WalSegment last =
          successor == null
              ? WalSegment.at(timeline, new Lsn(to.value() - 1), segmentSize).next()
              : WalSegment.at(timeline, successor.getValue(), segmentSize);
      if (next.number() < last.number()) {
        WalSegment first = new WalSegment(timeline, next.number(), segmentSize);
        stretches.add(new TimelineSpan(first, new Lsn(last.number() * segmentSize)));
        next = last;
      }
    }
    return stretches;
  }
}
