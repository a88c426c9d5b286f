package dev.regent.node.instance.wal;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.NavigableMap;

/**
 * Fetches the files that a running standby needs to decode from a logical slot's {@code
 * restart_lsn}. A standby that was just cloned or rewound may lack them.
 *
 * @param primary the files of the server that has the slot
 * @param standbyRuns fails if the standby has stopped, so that nothing is written afterwards
 */
public record DecodingFiles(Path data, RemoteFiles primary, RemoteFiles.Between standbyRuns) {
  /**
   * The name of a file that is being fetched. It must not look like a segment, because PostgreSQL
   * could then recycle it while it is being written.
   */
  private static final String TEMPORARY = "regent.fetching";

  /** Fetches the missing segments from {@code restart} up to the one that is being replayed. */
  public void fetchWal(Lsn restart, Lsn replayed)
      throws SQLException, IOException, InterruptedException {
    ControlFile control = ControlFile.of(data);
    NavigableMap<Integer, Lsn> timelines = new Timelines(data).latest(control.timeline());
    Path wal = data.resolve("pg_wal");
    for (WalSegment any = WalSegment.at(0, restart, control.segmentSize());
        !any.end().isAfter(replayed);
        any = any.next()) {
      String name = new WalSegment(timelineOf(any, timelines), any.number(), any.size()).name();
      if (!Files.exists(wal.resolve(name))) {
        fetchSegment(wal, name, any.size());
      }
    }
  }

  /**
   * Returns the timeline from which logical decoding reads this segment: the newest timeline that
   * began in or before the segment.
   */
  private static int timelineOf(WalSegment segment, NavigableMap<Integer, Lsn> timelines) {
    return timelines.descendingMap().entrySet().stream()
        .filter(timeline -> segment.end().isAfter(timeline.getValue()))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow();
  }

  private void fetchSegment(Path wal, String name, int size) throws SQLException, IOException {
    Path temporary = wal.resolve(TEMPORARY);
    Files.deleteIfExists(temporary);
    try {
      if (primary.copyFile("pg_wal/" + name, size, temporary, standbyRuns) != size) {
        throw new PostgresException("the primary has removed the WAL segment " + name);
      }
      // The primary is responsible for archiving this segment.
      Durable.write(wal.resolve("archive_status").resolve(name + ".done"), "");
      Durable.rename(temporary, wal.resolve(name));
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /**
   * Fetches the catalog snapshot that the primary saved at this position, if there is one. Without
   * it, decoding cannot start at a position where transactions were running.
   */
  public void fetchSnapshot(Lsn restart) throws SQLException, IOException {
    String path =
        "pg_logical/snapshots/%X-%X.snap"
            .formatted(restart.value() >>> Integer.SIZE, (int) restart.value());
    if (Files.exists(data.resolve(path)) || !primary.has(path)) {
      return;
    }
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] chunk = primary.chunk(path, 0);
        chunk.length > 0;
        chunk = primary.chunk(path, content.size())) {
      content.writeBytes(chunk);
    }
    if (primary.has(path)) { // Otherwise the file was removed while it was being read.
      standbyRuns.run();
      Durable.write(data.resolve(path), content.toByteArray());
    }
  }
}
