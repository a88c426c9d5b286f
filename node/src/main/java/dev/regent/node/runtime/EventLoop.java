package dev.regent.node.runtime;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import scala.Function0;
import scala.concurrent.BlockContext;
import scala.concurrent.CanAwait;
import scala.concurrent.ExecutionContext;
import scala.concurrent.package$;

/**
 * The single thread that runs the actors and timers of both actor systems. On an idle node most
 * processor time goes to threads that wake each other, which a single thread avoids. While a task
 * blocks and has announced that, as every {@code Await} does, another thread takes over.
 */
public final class EventLoop {
  /** After a shorter rest nothing is gained by running further tasks early. */
  private static final long REST_NANOS = 5_000_000;

  private static final long LONGEST_REST_NANOS = 560_000_000;

  private static final AwakeClock CLOCK = new AwakeClock(System.nanoTime());

  /** Usually one; more while tasks block. */
  private static final Set<Thread> THREADS = ConcurrentHashMap.newKeySet();

  private static final ScheduledThreadPoolExecutor POOL =
      new ScheduledThreadPoolExecutor(1, LoopThread::new) {
        private volatile long idleSince = System.nanoTime();
        private volatile boolean rested;

        @Override
        protected void beforeExecute(Thread thread, Runnable task) {
          long now = System.nanoTime();
          CLOCK.tick(now);
          rested = now - idleSince > REST_NANOS;
        }

        @Override
        protected void afterExecute(Runnable task, @Nullable Throwable failure) {
          long now = System.nanoTime();
          if (rested) {
            REPEATED.awake(now);
          }
          idleSince = now;
        }
      };

  private static final EarlyTimers REPEATED = new EarlyTimers(POOL);

  static {
    POOL.setRemoveOnCancelPolicy(true);
    stayAwake();
  }

  /** Rests no longer than {@link AwakeClock} expects. */
  private static void stayAwake() {
    var unused = REPEATED.schedule(LONGEST_REST_NANOS, EventLoop::stayAwake);
  }

  private EventLoop() {}

  /** The execution context for dispatchers that have no threads of their own. */
  public static ExecutionContext context() {
    return ExecutionContext.fromExecutor(POOL);
  }

  /**
   * Monotonic nanoseconds, without the time in which this process was suspended. Use it to measure
   * the silence of other members, not for a lease that this member holds.
   */
  public static long awakeNanos() {
    return CLOCK.at(System.nanoTime());
  }

  /** The processor time of the threads that run actors now, in nanoseconds. */
  public static long processorNanos() {
    THREADS.removeIf(thread -> !thread.isAlive());
    ThreadMXBean times = ManagementFactory.getThreadMXBean();
    return THREADS.stream()
        .mapToLong(it -> Math.max(0, times.getThreadCpuTime(it.threadId())))
        .sum();
  }

  /** Runs a task that does not block after about this time, or a fifth less. */
  public static void later(Duration delay, Runnable task) {
    var unused = REPEATED.schedule(delay.toNanos(), task);
  }

  static ScheduledThreadPoolExecutor timers() {
    return POOL;
  }

  /** The timers of repeated tasks. */
  static EarlyTimers repeated() {
    return REPEATED;
  }

  /**
   * Runs a task that blocks for a moment. On the thread that all actors share, another one takes
   * over meanwhile.
   */
  public static <T> T blocking(Supplier<T> task) {
    try {
      return package$.MODULE$.blocking(task::get);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) { // Scala declares it; the task throws none.
      throw new IllegalStateException(e);
    }
  }

  /** Runs this action when the current task blocks and has announced that. */
  static void beforeBlocking(Runnable action) {
    if (Thread.currentThread() instanceof LoopThread thread) {
      thread.beforeBlocking = action;
    }
  }

  private static final class LoopThread extends Thread implements BlockContext {
    private Runnable beforeBlocking = () -> {};

    LoopThread(Runnable task) {
      super(task, "actors");
      setDaemon(true);
      THREADS.add(this);
    }

    @Override
    public <T> T blockOn(Function0<T> blocking, CanAwait permission) {
      addThreads(1);
      beforeBlocking.run();
      try {
        return blocking.apply();
      } finally {
        addThreads(-1);
      }
    }

    private static void addThreads(int some) {
      synchronized (POOL) {
        POOL.setCorePoolSize(POOL.getCorePoolSize() + some);
      }
    }
  }
}
