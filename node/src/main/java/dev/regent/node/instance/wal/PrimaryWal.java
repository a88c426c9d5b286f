package dev.regent.node.instance.wal;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;

/**
 * Replaces a data directory's WAL with the primary's WAL, so that recovery replays only the
 * primary's history.
 *
 * @param wal the data directory's {@code pg_wal}
 * @param control the content of {@code pg_control}, which gives the block size and the segment size
 */
public record PrimaryWal(
    Session session, PrimaryTimelines primaryTimelines, Path wal, ControlFile control) {
  private static final int TIMELINE_DIGITS = 8;

  /**
   * Fetches the WAL from the start of the segment that contains {@code from} up to {@code to}.
   * Fails if the primary has removed any of that WAL.
   */
  public void fetch(Position from, Lsn to) throws SQLException, IOException {
    clear(WalSegment.at(from.timeline(), from.lsn(), control.segmentSize()));
    RemoteFiles remote = new RemoteFiles(session);
    for (PrimaryTimelines.TimelineSpan each :
        primaryTimelines.spans(from, to, control.segmentSize())) {
      new WalCopy(remote, wal, each.first()).copyThrough(each.end());
    }
    WalCopy.histories(remote, wal);
    Durable.syncTree(wal);
  }

  /**
   * Deletes the local segments from {@code first} on, which recovery would otherwise replay. Also
   * deletes the history files of later timelines, which recovery would otherwise try to follow.
   */
  private void clear(WalSegment first) throws IOException {
    for (Path file : Folders.list(wal)) {
      String name = file.getFileName().toString();
      boolean replaced =
          name.matches("[0-9A-F]{24}.*") && numberOf(name).compareTo(numberOf(first.name())) >= 0;
      boolean future = name.matches("[0-9A-F]{8}\\.history") && name.compareTo(first.name()) > 0;
      if (replaced || future) {
        Durable.delete(file);
      }
    }
  }

  private static String numberOf(String segment) {
    return segment.substring(TIMELINE_DIGITS, 3 * TIMELINE_DIGITS);
  }

  /** Whether the fetched WAL has the checkpoint with which the backup began. */
  public boolean holds(BackupLabel label) throws IOException {
    return WalTail.ofBackup(wal, control, label.start())
        .endOf(label.checkpoint(), record -> record.isCheckpointFrom(label.start().lsn()))
        .isPresent();
  }
}
