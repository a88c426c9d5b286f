package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.disk.Disk;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Measures the latency of small synchronous writes, which every commit and every vote waits for.
 *
 * @param folders writable directories; one on each file system is tested
 */
public record DiskSpeed(Disk disk, List<Path> folders) implements Check {
  private static final String FILE = "regent.speed";
  private static final int PAGE = 8192;
  private static final int TRIES = 5;

  /**
   * The latency above which a disk is reported as slow. Only the fastest test write is compared
   * with this limit, because the other test writes may have waited for the I/O of other programs.
   */
  private static final Duration SLOW = Duration.ofMillis(50);

  @Override
  public List<Finding> findings() throws IOException {
    List<Finding> slow = new ArrayList<>();
    Set<FileStore> tried = new HashSet<>();
    for (Path folder : folders) {
      if (tried.add(Files.getFileStore(folder))) {
        Duration fastest = fastest(folder.resolve(FILE));
        if (fastest.compareTo(SLOW) > 0) {
          slow.add(
              Finding.warning(
                  ProblemCode.DISK_SLOW,
                  "the disk of %s is slow: a small synchronous write takes %d ms"
                      .formatted(folder, fastest.toMillis()),
                  "use a dedicated disk that completes an fsync within a few milliseconds"));
        }
      }
    }
    return slow;
  }

  private Duration fastest(Path file) throws IOException {
    Duration fastest = Duration.ofDays(1);
    disk.delete(file); // A crash may have left it.
    try (Disk.Draft draft = disk.create(file)) {
      for (int i = 0; i < TRIES; i++) {
        long begin = System.nanoTime();
        draft.write(new byte[PAGE]);
        draft.force();
        Duration took = Duration.ofNanos(System.nanoTime() - begin);
        fastest = took.compareTo(fastest) < 0 ? took : fastest;
      }
    } finally {
      disk.delete(file);
    }
    return fastest;
  }
}
