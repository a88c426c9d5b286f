package dev.regent.node.instance.process;

import dev.regent.node.postgres.programs.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Measures the shared memory of a running server. */
public final class SharedMemory {
  private static final String IN_HUGE_PAGES = "/anon_hugepage (deleted)";
  private static final String IN_NORMAL_PAGES = "/dev/zero (deleted)";

  private SharedMemory() {}

  /**
   * Returns how much shared memory the server uses, all of which is freed when it exits.
   *
   * @param hugePages whether to count huge pages only
   * @return the size in megabytes; 0 if no server runs or the size is unknown
   */
  public static long of(Path directory, boolean hugePages) throws IOException {
    Path maps = Path.of("/proc", Long.toString(Processes.postmaster(directory)), "maps");
    if (!Files.isReadable(maps)) {
      return 0;
    }
    try (Stream<String> lines = Files.lines(maps)) {
      return of(lines, hugePages);
    }
  }

  /** Computes the size from the lines of {@code /proc/PID/maps}. */
  static long of(Stream<String> maps, boolean hugePages) {
    return maps.filter(
                line ->
                    line.endsWith(IN_HUGE_PAGES) || (!hugePages && line.endsWith(IN_NORMAL_PAGES)))
            .map(line -> line.substring(0, line.indexOf(' ')).split("-", 2))
            .mapToLong(range -> Long.parseLong(range[1], 16) - Long.parseLong(range[0], 16))
            .sum()
        >> 20;
  }
}
