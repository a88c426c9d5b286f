package dev.regent.node.instance.wal;

import dev.regent.core.values.ProcessFailure;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.values.MissingWalException;
import dev.regent.node.postgres.wal.ArchiveStatus;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;

/** Reads WAL segments of another server over SQL. Use a {@link WalStream} for large amounts. */
public final class WalCopy {
  private static final String FOLDER = "pg_wal";
  private static final String HISTORY = "[0-9A-F]{8}\\.history";

  private final RemoteFiles remote;
  private final Path to;
  private WalSegment next;

  /** Creates a copier whose first segment to copy is {@code first}. */
  WalCopy(RemoteFiles remote, Path to, WalSegment first) {
    this.remote = remote;
    this.to = to;
    this.next = first;
  }

  /** Copies the remaining segments, including the one in which the WAL up to {@code end} ends. */
  public void copyThrough(Lsn end) throws SQLException, IOException {
    WalSegment last = WalSegment.at(next.timeline(), new Lsn(end.value() - 1), next.size());
    while (next.number() <= last.number()) {
      copyNext(!next.end().isAfter(end));
    }
  }

  /** Copies the history files; the caller syncs the folder. */
  public static void histories(RemoteFiles remote, Path to) throws SQLException, IOException {
    for (RemoteFiles.Entry entry : remote.list(FOLDER)) {
      if (entry.name().matches(HISTORY)) {
        if (entry.size() > 0) {
          copy(remote, entry.name(), entry.size(), to, true);
        } else {
          reserve(to.resolve(entry.name()));
        }
      }
    }
  }

  /**
   * Creates the empty history file of a reserved timeline number. The file is not read from the
   * source server, because there may be thousands of such files.
   */
  private static void reserve(Path history) throws IOException {
    if (!Files.exists(history) || Files.size(history) > 0) {
      Files.deleteIfExists(history);
      OwnerOnly.create(history).close();
    }
  }

  private void copyNext(boolean isWhole) throws SQLException, IOException {
    long copied = copy(remote, next.name(), next.size(), to, isWhole);
    if (copied != next.size()) {
      throw new MissingWalException(
          "the source's WAL segment %s %s".formatted(next.name(), ProcessFailure.WAL_REMOVED));
    }
    next = next.next();
  }

  /**
   * Copies a WAL file and marks it as archived, because the source server is responsible for
   * archiving it.
   *
   * @param isWhole whether the source has finished writing the file
   */
  private static long copy(RemoteFiles remote, String name, long size, Path to, boolean isWhole)
      throws SQLException, IOException {
    Path done = to.resolve("archive_status");
    OwnerOnly.makeFolder(to);
    OwnerOnly.makeFolder(done);
    Files.deleteIfExists(done.resolve(name + ".done"));
    Files.deleteIfExists(to.resolve(name)); // An incomplete file may already exist.
    long copied = remote.copyFile(FOLDER + "/" + name, size, to.resolve(name), () -> {});
    Files.deleteIfExists(done.resolve(name + ".ready"));
    Durable.write(
        done.resolve(name + ".done"), isWhole && copied == size ? "" : ArchiveStatus.PARTIAL);
    return copied;
  }
}
