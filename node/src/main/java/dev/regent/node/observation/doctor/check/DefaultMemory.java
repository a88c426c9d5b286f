package dev.regent.node.observation.doctor.check;

import com.sun.management.OperatingSystemMXBean;
import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Gives a hint if a large machine runs PostgreSQL with the default {@code shared_buffers}.
 *
 * @param memoryBytes the memory that is available to this member
 */
public record DefaultMemory(Queries postgres, LongSupplier memoryBytes) implements Check {
  /**
   * A machine with at least this much memory counts as large. The value is below 4 GB because the
   * kernel reserves part of the memory, so a 4 GB machine reports less than 4 GB.
   */
  private static final long LARGE_MEGABYTES = 3500;

  private static final String IS_DEFAULT =
      "select 1 where current_setting('shared_buffers') = '128MB'";

  /** The memory of this machine, or the limit of this container if that is lower. */
  public static long ofThisMachine() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
  }

  @Override
  public List<Finding> findings() {
    long megabytes = memoryBytes.getAsLong() >> 20;
    if (megabytes < LARGE_MEGABYTES || postgres.rows(IS_DEFAULT).isEmpty()) {
      return List.of();
    }
    return List.of(
        Finding.hint(
            ProblemCode.SHARED_BUFFERS_LOW,
            ("shared_buffers has its default of 128 MB although %d MB of memory are"
                    + " available, so a large database may be slow")
                .formatted(megabytes),
            ("on a dedicated server, set shared_buffers = %dMB and effective_cache_size ="
                    + " %dMB in regent.postgres.settings, then run regent restart --pending")
                .formatted(megabytes / 4, megabytes * 3 / 4)));
  }
}
