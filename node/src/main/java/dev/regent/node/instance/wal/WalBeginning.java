package dev.regent.node.instance.wal;

import dev.regent.node.disk.Folders;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.wal.WalSegment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Checks that a data directory still has the WAL segment at which its recovery begins. */
public final class WalBeginning {
  private WalBeginning() {}

  /**
   * Returns an error message, worded like PostgreSQL's, if the segment with the checkpoint record
   * is missing; otherwise empty. PostgreSQL itself would wait for that segment forever, because it
   * starts without an upstream (S5).
   */
  public static Optional<String> missing(Path data) throws IOException, InterruptedException {
    ControlFile control = ControlFile.of(data);
    WalSegment first =
        WalSegment.at(
            control.checkpoint().timeline(),
            BackupLabel.isIn(data) ? BackupLabel.of(data).checkpoint() : control.checkpoint().lsn(),
            control.segmentSize());
    String ofAnyTimeline = "????????" + first.name().substring(8);
    Path wal = data.resolve("pg_wal");
    if (Files.isDirectory(wal) && !Folders.list(wal, ofAnyTimeline).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "could not locate required checkpoint record: %s has no segment %s"
            .formatted(wal, first.name()));
  }
}
