package dev.regent.node.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs tasks that wait for a disk. A few threads do them in turn, since a thread for each of a
 * thousand would cost more than the writes. A task that has waited long gets a thread of its own:
 * those before it may hang on another disk.
 */
public final class DiskThreads {
  static final int FEW = 32;

  private static final Duration LONG = Duration.ofMillis(500);

  private static final ThreadFactory THREADS = Thread.ofPlatform().daemon().name("disk").factory();

  private static final ThreadPoolExecutor POOL =
      new ThreadPoolExecutor(FEW, FEW, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), THREADS);

  static {
    POOL.allowCoreThreadTimeOut(true);
  }

  private DiskThreads() {}

  /** Has the task run after this time, however busy the actors are. */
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
        LONG,
        () -> {
          if (!taken.get()) {
            THREADS.newThread(once).start();
          }
        });
  }
}
