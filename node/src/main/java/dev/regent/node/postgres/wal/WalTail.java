package dev.regent.node.postgres.wal;

import dev.regent.node.disk.Folders;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Finds the end of the WAL in a data directory, which is the position at which recovery would stop.
 * Reads from the latest checkpoint up to the first record that has a wrong checksum or a wrong link
 * to the previous record. The rules and the layout are those of PostgreSQL's {@code xlogreader.c}
 * and {@code xlog_internal.h}, REL_15_STABLE to REL_19_STABLE.
 */
public final class WalTail {
  private static final long NO_PAGE = -1;

  // These are offsets in a record's header.
  private static final int PREVIOUS = 8;
  private static final int CHECKSUM = 20;

  private final Path wal;
  private final Timelines timelines;
  private final long checkpoint;
  private final int blockSize;
  private final int segmentSize;
  private final WalPage page;

  /** The first bytes after the header of the last record. */
  private final byte[] beginning = new byte[WalRecord.BEGINNING];

  private final Position reached;
  private NavigableMap<Integer, Lsn> began = new TreeMap<>();
  private @Nullable WalSegment open;
  private @Nullable FileChannel channel;

  /** The address of the valid page in {@code page}, which many small records may share. */
  private long buffered = NO_PAGE;

  /**
   * The LSN at which the next record begins. The fields {@code last} and {@code end} are the LSNs
   * at which the last record that was read begins and ends.
   */
  private long next;

  private long last;
  private long end;

  /** Creates the reader without reading any WAL. */
  public WalTail(Path data, ControlFile control) {
    this(
        data.resolve("pg_wal"),
        control.blockSize(),
        control.segmentSize(),
        control.reached(),
        control.checkpoint().lsn());
  }

  private WalTail(Path wal, int blockSize, int segmentSize, Position reached, Lsn checkpoint) {
    this.wal = wal;
    this.blockSize = blockSize;
    this.segmentSize = segmentSize;
    this.reached = reached;
    this.checkpoint = checkpoint.value();
    timelines = Timelines.inWalFolder(wal);
    page = new WalPage(blockSize, segmentSize);
  }

  /** Creates a reader for the WAL of a base backup that begins at this position. */
  public static WalTail ofBackup(Path wal, ControlFile control, Position start) {
    return new WalTail(wal, control.blockSize(), control.segmentSize(), start, start.lsn());
  }

  /** Creates a reader for the WAL of an unfinished backup, which has no control file yet. */
  public static WalTail ofBackup(Path wal, int blockSize, int segmentSize, Position start) {
    return new WalTail(wal, blockSize, segmentSize, start, start.lsn());
  }

  /**
   * Creates a reader for copies of segments, which have no control file.
   *
   * @param start the position of a record, with the last timeline in the folder
   */
  public static WalTail ofCopies(Path folder, Position start) throws IOException {
    Path segment = Folders.list(folder, "[0-9A-F]".repeat(24)).getFirst();
    try (FileChannel file = FileChannel.open(segment)) {
      WalPage page =
          WalPage.forSegment(file, file.size())
              .orElseThrow(() -> new IOException(segment + " has a damaged header"));
      return new WalTail(folder, page.bytes().capacity(), page.segmentSize(), start, start.lsn());
    }
  }

  /** Finds the end of the WAL, beginning at the latest checkpoint. */
  public Position end() throws IOException {
    return end(Lsn.ZERO);
  }

  /**
   * Finds the end of the WAL.
   *
   * @param known a position up to which all WAL is known to exist, so that most of it need not be
   *     read again
   */
  public Position end(Lsn known) throws IOException {
    began = timelines.newest(reached);
    try {
      seek(startBefore(known.value()));
      byte[] header = new byte[WalRecord.HEADER];
      while (advance(header)) {}
    } finally {
      close();
    }
    return progress();
  }

  /** Finds the start of the last segment that has WAL. It reads only one page of each segment. */
  public Lsn lastSegment() throws IOException {
    began = timelines.newest(reached);
    long start = checkpoint - Long.remainderUnsigned(checkpoint, segmentSize);
    try {
      while (read(start + segmentSize)) {
        start += segmentSize;
      }
    } finally {
      close();
    }
    return new Lsn(start);
  }

  /** The position up to which the last call has found valid WAL, even if it was interrupted. */
  public Position progress() {
    return new Position(timelineOf(end), new Lsn(end));
  }

  /** The end of the last record that was read. Another thread may get an older value. */
  public Lsn lastEnd() {
    return new Lsn(end);
  }

  /**
   * Reads all records and returns the end of the WAL; empty as soon as a record fails the
   * predicate.
   *
   * @param from the beginning of a record
   */
  public Optional<Lsn> read(Lsn from, Predicate<WalRecord> passes) throws IOException {
    began = timelines.newest(reached);
    byte[] header = new byte[WalRecord.HEADER];
    try {
      seek(from.value());
      while (advance(header)) {
        if (!passes.test(lastRecord(header))) {
          return Optional.empty();
        }
      }
      return Optional.of(new Lsn(next));
    } finally {
      close();
    }
  }

  /** Returns the end of the record that begins here, if it is valid and passes the predicate. */
  public Optional<Lsn> endOf(Lsn start, Predicate<WalRecord> passes) throws IOException {
    began = timelines.newest(reached);
    byte[] header = new byte[WalRecord.HEADER];
    try {
      seek(start.value());
      return advance(header) && last != 0 && passes.test(lastRecord(header))
          ? Optional.of(new Lsn(end))
          : Optional.empty();
    } finally {
      close();
    }
  }

