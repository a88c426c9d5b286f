package dev.regent.node.postgres.wal;

import dev.regent.protocol.values.Lsn;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * A WAL file, numbered and named as in PostgreSQL's {@code xlog_internal.h}.
 *
 * @param size in bytes, the same for all files of a cluster
 */
@RecordBuilder
public record WalSegment(int timeline, long number, int size) implements WalSegmentBuilder.With {
  private static final long BYTES_PER_LOG_ID = 1L << 32;

  /** The segment that contains this position. */
  public static WalSegment at(int timeline, Lsn lsn, int size) {
    return new WalSegment(timeline, Long.divideUnsigned(lsn.value(), size), size);
  }

  /** The segment with this file name. */
  public static WalSegment named(String name, int size) {
    long high = Long.parseLong(name, 8, 16, 16);
    long low = Long.parseLong(name, 16, 24, 16);
    int timeline = Integer.parseUnsignedInt(name, 0, 8, 16);
    return new WalSegment(timeline, high * (BYTES_PER_LOG_ID / size) + low, size);
  }

  public String name() {
    long perNumber = BYTES_PER_LOG_ID / size;
    return "%08X%08X%08X".formatted(timeline, number / perNumber, number % perNumber);
  }

  /** The first position in the segment. */
  public Lsn start() {
    return new Lsn(number * size);
  }

  /** The first position after the segment. */
  public Lsn end() {
    return new Lsn((number + 1) * size);
  }

  public WalSegment next() {
    return withNumber(number + 1);
  }

  public WalSegment previous() {
    return withNumber(number - 1);
  }

  /** The offset of a position in the file. */
  public int offsetOf(Lsn lsn) {
    return (int) Long.remainderUnsigned(lsn.value(), size);
  }
}
