package dev.regent.node.postgres.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.Optional;

/**
 * A buffer for one page of WAL. The layout is that of PostgreSQL's {@code xlog_internal.h},
 * REL_15_STABLE to REL_19_STABLE.
 */
public record WalPage(ByteBuffer bytes, int segmentSize) {
  private static final int HEADER = 24;
  private static final int LONG_HEADER = 40;

  // These are offsets in the header.
  private static final int MAGIC = 0;
  private static final int INFO = 2;
  private static final int ADDRESS = 8;
  private static final int REMAINING = 16;
  private static final int SEGMENT_SIZE = 32;
  private static final int BLOCK_SIZE = 36;

  private static final int CONTINUES = 1;

  // PostgreSQL 19 has given this flag the bit that earlier versions set on most pages.
  private static final int OVERWRITES = 4;
  private static final int OVERWRITES_UNTIL_18 = 8;
  private static final int MAGIC_OF_18 = 0xD118;

  WalPage(int size, int segmentSize) {
    this(ByteBuffer.allocate(size).order(ByteOrder.nativeOrder()), segmentSize);
  }

  /** Creates a buffer for the pages of this segment; empty if the segment's header is damaged. */
  public static Optional<WalPage> forSegment(FileChannel file, long segmentSize)
      throws IOException {
    ByteBuffer header = ByteBuffer.allocate(LONG_HEADER).order(ByteOrder.nativeOrder());
    file.read(header, 0);
    int size = header.getInt(BLOCK_SIZE);
    boolean isValid =
        header.getInt(SEGMENT_SIZE) == segmentSize
            && Integer.bitCount(size) == 1
            && size >= 1024
            && size <= 65_536;
    return isValid ? Optional.of(new WalPage(size, (int) segmentSize)) : Optional.empty();
  }

  /**
   * Reads the page at this LSN from its segment, and skips its header. Returns false if the file
   * has no such page.
   */
  public boolean read(FileChannel file, long address) throws IOException {
    long offset = Long.remainderUnsigned(address, segmentSize);
    for (bytes.clear(); bytes.hasRemaining(); ) {
      if (file.read(bytes, offset + bytes.position()) < 0) {
        return false;
      }
    }
    bytes.position(offset == 0 ? LONG_HEADER : HEADER);
    return bytes.getLong(ADDRESS) == address;
  }

  /** Whether the page begins with the rest of a record. */
  boolean continues() {
    return (bytes.getShort(INFO) & CONTINUES) != 0;
  }

  /** Whether the page replaces the rest of a record that was never completed. */
  boolean overwrites() {
    boolean isAfter18 = Short.toUnsignedInt(bytes.getShort(MAGIC)) > MAGIC_OF_18;
    return (bytes.getShort(INFO) & (isAfter18 ? OVERWRITES : OVERWRITES_UNTIL_18)) != 0;
  }

  /** Returns the remaining length of the record that the page continues. */
  public long remaining() {
    return Integer.toUnsignedLong(bytes.getInt(REMAINING));
  }

  /** Adds the padding that follows a record. */
  public static long padded(long length) {
    return (length + 7) & ~7L;
  }
}
