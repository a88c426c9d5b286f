package dev.regent.node.addon.backup.find;

import dev.regent.node.addon.backup.find.DumpLine.RelationFile;
import dev.regent.node.postgres.catalog.CatalogFile;
import dev.regent.node.runtime.BoundedMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Learns names from the catalog rows in the WAL, for the tables that were created, renamed or
 * truncated since the last checkpoint. The layout is that of PostgreSQL's {@code heapam_xlog.h}.
 */
final class CatalogChanges {
  private static final int MAX_ROWS = 20_000;

  /** The length of {@code xl_heap_header}, whose last byte is the length of the row's header. */
  private static final int SHORT_HEADER = 5;

  /** The length of the part of a row's header that {@code xl_heap_header} replaces. */
  private static final int FIXED_HEADER = 23;

  private static final int PREFIX_FROM_OLD = 0x20;
  private static final int SUFFIX_FROM_OLD = 0x40;

  private final Names names;
  private final int major;

  /** An update omits what it shares with the old row, so recent rows are kept by their location. */
  private final BoundedMap<Location, byte[]> rows = new BoundedMap<>(MAX_ROWS);

  private record Location(RelationFile file, int block, int item) {}

  CatalogChanges(Names names, int major) {
    this.names = names;
    this.major = major;
  }

  /** Examines a record that changes a block of this file. */
  void read(DumpLine line, RelationFile file, RawRecord.Source files) throws IOException {
    int catalog = names.oidOfFile(file.database(), file.number());
    if (catalog != CatalogRow.DATABASES && !CatalogRow.OF_DATABASE.contains(catalog)) {
      return;
    }
    boolean inserts = line.isOf("Heap ") && line.does("INSERT");
    boolean updates = line.isOf("Heap ") && (line.does("UPDATE") || line.does("HOT_UPDATE"));
    if (!inserts && !updates && !line.hasPageImage()) {
      return;
    }
    try {
      RawRecord record = files.read(line.position());
      for (RawRecord.Block block : record.blocks()) {
        block
            .page()
            .ifPresent(
                page ->
                    CatalogFile.readAllVersions(
                        page,
                        (item, row) ->
                            add(catalog, new Location(file, block.number(), item), row)));
      }
      RawRecord.Block first = record.blocks().getFirst();
      if (inserts && first.data().hasRemaining()) {
        Location location = new Location(file, first.number(), record.mainData().getShort(0));
        add(catalog, location, columns(first.data()));
      } else if (updates && first.data().hasRemaining()) {
        update(catalog, file, first, record.mainData());
      }
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      // The record is longer than what was read, as when a whole catalog is copied.
    }
  }

  private void update(int catalog, RelationFile file, RawRecord.Block block, ByteBuffer main) {
    ByteBuffer data = block.data();
    int flags = main.get(7);
    int prefix = (flags & PREFIX_FROM_OLD) == 0 ? 0 : data.getShort();
    boolean hasSuffix = (flags & SUFFIX_FROM_OLD) != 0;
    data.position(data.position() + (hasSuffix ? Short.BYTES : 0));
    Location location = new Location(file, block.number(), main.getShort(12));
    ByteBuffer changed = columns(data);
    byte[] old = rows.get(new Location(file, block.number(), main.getShort(4)));
    if (prefix == 0 && !hasSuffix) {
      add(catalog, location, changed);
    } else if (old != null) {
      // The used columns have fixed lengths, so the rest of the old row is at the same offsets.
      byte[] row = old.clone();
      if (prefix < row.length) {
        changed.get(0, row, prefix, Math.min(changed.limit(), row.length - prefix));
      }
      add(catalog, location, ByteBuffer.wrap(row));
    } else {
      rows.remove(location);
    }
  }

  /** Skips the headers that precede a row's columns. */
  private static ByteBuffer columns(ByteBuffer data) {
    int header = Byte.toUnsignedInt(data.get(data.position() + SHORT_HEADER - 1));
    return data.position(data.position() + SHORT_HEADER + header - FIXED_HEADER).slice();
  }

  private void add(int catalog, Location location, ByteBuffer row) {
    byte[] bytes = new byte[CatalogRow.USED_BYTES];
    row.get(0, bytes, 0, Math.min(row.limit(), bytes.length));
    // A page image repeats old versions of rows, which must not replace a newer name.
    if (!Arrays.equals(rows.putLast(location, bytes), bytes)) {
      CatalogRow.of(catalog, ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()), major)
          .ifPresent(it -> names.add(location.file().database(), it));
    }
  }
}
