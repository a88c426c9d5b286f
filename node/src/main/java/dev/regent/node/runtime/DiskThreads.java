package dev.regent.node.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs tasks that block on disk I/O. The tasks share a small thread pool, because a thread for each
 * of a thousand clusters would cost more than the writes. A task that has been queued too long gets
 * its own thread, because the tasks ahead of it may be stuck on a different disk that hangs.
 */
public final class DiskThreads {
  static final int SHARED_POOL_SIZE = 32;

  private static final Duration MAX_QUEUE_TIME = Duration.ofMillis(500);

  private static final Executor POOL =
      Threads.boundedPool("disk", SHARED_POOL_SIZE, Duration.ofSeconds(10));

  private DiskThreads() {}

  /** Runs the task after the delay, even if the event loop is busy. */
  public static void after(Duration delay, Runnable task) {
    if (delay.isZero()) {
      execute(task);
    } else {
      CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, DiskThreads::execute)
          .execute(task);
    }
  }

  private static void execute(Runnable task) {
    AtomicBoolean taken = new AtomicBoolean();
    Runnable once =
        () -> {
          if (!taken.getAndSet(true)) {
            task.run();
          }
        };
    POOL.execute(once);
    EventLoop.later(
        MAX_QUEUE_TIME,
        () -> {
          if (!taken.get()) {
            Threads.platform("disk", once);
          }
        });
  }
}
