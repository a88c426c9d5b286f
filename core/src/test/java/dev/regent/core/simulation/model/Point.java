package dev.regent.core.simulation.model;

import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import org.jspecify.annotations.Nullable;

/** A position in the WAL: a number of records, and the timeline of the last one. */
public record Point(Timeline timeline, long index) {
  private static final long BASE = 0x1000000;
  private static final long LENGTH = 64;

  public static Lsn lsn(long index) {
    return new Lsn(BASE + index * LENGTH);
  }

  /** The first record whose end is not before that position. */
  public static long index(Lsn lsn) {
    return lsn.equals(Lsn.ZERO) ? 0 : (lsn.value() - BASE) / LENGTH;
  }

  public Lsn lsn() {
    return lsn(index);
  }

  public Position position() {
    return new Position(timeline.number(), lsn());
  }

  /** Whether a log that ends here holds that record. */
  public boolean holds(Timeline of, long record) {
    Timeline each = timeline;
    long end = index;
    while (each != of) {
      end = Math.min(end, each.switchAt());
      Timeline parent = each.parent();
      if (parent == null) {
        return false;
      }
      each = parent;
    }
    return record <= end;
  }

  /** The point in this log after that many records. */
  public Point at(long records) {
    Timeline each = timeline;
    while (records <= each.switchAt()) {
      Timeline parent = each.parent();
      if (parent == null) {
        break;
      }
      each = parent;
    }
    return new Point(each, records);
  }

  /** Returns the timeline with this number in the WAL's history, as PostgreSQL would find it. */
  public @Nullable Timeline numbered(int number) {
    @Nullable Timeline each = timeline;
    while (each != null && each.number() != number) {
      each = each.parent();
    }
    return each;
  }

  /** Returns where this WAL left the timeline, or its end if it is still on that timeline. */
  public long endOn(Timeline of) {
    Timeline each = timeline;
    long end = index;
    while (each != of) {
      end = each.switchAt();
      Timeline parent = each.parent();
      if (parent == null) {
        return 0;
      }
      each = parent;
    }
    return end;
  }

  @Override
  public String toString() {
    return timeline.number() + ":" + index;
  }
}
