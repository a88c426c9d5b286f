package dev.regent.node.addon.backup.catalog;

import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.time.Instant;

/** Reads archived WAL files. The methods block, and fail if the file is missing. */
public interface WalArchive {
  /** Returns the content of a timeline's history file. */
  String history(ArchivedSystem system, int timeline) throws IOException, InterruptedException;

  /** Summarizes the segment's records that start before the position, up to the target time. */
  SegmentSummary summary(ArchivedSystem system, WalSegment segment, Lsn before, Instant target)
      throws IOException, InterruptedException;
}
