package dev.regent.node.addon.backup.repository;

import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;

/** Reads archived WAL files. The methods block, and fail if the file is missing. */
interface WalArchive {
  /** Returns the content of a timeline's history file. */
  String history(DatabaseSystem system, int timeline) throws IOException, InterruptedException;

  /** Summarizes the segment's records that start before the given position. */
  SegmentSummary summary(DatabaseSystem system, WalSegment segment, Lsn before)
      throws IOException, InterruptedException;
}
