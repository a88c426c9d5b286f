package dev.regent.node.postgres.wal;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.WalWrite;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Completes the WAL of a rewound data directory. {@code pg_rewind} expects the server to stream the
 * last part of the WAL. But Regent starts the server without an upstream (S5), so it would wait for
 * that WAL forever.
 */
public final class RewoundWal {
  private static final int TIMELINE_DIGITS = 8;

  private RewoundWal() {}

  /**
   * Fetches what was written since the rewind began, and checks that no segment is missing.
   *
   * @param before the primary's flushed LSN before the rewind
   */
  public static void complete(Session session, Path side, Lsn before)
      throws SQLException, IOException, InterruptedException {
    Path wal = side.resolve("pg_wal");
    ControlFile control = ControlFile.of(side);
    Position end = control.minimumRecoveryEnd();
    RemoteFiles remote = new RemoteFiles(session);
    WalCopy copy = WalCopy.from(session, remote, before, wal);
    copy.copyThrough(flushed(session, end.lsn()));
    WalCopy.histories(remote, wal);
    Durable.syncTree(wal);
    check(wal, BackupLabel.of(side).start().lsn(), end, control.segmentSize());
  }

  /**
   * Makes the primary flush its WAL beyond this position, and returns the flushed LSN. Recovery of
   * the rewound directory has to reach the primary's insert position, which may lie slightly after
   * the end of the last record. Recovery can pass that position only by replaying a later record,
   * so this method writes and flushes one more record.
   */
  public static Lsn flushed(Session session, Lsn end) throws SQLException {
    WalWrite.flush(session);
    Lsn flushed = Lsn.parse(session.text("select pg_current_wal_flush_lsn()"));
    if (flushed.compareTo(end) <= 0) {
      throw new PostgresException(
          "the primary has flushed WAL only up to %s, but the rewound copy needs WAL up to %s"
              .formatted(flushed, end));
    }
    return flushed;
  }

  /**
   * Fails if a segment is missing between the start of recovery and its end. The primary may have
   * removed such a segment during the rewind.
   */
  private static void check(Path wal, Lsn start, Position end, int segmentSize) throws IOException {
    Set<String> there;
    try (Stream<Path> files = Files.list(wal)) {
      there =
          files
              .map(Path::toFile)
              .map(File::getName)
              .filter(name -> name.matches("[0-9A-F]{24}"))
              .map(name -> name.substring(TIMELINE_DIGITS))
              .collect(Collectors.toSet());
    }
    WalSegment last = WalSegment.at(end.timeline(), new Lsn(end.lsn().value() - 1), segmentSize);
    WalSegment each = WalSegment.at(end.timeline(), start, segmentSize);
    for (; each.number() <= last.number(); each = each.next()) {
      if (!there.contains(each.name().substring(TIMELINE_DIGITS))) {
        throw new PostgresException(
            "the primary has removed WAL that the rewound copy needs: " + each.name());
      }
    }
  }
}
