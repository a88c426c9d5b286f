package dev.regent.node.observation.history;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ReplayStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The data for the web UI's charts, so that they cover the hour before the UI was opened. Kept in
 * memory only.
 */
public final class LastHour {
  private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

  private final Deque<Point> points = new ArrayDeque<>();

  /** One sample of all members, taken at {@code at} milliseconds since 1970. */
  public record Point(long at, List<Row> members) {}

  /** The charted fields of a {@link MemberRow}. */
  public record Row(
      String member,
      String role,
      Optional<String> lsn,
      Optional<Long> lagBytes,
      Optional<Long> delayMicros,
      Optional<ReplayStatus> replay) {
    private static Row of(MemberRow row) {
      return new Row(
          row.member(), row.role(), row.lsn(), row.lagBytes(), row.delayMicros(), row.replay());
    }
  }

  /** Adds a sample, and drops samples older than an hour. */
  public void add(ClusterStatus status) {
    add(status, System.currentTimeMillis());
  }

  synchronized void add(ClusterStatus status, long at) {
    points.removeIf(point -> point.at > at); // The clock has been set back.
    points.addLast(new Point(at, status.members().stream().map(Row::of).toList()));
    while (points.getFirst().at < at - HOUR_MILLIS) {
      points.removeFirst();
    }
  }

  /** Returns each member's lag in bytes in the latest sample, where known. */
  public synchronized Map<String, Long> lags() {
    return Stream.ofNullable(points.peekLast())
        .flatMap(point -> point.members().stream())
        .filter(row -> row.lagBytes().isPresent())
        .collect(Collectors.toMap(Row::member, row -> row.lagBytes().orElseThrow()));
  }

  /** Returns the samples, oldest first. */
  public synchronized List<Point> points() {
    return List.copyOf(points);
  }
}
