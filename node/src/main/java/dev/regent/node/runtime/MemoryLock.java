package dev.regent.node.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the pages that this process uses in memory. When memory is short, the kernel would
 * otherwise evict the node's code, and a heartbeat would wait for a saturated disk.
 */
public final class MemoryLock {
  private static final Logger LOG = LoggerFactory.getLogger(MemoryLock.class);

  /** The JVM returns the memory of its startup after a minute, which a lock would prevent. */
  private static final Duration DELAY = Duration.ofSeconds(70);

  /** MCL_CURRENT, MCL_FUTURE and MCL_ONFAULT. The last one leaves unused pages alone. */
  private static final long USED_PAGES = 1 | 2 | 4;

  private MemoryLock() {}

  /** Locks the memory soon, if the service manager sets no limit for that. Does not block. */
  public static void schedule() {
    // With any limit, allocations would fail as soon as the process reaches it.
    if (ControlGroups.read(Path.of("/proc/self/limits"))
        .lines()
        .anyMatch(line -> line.matches("Max locked memory +unlimited .*"))) {
      EventLoop.later(DELAY, () -> Threads.platform("memory lock", MemoryLock::lock));
    }
  }

  private static void lock() {
    try {
      if ((int) Libc.call(Libc.function("mlockall"), USED_PAGES) != 0) {
        LOG.info("the node's memory is not locked, because the kernel rejects mlockall");
      }
    } catch (IOException e) {
      LOG.info("the node's memory is not locked: {}", Failures.describe(e));
    }
  }
}
