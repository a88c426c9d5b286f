package dev.regent.node.postgres.wal;

import dev.regent.node.database.directory.ControlFile;
import dev.regent.node.database.values.PostgresException;
import dev.regent.node.database.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Computes where a WAL record ends. After a clean shutdown, the end of the last record is exactly
 * the position that a standby reports once it has received all WAL. The calculation follows
 * PostgreSQL's {@code XLogBytePosToEndRecPtr}: records are padded to 8 bytes, and pages begin with
 * a header that is longer on the first page of a segment.
 */
public final class WalEnd {
  private static final int HEADER = 24;
  private static final int LONG_HEADER = 40;

  /** Size limits for a valid checkpoint record, which has 114 bytes. */
  private static final int SHORTEST = 24;

  private static final int LONGEST = 1024;

  /** The offset of {@code xl_info} in a record's header. The resource manager id follows it. */
  private static final int INFO = 16;

  private static final int OPERATION_MASK = 0xF0;
  private static final int SHUTDOWN_CHECKPOINT = 0;
  private static final int WAL_MANAGER = 0;

  private WalEnd() {}

  /** The end of the shutdown checkpoint in a server's data directory. */
  public static Position afterShutdown(Path directory, ControlFile control) throws IOException {
    Position checkpoint = control.checkpoint();
    Lsn start = checkpoint.lsn();
    // A record begins with its total length, which no page boundary splits.
    int length = read(directory, control, start, Integer.BYTES).getInt(0);
    Lsn kind = behind(start, INFO, control.blockSize(), control.segmentSize());
    ByteBuffer infoAndManager = read(directory, control, kind, 2);
    if (length <= SHORTEST
        || length > LONGEST
        || (infoAndManager.get(0) & OPERATION_MASK) != SHUTDOWN_CHECKPOINT
        || infoAndManager.get(1) != WAL_MANAGER) {
      throw new PostgresException("no shutdown checkpoint at %s".formatted(checkpoint));
    }
    return new Position(
        checkpoint.timeline(), of(start, length, control.blockSize(), control.segmentSize()));
  }

  /**
   * Reads WAL. Bytes after the end of the segment are returned as zeros, as in a segment that is
   * not written yet.
   */
  private static ByteBuffer read(Path directory, ControlFile control, Lsn from, int length)
      throws IOException {
    WalSegment segment =
        WalSegment.at(control.checkpoint().timeline(), from, control.segmentSize());
    ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
    try (FileChannel channel =
        FileChannel.open(directory.resolve("pg_wal").resolve(segment.name()))) {
      int offset = segment.offsetOf(from);
      while (bytes.hasRemaining() && channel.read(bytes, offset + bytes.position()) >= 0) {}
    }
    return bytes;
  }

  /** The position of the record's byte at this offset, allowing for a page header in between. */
  static Lsn behind(Lsn start, int bytes, int blockSize, int segmentSize) {
    long space = blockSize - start.value() % blockSize;
    if (bytes < space) {
      return new Lsn(start.value() + bytes);
    }
    long page = start.value() + space;
    return new Lsn(page + (page % segmentSize == 0 ? LONG_HEADER : HEADER) + bytes - space);
  }

  /** The end of a record of this length. */
  static Lsn of(Lsn start, int length, int blockSize, int segmentSize) {
    long position = start.value();
    long left = (length + 7L) & ~7L;
    while (true) {
      long space = blockSize - position % blockSize;
      if (left <= space) {
        return new Lsn(position + left);
      }
      left -= space;
      position += space;
      position += position % segmentSize == 0 ? LONG_HEADER : HEADER;
    }
  }
}
