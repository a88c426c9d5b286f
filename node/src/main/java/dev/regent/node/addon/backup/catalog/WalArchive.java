package dev.regent.node.addon.backup.catalog;

import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.util.function.Consumer;

/** Reads archived WAL files. The methods block, and fail if the file is missing. */
public interface WalArchive {
  /** Returns the content of a timeline's history file. */
  String history(ArchivedSystem system, int timeline) throws IOException, InterruptedException;

  /** Reads the segment's records that start before the position, and passes on each timestamp. */
  SegmentSummary read(ArchivedSystem system, WalSegment segment, Lsn before, Consumer<Stamp> stamps)
      throws IOException, InterruptedException;

  /** Like {@link #read}, but may return a cached result. */
  default SegmentSummary summary(ArchivedSystem system, WalSegment segment, Lsn before)
      throws IOException, InterruptedException {
    return read(system, segment, before, stamp -> {});
  }
}
