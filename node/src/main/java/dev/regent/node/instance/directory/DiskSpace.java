package dev.regent.node.instance.directory;

import dev.regent.node.disk.DataLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Checks the free space on the file systems of a data directory and of its WAL. */
public record DiskSpace(Path data) {
  /**
   * The default WAL segment size, which few installations exceed. PostgreSQL allocates a whole
   * segment before it writes to it.
   */
  private static final long SEGMENT = 16 << 20;

  /** Why there is no space for another WAL file; empty if there is. */
  public Optional<String> shortage() throws IOException {
    Path wal = data.resolve("pg_wal");
    Optional<String> there = Files.exists(wal) ? shortage(wal, usable(wal)) : Optional.empty();
    Path folder = Files.exists(data) ? data : DataLocation.parent(data);
    return there.isPresent() ? there : shortage(folder, usable(folder));
  }

  static Optional<String> shortage(Path where, long usable) {
    return usable < SEGMENT
        ? Optional.of("disk almost full: %d MB are free in %s".formatted(usable >> 20, where))
        : Optional.empty();
  }

  /** A file store reads the table of all mounts, but only it tells an error from a full disk. */
  private static long usable(Path where) throws IOException {
    long bytes = where.toFile().getUsableSpace();
    return bytes > 0 ? bytes : Files.getFileStore(where).getUsableSpace();
  }
}
