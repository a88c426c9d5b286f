package dev.regent.node.instance.wal;

import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Prepares the history files of a stopped server. PostgreSQL recovers to the timeline of the newest
 * history file, so that timeline must continue the local WAL.
 */
public final class RecoveryTarget {
  private RecoveryTarget() {}

  /** Deletes the history files that would mislead recovery, and writes the missing ones. */
  public static void prepare(Path data) throws IOException, InterruptedException {
    ControlFile control = ControlFile.of(data);
    Timelines timelines = new Timelines(data);
    timelines.complete(); // A missing file would hide the WAL of all later timelines.
    Position end = control.reached();
    int newestWithWal = timelines.newest(end).lastKey();
    if (newestWithWal > end.timeline()) {
      end = new Position(newestWithWal, Lsn.ZERO);
    }
    // The WAL is read only if necessary, because reading it delays the start.
    if (!timelines.historiesAfter(newestWithWal).isEmpty()) {
      Position tail = new WalTail(data, control).end();
      end = tail.isAfter(end) ? tail : end;
    }
    timelines.release(end);
  }
}
