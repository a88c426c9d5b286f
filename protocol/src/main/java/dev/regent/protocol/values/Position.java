package dev.regent.protocol.values;

/** The end of the WAL in a data directory. Positions are compared by timeline, then by LSN. */
public record Position(int timeline, Lsn lsn) implements Comparable<Position> {
  /** The position of a data directory without WAL. */
  public static final Position NONE = new Position(0, Lsn.ZERO);

  /** Whether this position is strictly after the other. */
  public boolean isAfter(Position other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(Position other) {
    return timeline == other.timeline
        ? lsn.compareTo(other.lsn)
        : Integer.compare(timeline, other.timeline);
  }

  @Override
  public String toString() {
    return "%s on timeline %d".formatted(lsn, timeline);
  }
}
