package dev.regent.node.addon.backup.catalog;

import dev.regent.node.postgres.wal.WalPage;
import dev.regent.node.postgres.wal.WalRecord;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the timestamps in an archived WAL segment. {@code pg_waldump} cannot be used, because it
 * does not print the timestamps of restore points. {@link #endBetween} handles a record that
 * continues in the next segment.
 */
public final class SegmentReader {

  /** How many bytes of a record are kept. They cover its headers and its timestamp. */
  private static final int KEPT = 64;

  private final FileChannel file;
  private final WalSegment segment;
  private final Consumer<Stamp> stamps;
  private final WalPage page;
  private final ByteBuffer bytes;
  private final ByteBuffer record = ByteBuffer.allocate(KEPT).order(ByteOrder.nativeOrder());
  private final Map<Integer, Instant> promotions = new HashMap<>();
  private long pageOffset;
  private @Nullable Instant lastCommit;
  private @Nullable Instant lastTime;
  private @Nullable Stamp lastEnd;

  private SegmentReader(FileChannel file, WalSegment segment, Consumer<Stamp> stamps)
      throws IOException {
    this.stamps = stamps;
    this.file = file;
    this.segment = segment;
    page =
        WalPage.forSegment(file, segment.size())
            .orElseThrow(
                () ->
                    new BackupException(
                        "the archived WAL segment %s is damaged".formatted(segment.name())));
    bytes = page.bytes();
    pageOffset = -bytes.capacity();
  }

  /** Summarizes the records that start before the given position, and passes on each timestamp. */
  public static SegmentSummary read(
      Path path, WalSegment segment, Lsn before, Consumer<Stamp> stamps) throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      return new SegmentReader(file, segment, stamps).read(before);
    }
  }

  private SegmentSummary read(Lsn before) throws IOException {
    // Skip the rest of the previous segment's last record.
    boolean more = nextPage() && consume(page.remaining()) != Read.CONTINUES;
    String head = kept();
    Optional<SegmentSummary.Tail> tail = Optional.empty();
    while (more && (bytes.hasRemaining() || nextPage())) {
      Lsn position = new Lsn(segment.start().value() + pageOffset + bytes.position());
      int length = bytes.getInt(bytes.position());
      if (!before.isAfter(position) || length < WalRecord.HEADER) {
        break;
      }
      Read result = consume(length);
      if (result == Read.CONTINUES) {
        tail = Optional.of(new SegmentSummary.Tail(position, kept()));
      }
      more = result == Read.TORN || (result == Read.COMPLETE && examine(position));
    }
    return new SegmentSummary(
        promotions,
        Optional.ofNullable(lastCommit),
        Optional.ofNullable(lastTime),
        Optional.ofNullable(lastEnd),
        head,
        tail);
  }

  private String kept() {
    return HexFormat.of().formatHex(record.array(), 0, record.position());
  }

  /** Returns the record that spans two consecutive segments, if it is a transaction end. */
  static Optional<Stamp> endBetween(SegmentSummary earlier, SegmentSummary later) {
    if (earlier.tail().isEmpty() || later.head().isEmpty()) {
      return Optional.empty();
    }
    byte[] joined = HexFormat.of().parseHex(earlier.tail().get().bytes() + later.head());
    return transactionEnd(
        parse(ByteBuffer.wrap(Arrays.copyOf(joined, KEPT))), earlier.tail().get().position());
  }

  private static WalRecord parse(ByteBuffer kept) {
    return WalRecord.of(
        kept.order(ByteOrder.nativeOrder()), kept.slice(WalRecord.HEADER, KEPT - WalRecord.HEADER));
  }

  private static Optional<Stamp> transactionEnd(WalRecord record, Lsn position) {
    if (!record.isCommit() && !record.isRollbackPrepared()) {
      return Optional.empty();
    }
    boolean commits = record.isCommit() && !record.isPrepare();
    return Optional.of(
        new Stamp(position, record.time(), commits ? Stamp.Kind.COMMIT : Stamp.Kind.PREPARED));
  }

  /** Notes the current record. Returns false if no further record is to be read. */
  private boolean examine(Lsn position) {
    WalRecord current = parse(record);
    Stamp end = transactionEnd(current, position).orElse(null);
    if (end != null) {
      lastEnd = end;
      lastTime = end.time();
      lastCommit = end.kind() == Stamp.Kind.COMMIT ? end.time() : lastCommit;
      stamps.accept(end);
    } else if (current.endsMoveOfDatabase()) {
      lastEnd = lastEnd == null ? null : new Stamp(position, lastEnd.time(), lastEnd.kind());
    } else if (current.isRestorePoint() || current.promotion().isPresent()) {
      lastTime = current.time();
      current.promotion().ifPresent(timeline -> promotions.put(timeline, current.time()));
      stamps.accept(new Stamp(position, current.time(), Stamp.Kind.OTHER));
    }
    return !current.isSwitch();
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
    for (long left = WalPage.padded(length); left > 0; ) {
      if (!bytes.hasRemaining()) {
        if (!nextPage()) {
          return Read.CONTINUES;
        } else if (page.remaining() == 0) {
          record.clear();
          return Read.TORN;
        }
      }
      int count = (int) Math.min(left, bytes.remaining());
      record.put(bytes.slice(bytes.position(), Math.min(count, record.remaining())));
      bytes.position(bytes.position() + count);
      left -= count;
    }
    return Read.COMPLETE;
  }

  private boolean nextPage() throws IOException {
    pageOffset += bytes.capacity();
    return pageOffset < segment.size() && page.read(file, segment.start().value() + pageOffset);
  }
}
