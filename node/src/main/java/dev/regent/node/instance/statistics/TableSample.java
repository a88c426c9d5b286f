package dev.regent.node.instance.statistics;

import static dev.regent.node.instance.copy.PageChecksums.PAGE;
import static dev.regent.node.instance.copy.PageChecksums.PAGES_IN_A_FILE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Estimates the changes of a table from the row headers in a few evenly spaced pages. It reads the
 * files, because planning a query may run the functions of the table's owner. The layout is that of
 * PostgreSQL's manual, section "Database Page Layout".
 *
 * @param changedRows the rows that were inserted, updated or deleted since the last analysis
 * @param deadRows the rows that a vacuum would remove
 */
record TableSample(double changedRows, double deadRows) {
  private static final int SAMPLED_PAGES = 32;

  private static final int PAGE_HEADER = 24;
  private static final int LOWER_POSITION = 12;
  private static final int ROW_HEADER = 23;
  private static final int XMAX_POSITION = 4;
  private static final int INFOMASK_POSITION = 20;
  private static final int NORMAL_ITEM = 1;
  private static final int DEAD_ITEM = 3;
  private static final int XMAX_LOCK_ONLY_OR_INVALID = 0x0880;
  private static final int XMAX_IS_MULTI = 0x1000;

  /**
   * The last analysis of a table.
   *
   * @param transaction its transaction ID; 0 if the table has never been analyzed
   * @param age how many IDs have been assigned since
   */
  record Analysis(int transaction, int age) {
    /** IDs wrap around, and a frozen row keeps its ID, so only the range since then counts. */
    boolean precedes(int other) {
      return transaction == 0 || Integer.compareUnsigned(other - transaction - 1, age) < 0;
    }
  }

  static TableSample of(Path file, Analysis analysis) throws IOException {
    long pages = 0;
    for (long next = 0; pages == next * PAGES_IN_A_FILE && Files.exists(segment(file, next)); ) {
      pages += Files.size(segment(file, next++)) / PAGE;
    }
    long sampled = Math.min(pages, SAMPLED_PAGES);
    Counts counts = new Counts(analysis);
    for (long i = 1; i <= sampled; i++) {
      long block = i * pages / sampled - 1; // New rows are most likely in the last page.
      counts.add(read(file, block));
    }
    double scale = (double) pages / Math.max(1, sampled);
    // An update both inserts and deletes a row.
    return new TableSample(Math.max(counts.inserted, counts.deleted) * scale, counts.dead * scale);
  }

  private static Path segment(Path file, long number) {
    return number == 0 ? file : Path.of(file + "." + number);
  }

  /** Returns zeros if the table has been truncated or dropped meanwhile. */
  private static ByteBuffer read(Path file, long block) throws IOException {
    ByteBuffer page = ByteBuffer.allocate(PAGE).order(ByteOrder.nativeOrder());
    try (FileChannel channel = FileChannel.open(segment(file, block / PAGES_IN_A_FILE))) {
      channel.read(page, block % PAGES_IN_A_FILE * PAGE);
    } catch (NoSuchFileException e) {
      // The page stays empty.
    }
    return page;
  }

  private static final class Counts {
    final Analysis analysis;
    int inserted;
    int deleted;
    int dead;

    Counts(Analysis analysis) {
      this.analysis = analysis;
    }

    void add(ByteBuffer page) {
      int end = Math.min(Short.toUnsignedInt(page.getShort(LOWER_POSITION)), PAGE);
      for (int item = PAGE_HEADER; item + Integer.BYTES <= end; item += Integer.BYTES) {
        int pointer = page.getInt(item);
        int row = pointer & 0x7fff;
        int kind = pointer >>> 15 & 3;
        if (kind == DEAD_ITEM) {
          dead++;
        } else if (kind == NORMAL_ITEM && row + ROW_HEADER <= PAGE) {
          addRow(page, row);
        }
      }
    }

    private void addRow(ByteBuffer page, int row) {
      int flags = page.getShort(row + INFOMASK_POSITION);
      int xmax = page.getInt(row + XMAX_POSITION);
      inserted += analysis.precedes(page.getInt(row)) ? 1 : 0;
      if (xmax != 0 && (flags & XMAX_LOCK_ONLY_OR_INVALID) == 0) {
        dead++;
        deleted += (flags & XMAX_IS_MULTI) != 0 || analysis.precedes(xmax) ? 1 : 0;
      }
    }
  }
}