  private void seek(long record) {
    next = record;
    last = 0;
    end = record;
  }

  private WalRecord lastRecord(byte[] header) {
    ByteBuffer fields = ByteBuffer.wrap(header).order(ByteOrder.nativeOrder());
    int kept = Math.min(fields.getInt(0) - WalRecord.HEADER, beginning.length);
    return WalRecord.of(fields, ByteBuffer.wrap(beginning, 0, kept));
  }

  /**
   * Finds a record shortly before the given position at which reading can start. Searches backwards
   * for a page on which a record begins. The record's header must end at or before the given
   * position, because later bytes may be old WAL in a recycled segment.
   */
  private long startBefore(long known) throws IOException {
    if (checkpoint < 0) {
      return checkpoint; // An LSN with the highest bit set lies after every known position.
    }
    for (long at = known - 1 - (known - 1) % blockSize; at > checkpoint; at -= blockSize) {
      if (read(at)) {
        boolean continues = page.continues();
        long start =
            at + page.bytes().position() + (continues ? WalPage.padded(page.remaining()) : 0);
        // Only zeros follow the rest of a switch record, and the WAL continues in the next segment.
        boolean hasRecord = start < at + blockSize && page.bytes().getInt((int) (start - at)) != 0;
        if (hasRecord && start + WalRecord.HEADER <= known) {
          return continues ? start : at;
        }
      }
    }
    return checkpoint;
  }

  /** Reads one more record; false at the end. */
  private boolean advance(byte[] header) throws IOException {
    if (next != WalPage.padded(next)) {
      return false; // Every record is aligned.
    }
    CRC32C checksum = new CRC32C();
    long at = next;
    long start = at;
    long length = WalRecord.HEADER;
    long done = 0;
    while (done < length) {
      if (!read(at - at % blockSize)) {
        return false;
      }
      if (at % blockSize == 0) {
        if (done > 0 && page.overwrites()) {
          next = at;
          return true;
        }
        boolean continues = page.continues();
        if (continues != done > 0 || (continues && page.remaining() != length - done)) {
          return false;
        }
        at += page.bytes().position();
      }
      int offset = (int) (at % blockSize);
      if (done == 0) {
        start = at;
        length = Integer.toUnsignedLong(page.bytes().getInt(offset));
        if (length < WalRecord.HEADER) {
          return false;
        }
      }
      int size = (int) Math.min(length - done, blockSize - offset);
      int ofHeader = Math.clamp(WalRecord.HEADER - done, 0, size);
      page.bytes().get(offset, header, (int) Math.min(done, WalRecord.HEADER), ofHeader);
      checksum.update(page.bytes().array(), offset + ofHeader, size - ofHeader);
      int behind = (int) Math.min(done + ofHeader - WalRecord.HEADER, beginning.length);
      if (behind >= 0 && behind < beginning.length) {
        int kept = Math.min(size - ofHeader, beginning.length - behind);
        page.bytes().get(offset + ofHeader, beginning, behind, kept);
      }
      done += size;
      at += size;
    }
    checksum.update(header, 0, CHECKSUM); // The header goes into the checksum last.
    ByteBuffer record = ByteBuffer.wrap(header).order(ByteOrder.nativeOrder());
    boolean follows = last == 0 || record.getLong(PREVIOUS) == last;
    if (!follows || record.getInt(CHECKSUM) != (int) checksum.getValue()) {
      return false;
    }
    last = start;
    end = WalPage.padded(at);
    next = WalRecord.isSwitch(record) ? end + (segmentSize - end % segmentSize) % segmentSize : end;
    end = next;
    return true;
  }

  /** Reads a page. Returns whether it is valid for this address. */
  private boolean read(long address) throws IOException {
    if (address == buffered) {
      return true;
    }
    buffered = NO_PAGE;
    FileChannel file = fileOf(address);
    if (file == null || !page.read(file, address)) {
      return false;
    }
    buffered = address;
    return true;
  }

  private @Nullable FileChannel fileOf(long address) throws IOException {
    WalSegment current = open;
    if (current != null && current.number() == Long.divideUnsigned(address, segmentSize)) {
      return channel;
    }
    close();
    WalSegment found = segment(address);
    if (found != null) {
      channel = FileChannel.open(pathOf(found));
      open = found;
    }
    return channel;
  }

  /**
   * Returns the segment file with the newest timeline that contains this address. That file also
   * contains the WAL that older timelines wrote to the segment.
   */
  private @Nullable WalSegment segment(long address) {
    for (Map.Entry<Integer, Lsn> timeline : began.descendingMap().entrySet()) {
      WalSegment segment = WalSegment.at(timeline.getKey(), new Lsn(address), segmentSize);
      boolean reaches =
          Long.compareUnsigned(segment.end().value(), timeline.getValue().value()) > 0;
      if (reaches && Files.exists(pathOf(segment))) {
        return segment;
      }
    }
    return null;
  }

  private int timelineOf(long position) {
    WalSegment segment = segment(position - 1);
    int newest = segment == null ? began.lastKey() : segment.timeline();
    return began.headMap(newest, true).descendingMap().entrySet().stream()
        .filter(each -> Long.compareUnsigned(each.getValue().value(), position) < 0)
        .findFirst()
        .map(Map.Entry::getKey)
        .orElse(newest);
  }

  private Path pathOf(WalSegment segment) {
    return wal.resolve(segment.name());
  }

  private void close() throws IOException {
    FileChannel current = channel;
    channel = null;
    open = null;
    buffered = NO_PAGE;
    if (current != null) {
      current.close();
    }
  }
}
