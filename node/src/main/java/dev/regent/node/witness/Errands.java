package dev.regent.node.witness;

import java.time.Duration;

/** Runs tasks that wait for a disk. */
@FunctionalInterface
interface Errands {
  /** Has the task run after this time. Must not block, because actors call it. */
  void after(Duration delay, Runnable task);
}
