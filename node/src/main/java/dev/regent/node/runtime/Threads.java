package dev.regent.node.runtime;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates the threads of the process. Each has a name, and none keeps the JVM from exiting. This
 * class uses only the JDK, because the guard runs it too.
 *
 * <p>Use a platform thread for work that blocks in the kernel, on a pipe, a disk or a name lookup.
 * A virtual thread would occupy its carrier thread meanwhile, and so delay the health probes.
 *
 * <p>Also use platform threads for several tasks that begin the same work at once. A virtual thread
 * keeps its carrier while it waits for a class to be initialized. If all carriers wait, and the
 * initializer needs a lock that is due to another virtual thread, the JVM deadlocks.
 */
public final class Threads {
  private Threads() {}

  /** Starts a platform thread. */
  public static Thread platform(String name, Runnable task) {
    return Thread.ofPlatform().daemon().name(name).start(task);
  }

  /** Starts a virtual thread. */
  public static Thread virtual(String name, Runnable task) {
    return Thread.ofVirtual().name(name).start(task);
  }

  /** Returns an executor that starts a platform thread for each task. */
  public static Executor platformPerTask(String name) {
    return task -> platform(name, task);
  }

  /** Returns an executor that starts a virtual thread for each task. */
  public static Executor virtualPerTask(String name) {
    return task -> virtual(name, task);
  }

  /** Returns a pool that starts each task at once. A thread exits after this idle time. */
  public static ExecutorService cachedPool(String name, Duration idle) {
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        idle.toNanos(),
        TimeUnit.NANOSECONDS,
        new SynchronousQueue<>(),
        factory(name));
  }

  /**
   * Returns a pool that queues tasks while all threads are busy. A thread exits after this idle
   * time.
   */
  public static ExecutorService boundedPool(String name, int size, Duration idle) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            size,
            size,
            idle.toNanos(),
            TimeUnit.NANOSECONDS,
            new LinkedBlockingQueue<>(),
            factory(name));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** Returns one thread that runs tasks in order, at once or after a delay. */
  public static ScheduledThreadPoolExecutor scheduler(String name) {
    return new ScheduledThreadPoolExecutor(1, factory(name));
  }

  /** Returns a factory of platform threads, for a library that manages its own threads. */
  public static ThreadFactory factory(String name) {
    return Thread.ofPlatform().daemon().name(name).factory();
  }

  /** Runs the task when the JVM shuts down. Returns an action that cancels the task. */
  public static Runnable onShutdown(String name, Runnable task) {
    Thread hook = new Thread(task, name);
    Runtime.getRuntime().addShutdownHook(hook);
    return () -> {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException e) {
        // The JVM is already shutting down, so the task has started.
      }
    };
  }
}
