package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.disk.DataLocation;
import dev.regent.node.disk.Folders;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a standby has enough disk space to be cloned again. The old data directory is kept
 * until the new clone is complete, so both must fit.
 */
public final class CloneDiskSpace implements Check {
  /** How long a check waits for the size. A later check uses the size that arrives after that. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final Queries postgres;
  private final Path data;
  private volatile long size;
  private @Nullable Thread measuring;

  public CloneDiskSpace(Queries postgres, Path data) {
    this.postgres = postgres;
    this.data = data;
  }

  @Override
  public List<Finding> findings() throws IOException {
    Path beside = DataLocation.parent(data);
    FileStore disk = Files.getFileStore(beside);
    long free = disk.getUsableSpace();
    // Adding up the files takes long if there are many, and is needless if all of the disk's
    // content would fit twice.
    if (free >= disk.getTotalSpace() - free
        || postgres.rows("select 1 where pg_is_in_recovery()").isEmpty()) {
      return List.of();
    }
    long needed = measure();
    return free >= needed
        ? List.of()
        : List.of(
            Finding.warning(
                ProblemCode.NO_SPACE_FOR_CLONE,
                "%d MB are free in %s, but a new clone needs %d MB next to the old data"
                    .formatted(free >> 20, beside, needed >> 20),
                "enlarge the disk, so that this member can rebuild its data automatically"));
  }

  /** Returns the newest known size of the databases, without those in other tablespaces. */
  private synchronized long measure() {
    if (measuring == null || !measuring.isAlive()) {
      measuring = Threads.platform("database-size", () -> size = sizeOf(data.resolve("base")));
    }
    try {
      measuring.join(PATIENCE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return size;
  }

  /** A file that is dropped meanwhile has the length 0. */
  private static long sizeOf(Path base) {
    return Folders.names(base)
        .map(base::resolve)
        .flatMap(database -> Folders.names(database).map(database::resolve))
        .mapToLong(file -> file.toFile().length())
        .sum();
  }
}
