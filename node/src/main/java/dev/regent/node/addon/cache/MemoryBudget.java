package dev.regent.node.addon.cache;

import dev.regent.node.runtime.ControlGroups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Computes how much page cache warming may fill, on the machine and within its cgroup's limit. */
final class MemoryBudget {
  private MemoryBudget() {}

  /**
   * Returns three quarters of the memory that programs do not use. The rest is for WAL, for replay
   * and for the standby's own queries.
   *
   * @param root the directory that contains {@code proc} and {@code sys}
   */
  static long bytes(Path root) throws IOException {
    long available = sum(root.resolve("proc/meminfo"), "MemAvailable:") * 1024;
    for (Path group : new ControlGroups(root).of("memory")) {
      available = Math.min(available, unused(group));
    }
    return Math.max(0, available / 4 * 3);
  }

  /** Returns the cgroup's limit less the memory that the kernel cannot reclaim. */
  private static long unused(Path group) throws IOException {
    long limit = Long.MAX_VALUE;
    for (String name : List.of("memory.max", "memory.high", "memory.limit_in_bytes")) {
      for (String value : lines(group.resolve(name))) {
        limit = value.matches("\\d{1,18}") ? Math.min(limit, Long.parseLong(value)) : limit;
      }
    }
    Path stat = group.resolve("memory.stat");
    return limit == Long.MAX_VALUE
        ? limit
        : limit - Math.max(sum(stat, "anon", "shmem"), sum(stat, "total_rss", "total_shmem"));
  }

  private static long sum(Path file, String... keys) throws IOException {
    return lines(file).stream()
        .map(line -> line.split(" +"))
        .filter(words -> List.of(keys).contains(words[0]))
        .mapToLong(words -> Long.parseLong(words[1]))
        .sum();
  }

  private static List<String> lines(Path file) throws IOException {
    return Files.isReadable(file) ? Files.readAllLines(file) : List.of();
  }
}
