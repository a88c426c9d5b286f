package dev.regent.node.instance.wal;

import dev.regent.node.disk.Durable;
import dev.regent.node.instance.wal.PrimaryTimelines.TimelineSpan;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.WalWrite;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Completes the WAL of a rewound data directory. {@code pg_rewind} expects the server to stream the
 * last part of the WAL. But Regent starts the server without an upstream (S5), so it would wait for
 * that WAL forever.
 */
public final class RewoundWal {
  private RewoundWal() {}

  /**
   * Fetches what was written since the rewind began, and checks that no segment is missing.
   *
   * @param before the end of the primary's flushed WAL before the rewind
   * @param own the directory's WAL from before the rewind
   */
  public static void complete(
      Session session, WalStream stream, Path side, Position before, OwnWal own)
      throws SQLException, IOException, InterruptedException {
    Path wal = side.resolve("pg_wal");
    ControlFile control = ControlFile.of(side);
    Position start = BackupLabel.of(side).start();
    Lsn end = control.minimumRecoveryEnd().lsn();
    RemoteFiles remote = new RemoteFiles(session);
    WalSegment first = WalSegment.at(before.timeline(), before.lsn(), control.segmentSize());
    stream.deliverTo(Optional.of(side));
    stream.complete(session, first, flushed(session, end));
    stream.deliverTo(Optional.empty());
    List<TimelineSpan> needed =
        PrimaryTimelines.of(session, remote).spans(start, end, control.segmentSize());
    for (WalSegment segment : needed.stream().flatMap(TimelineSpan::segments).toList()) {
      own.restore(segment);
    }
    Durable.syncTree(wal);
    check(wal, needed);
  }

  /**
   * Makes the primary flush its WAL beyond this position, and returns the flushed LSN. Recovery of
   * the rewound directory has to reach the primary's insert position, which may lie slightly after
   * the end of the last record. Recovery can pass that position only by replaying a later record,
   * so this method writes and flushes one more record.
   */
  public static Lsn flushed(Session session, Lsn end) throws SQLException {
    WalWrite.flush(session);
    Lsn flushed = session.lsn("select pg_current_wal_flush_lsn()");
    if (flushed.compareTo(end) <= 0) {
      throw new PostgresException(
          "the primary has flushed WAL only up to %s, but the rewound copy needs WAL up to %s"
              .formatted(flushed, end));
    }
    return flushed;
  }

  /**
   * Fails if a segment that recovery needs is missing. The primary may have removed it, or may have
   * been cloned later. The same segment of an earlier timeline is no substitute, because it
   * contains the WAL that the rewind has undone.
   */
  private static void check(Path wal, List<TimelineSpan> needed) {
    for (WalSegment segment : needed.stream().flatMap(TimelineSpan::segments).toList()) {
      if (wal.resolve(segment.name()).toFile().length() != segment.size()) {
        throw new PostgresException(
            "the primary does not have WAL that the rewound copy needs: " + segment.name());
      }
    }
  }
}
