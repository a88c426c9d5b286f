package dev.regent.node.history;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the page draws as curves, for whoever opens it after the alarm. Kept in memory only. */
public final class LastHour {
  private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

  private final Deque<Point> points = new ArrayDeque<>();

  /** The members at that moment, in milliseconds since 1970. */
  public record Point(long at, List<Row> members) {}

  /** As in the status. */
  public record Row(
      String member,
      String role,
      Optional<String> lsn,
      Optional<Long> lagBytes,
      Optional<Long> delayMicros) {
    private static Row of(MemberRow row) {
      return new Row(row.member(), row.role(), row.lsn(), row.lagBytes(), row.delayMicros());
    }
  }

  /** Adds that status as it is now, and forgets what is older than an hour. */
  public void add(ClusterStatus status) {
    add(status, System.currentTimeMillis());
  }

  synchronized void add(ClusterStatus status, long at) {
    points.addLast(new Point(at, status.members().stream().map(Row::of).toList()));
    while (points.getFirst().at < at - HOUR_MILLIS) {
      points.removeFirst();
    }
  }

  /** How many bytes each member was behind in the newest status, where that was known. */
  public synchronized Map<String, Long> lags() {
    return Stream.ofNullable(points.peekLast())
        .flatMap(point -> point.members().stream())
        .filter(row -> row.lagBytes().isPresent())
        .collect(Collectors.toMap(Row::member, row -> row.lagBytes().orElseThrow()));
  }

  /** The oldest first. */
  public synchronized List<Point> points() {
    return List.copyOf(points);
  }
}
