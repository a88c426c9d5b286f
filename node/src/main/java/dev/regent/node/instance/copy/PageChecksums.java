package dev.regent.node.instance.copy;

import dev.regent.protocol.values.Lsn;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds damaged pages in the files of tables, as {@code pg_basebackup} does. Pages that were
 * written since the backup began are not checked: they may have been read while they were being
 * written, and WAL replay restores them.
 */
public final class PageChecksums {
  public static final int PAGE = 8192;
  private static final int CHECKSUM = 8;
  private static final int UPPER = 14;
  private static final int LANES = 32;
  private static final int PRIME = 16777619;

  /**
   * The initial values of PostgreSQL's checksum algorithm, one for each of its parallel partial
   * sums.
   */
  private static final int[] OFFSETS = {
    0x5B1F36E9, 0xB8525960, 0x02AB50AA, 0x1DE66D2A, 0x79FF467A, 0x9BB9F8A3, 0x217E7CD2, 0x83E13D2C,
    0xF8D4474F, 0xE39EB970, 0x42C6AE16, 0x993216FA, 0x7B093B5D, 0x98DAFF3C, 0xF718902A, 0x0B1C9CDB,
    0xE58F764B, 0x187636BC, 0x5D7B3BB1, 0xE73DE7DE, 0x92BEC979, 0xCCA6C0B2, 0x304A0979, 0x85AA43D4,
    0x783125BB, 0x6CA8EAA2, 0xE407EAC6, 0x4B5CFC3E, 0x9FBF8C76, 0x15CA20BE, 0xF2CA9FD3, 0x959BD756
  };

  private static final Pattern TABLE =
      Pattern.compile(
          "(?:base|global|pg_tblspc/\\d+/[^/]+)/(?:\\d+/)?\\d+(?:_[a-z]+)?(?:\\.(\\d{1,9}))?");

  public static final long PAGES_IN_A_FILE = (1L << 30) / PAGE;

  /**
   * The SQL condition that the server was built with these sizes. Otherwise Regent would compute
   * wrong block numbers, and take intact pages for damaged ones.
   */
  public static final String HAS_USUAL_SIZES =
      "current_setting('block_size') = '8192' and current_setting('segment_size') = '1GB'";

  private final boolean enabled;
  private final Lsn start;
  private final Set<String> damaged = new LinkedHashSet<>();

  /**
   * Creates a checker for one backup.
   *
   * @param enabled whether the server has data checksums
   * @param start where the backup began
   */
  PageChecksums(boolean enabled, Lsn start) {
    this.enabled = enabled;
    this.start = start;
  }

  /**
   * Whether all pages in these bytes have correct checksums.
   *
   * @param position the position of the bytes in the file
   */
  boolean areValid(String path, long position, ByteBuffer bytes) {
    Matcher table = TABLE.matcher(path);
    if (!enabled || !table.matches()) {
      return true;
    }
    long segment = table.group(1) == null ? 0 : Long.parseLong(table.group(1));
    long block = segment * PAGES_IN_A_FILE + position / PAGE;
    ByteBuffer pages = bytes.duplicate().order(ByteOrder.nativeOrder());
    for (int at = 0; at + PAGE <= bytes.limit(); at += PAGE) {
      if (!fits(pages, at, (int) (block + at / PAGE))) {
        return false;
      }
    }
    return true;
  }

  /** Whether a page claims that it was never initialized. */
  static boolean isNew(ByteBuffer page) {
    return page.getShort(UPPER) == 0;
  }

  /** Whether a path in the data directory names a file of a relation. */
  static boolean isRelation(String path) {
    return TABLE.matcher(path).matches();
  }

  /** Whether PostgreSQL accepts this page when it reads the page from disk. */
  public static boolean isValid(ByteBuffer bytes, int block, boolean hasChecksum) {
    ByteBuffer page = bytes.duplicate().order(ByteOrder.nativeOrder());
    int upper = Short.toUnsignedInt(page.getShort(UPPER));
    if (upper == 0) {
      return page.equals(ByteBuffer.allocate(PAGE));
    }
    int special = Short.toUnsignedInt(page.getShort(UPPER + 2));
    return Short.toUnsignedInt(page.getShort(UPPER - 2)) <= upper
        && upper <= special
        && special <= PAGE
        && (!hasChecksum
            || Short.toUnsignedInt(page.getShort(CHECKSUM)) == checksum(page, 0, block));
  }

  private boolean fits(ByteBuffer pages, int at, int block) {
    if (pages.getShort(at + UPPER) == 0) {
      return true; // The page is new and still empty.
    }
    return lsn(pages, at).isAfter(start)
        || Short.toUnsignedInt(pages.getShort(at + CHECKSUM)) == checksum(pages, at, block);
  }

  static Lsn lsn(ByteBuffer pages, int at) {
    return new Lsn((long) pages.getInt(at) << 32 | Integer.toUnsignedLong(pages.getInt(at + 4)));
  }

  static int checksum(ByteBuffer pages, int at, int block) {
    // Without the optimizing compiler, an array is several times faster to read than a buffer.
    int[] values = new int[PAGE / Integer.BYTES];
    pages.slice(at, PAGE).order(pages.order()).asIntBuffer().get(values);
    values[CHECKSUM / Integer.BYTES] = withoutChecksum(values[CHECKSUM / Integer.BYTES]);
    int[] sums = OFFSETS.clone();
    for (int i = 0; i < values.length; i++) {
      int lane = i & (LANES - 1);
      sums[lane] = mixed(sums[lane], values[i]);
    }
    int all = 0;
    for (int sum : sums) {
      all ^= mixed(mixed(sum, 0), 0);
    }
    return Integer.remainderUnsigned(all ^ block, 65_535) + 1;
  }

  private static int mixed(int sum, int value) {
    int both = sum ^ value;
    return both * PRIME ^ both >>> 17;
  }

  /** Zeroes the stored page checksum, which occupies the first two bytes of this value. */
  private static int withoutChecksum(int value) {
    return ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN ? value & 0xFFFF0000 : value & 0xFFFF;
  }

  void note(String path) {
    damaged.add(path);
  }

  /** The files with damaged pages. */
  List<String> damaged() {
    return List.copyOf(damaged);
  }
}
