package dev.regent.node.addon.setup.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The memory of a machine, and the PostgreSQL settings that fit it. */
public record Memory(long megabytes) {
  /** A smaller machine keeps PostgreSQL's defaults, because the node needs memory too. */
  private static final int MIN_TUNED_MEGABYTES = 1500;

  private static final int MAX_MAINTENANCE_MEGABYTES = 2047;

  /** Returns the memory of the machine, or the limit of the container if that is lower. */
  public static Memory of(Host host) throws IOException {
    String total = Files.readAllLines(host.path("/proc/meminfo")).getFirst();
    long megabytes = Long.parseLong(total.replaceAll("\\D", "")) >> 10;
    for (String name : List.of("memory.max", "memory/memory.limit_in_bytes")) {
      Path file = host.path("/sys/fs/cgroup").resolve(name);
      String limit = Files.isReadable(file) ? Files.readString(file).strip() : "";
      if (limit.matches("\\d{1,18}")) {
        megabytes = Math.min(megabytes, Long.parseLong(limit) >> 20);
      }
    }
    return new Memory(megabytes);
  }

  /** Returns the block {@code settings} for a dedicated server, or an empty text. */
  public String settings() {
    return megabytes < MIN_TUNED_MEGABYTES
        ? ""
        : """
        # Sized for %d MB of memory. Lower these values if other programs need much of it.
        settings {
          shared_buffers = %dMB
          effective_cache_size = %dMB
          maintenance_work_mem = %dMB
        }
        """
            .formatted(
                megabytes,
                megabytes / 4,
                megabytes * 3 / 4,
                Math.min(megabytes / 16, MAX_MAINTENANCE_MEGABYTES));
  }

  /** Warns about a value that was chosen for a much larger machine. */
  public Optional<String> warning(String sharedBuffers) {
    return sharedBuffers.matches("\\d{1,9}MB")
            && Long.parseLong(sharedBuffers.replace("MB", "")) > megabytes / 2
        ? Optional.of(
            ("shared_buffers = %s is more than half of this machine's %d MB of memory: lower it in"
                    + " application.conf on every member, then run regent reload and regent"
                    + " restart --pending.")
                .formatted(sharedBuffers, megabytes))
        : Optional.empty();
  }
}
