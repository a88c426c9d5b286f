package dev.regent.node.addon.backup.catalog;

import dev.regent.node.database.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the timestamps in an archived WAL segment. {@code pg_waldump} cannot be used, because it
 * does not print the timestamps of restore points. The record layout follows PostgreSQL's {@code
 * xlog_internal.h}, {@code xlogrecord.h} and {@code xact.h}, REL_15_STABLE to REL_19_STABLE. {@link
 * #endBetween} handles a record that continues in the next segment.
 */
public final class SegmentReader {
  private static final Instant POSTGRES_EPOCH = Instant.parse("2000-01-01T00:00:00Z");
  private static final int LONG_PAGE_HEADER = 40;
  private static final int PAGE_HEADER = 24;
  private static final int RECORD_HEADER = 24;

  /** How many bytes of a record are kept. They cover its headers and its timestamp. */
  private static final int KEPT = 64;

  private static final int XLOG = 0;
  private static final int SWITCH = 0x40;
  private static final int RESTORE_POINT = 0x70;
  private static final int END_OF_RECOVERY = 0x90;
  private static final int TRANSACTION = 1;
  private static final int COMMIT = 0x00;
  private static final int PREPARE = 0x10;
  private static final int COMMIT_PREPARED = 0x30;
  private static final int ABORT_PREPARED = 0x40;
  private static final int DATABASE = 4;
  private static final int DROP_DIRECTORY = 0x20;

  /** The offset of the timestamp in the main data of a {@link #PREPARE} record. */
  private static final int PREPARED_AT = 16;

  /** The offset in a page header of the length that remains of a continued record. */
  private static final int REMAINING = 16;

  /** A record that commits, prepares or rolls back a prepared transaction. */
  record TransactionEnd(Lsn position, Instant time, boolean isCommit) {}

  private final FileChannel file;
  private final WalSegment segment;
  private final ByteBuffer page;
  private final ByteBuffer record = ByteBuffer.allocate(KEPT).order(ByteOrder.nativeOrder());
  private final Map<Integer, Instant> promotions = new HashMap<>();
  private long pageOffset;
  private @Nullable Instant lastCommit;
  private @Nullable Instant lastTime;
  private @Nullable Lsn lastEnd;
  private boolean passesTarget;

  private SegmentReader(FileChannel file, WalSegment segment) throws IOException {
    this.file = file;
    this.segment = segment;
    ByteBuffer header = ByteBuffer.allocate(LONG_PAGE_HEADER).order(ByteOrder.nativeOrder());
    file.read(header, 0);
    int pageSize = header.getInt(36);
    if (header.getInt(32) != segment.size()
        || Integer.bitCount(pageSize) != 1
        || pageSize < 1024
        || pageSize > 65_536) {
      throw new BackupException("the archived WAL segment %s is damaged".formatted(segment.name()));
    }
    page = ByteBuffer.allocate(pageSize).order(ByteOrder.nativeOrder());
    pageOffset = -pageSize;
  }

  /**
   * Summarizes the records that start before the given position, and that precede the first
   * transaction end after the target time.
   */
  public static SegmentSummary read(Path path, WalSegment segment, Lsn before, Instant target)
      throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      return new SegmentReader(file, segment).read(before, target);
    }
  }

  private SegmentSummary read(Lsn before, Instant target) throws IOException {
    // Skip the rest of the previous segment's last record.
    boolean more =
        nextPage() && consume(Integer.toUnsignedLong(page.getInt(REMAINING))) != Read.CONTINUES;
    String head = kept();
    Optional<SegmentSummary.Tail> tail = Optional.empty();
    while (more && (page.hasRemaining() || nextPage())) {
      Lsn position = new Lsn(segment.start().value() + pageOffset + page.position());
      int length = page.getInt(page.position());
      if (!before.isAfter(position) || length < RECORD_HEADER) {
        break;
      }
      Read result = consume(length);
      if (result == Read.CONTINUES) {
        tail = Optional.of(new SegmentSummary.Tail(position, kept()));
      }
      more = result == Read.TORN || (result == Read.COMPLETE && examine(position, target));
    }
    return new SegmentSummary(
        promotions,
        Optional.ofNullable(lastCommit),
        Optional.ofNullable(lastTime),
        Optional.ofNullable(lastEnd),
        passesTarget,
        head,
        tail);
  }

  private String kept() {
    return HexFormat.of().formatHex(record.array(), 0, record.position());
  }

  /** Returns the record that spans two consecutive segments, if it is a transaction end. */
  static Optional<TransactionEnd> endBetween(SegmentSummary earlier, SegmentSummary later) {
    if (earlier.tail().isEmpty() || later.head().isEmpty()) {
      return Optional.empty();
    }
    byte[] bytes = HexFormat.of().parseHex(earlier.tail().get().bytes() + later.head());
    return transactionEnd(
        ByteBuffer.wrap(Arrays.copyOf(bytes, KEPT)).order(ByteOrder.nativeOrder()),
        earlier.tail().get().position());
  }

  private static Optional<TransactionEnd> transactionEnd(ByteBuffer record, Lsn position) {
    if (record.get(17) != TRANSACTION) {
      return Optional.empty();
    }
    return switch (record.get(16) & 0x70) {
      case COMMIT, COMMIT_PREPARED ->
          Optional.of(new TransactionEnd(position, time(record, 0), true));
      case ABORT_PREPARED -> Optional.of(new TransactionEnd(position, time(record, 0), false));
      case PREPARE -> Optional.of(new TransactionEnd(position, time(record, PREPARED_AT), false));
      default -> Optional.empty();
    };
  }

  /** Notes the current record. Returns false if no further record is to be read. */
  private boolean examine(Lsn position, Instant target) {
    int operation = record.get(16) & 0xF0;
    int manager = record.get(17) & 0xFF;
    TransactionEnd end = transactionEnd(record, position).orElse(null);
    if (end != null && end.time().isAfter(target)) {
      passesTarget = true;
    } else if (end != null) {
      lastEnd = position;
      lastTime = later(lastTime, end.time());
      lastCommit = end.isCommit() ? later(lastCommit, end.time()) : lastCommit;
    } else if (manager == DATABASE && operation == DROP_DIRECTORY && record.getInt(4) == 0) {
      // ALTER DATABASE SET TABLESPACE deletes the old directory after its commit. Unlike the record
      // of DROP DATABASE, this one has no transaction ID.
      lastEnd = lastEnd == null ? null : position;
    } else if (manager == XLOG && (operation == RESTORE_POINT || operation == END_OF_RECOVERY)) {
      lastTime = later(lastTime, time(record, 0));
      if (operation == END_OF_RECOVERY) {
        promotions.put(record.getInt(mainData(record) + Long.BYTES), time(record, 0));
      }
    }
    return !passesTarget && (manager != XLOG || operation != SWITCH);
  }

  private static Instant time(ByteBuffer record, int offset) {
    return POSTGRES_EPOCH.plus(record.getLong(mainData(record) + offset), ChronoUnit.MICROS);
  }

  /** Returns the offset of the main data in a record that refers to no blocks. */
  private static int mainData(ByteBuffer record) {
    int offset = RECORD_HEADER;
    if ((record.get(offset) & 0xFF) == 253) {
      offset += 1 + Short.BYTES; // The replication origin.
    }
    if ((record.get(offset) & 0xFF) == 252) {
      offset += 1 + Integer.BYTES; // The top-level transaction.
    }
    return offset + 1 + ((record.get(offset) & 0xFF) == 254 ? Integer.BYTES : Byte.BYTES);
  }

  private enum Read {
    COMPLETE,
    /** The segment ends before the record. */
    CONTINUES,
    /** A crash kept the record from being completed, and the current page has newer records. */
    TORN
  }

  /** Reads a record and its padding. */
  private Read consume(long length) throws IOException {
    record.clear();
    for (long left = (length + 7) & ~7L; left > 0; ) {
      if (!page.hasRemaining()) {
        if (!nextPage()) {
          return Read.CONTINUES;
        } else if (page.getInt(REMAINING) == 0) {
          record.clear();
          return Read.TORN;
        }
      }
      int count = (int) Math.min(left, page.remaining());
      record.put(page.array(), page.position(), Math.min(count, record.remaining()));
      page.position(page.position() + count);
      left -= count;
    }
    return Read.COMPLETE;
  }

  private boolean nextPage() throws IOException {
    pageOffset += page.capacity();
    if (file.read(page.clear(), pageOffset) < page.capacity()) {
      return false;
    }
    page.position(pageOffset == 0 ? LONG_PAGE_HEADER : PAGE_HEADER);
    return page.getLong(8) == segment.start().value() + pageOffset;
  }

  private static Instant later(@Nullable Instant one, Instant other) {
    return one == null || other.isAfter(one) ? other : one;
  }
}
