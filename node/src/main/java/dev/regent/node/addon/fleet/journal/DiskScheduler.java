package dev.regent.node.addon.fleet.journal;

import java.time.Duration;

/** Runs tasks that block on disk I/O. */
@FunctionalInterface
interface DiskScheduler {
  /** Runs the task after the delay. Actors call this method, so it must not block. */
  void after(Duration delay, Runnable task);
}
