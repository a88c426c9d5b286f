package dev.regent.node.runtime;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import scala.Function0;
import scala.concurrent.BlockContext;
import scala.concurrent.CanAwait;
import scala.concurrent.ExecutionContext;
import scala.concurrent.package$;

/**
 * The single thread that runs the actors and timers of both actor systems. With several threads, an
 * idle node would spend most of its CPU time on threads waking each other. If a task declares that
 * it blocks, as Scala's {@code Await} does, an extra thread runs the other tasks in the meantime.
 */
public final class EventLoop {
  /**
   * Repeated tasks run early (see {@link EarlyTimers}) only if the loop was idle for this long
   * before it woke up. The purpose of running them early is to save a later wakeup. A busy loop
   * does not sleep, so it has no wakeup to save.
   */
  private static final long MIN_IDLE_NANOS = 5_000_000;

  private static final long MAX_IDLE_NANOS = 560_000_000;

  private static final Duration BURST_DURATION = Duration.ofSeconds(1);

  /** One extra thread for each of a node's three ports. */
  private static final int BURST_THREADS = 3;

  private static final AtomicBoolean HAS_BURST_THREADS = new AtomicBoolean();

  private static final AwakeClock CLOCK = new AwakeClock(System.nanoTime());

  /** The loop's threads: normally one, and more during a burst or while tasks are blocking. */
  private static final Set<Thread> THREADS = ConcurrentHashMap.newKeySet();

  private static final ScheduledThreadPoolExecutor POOL =
      new ScheduledThreadPoolExecutor(1, LoopThread::new) {
        private volatile long idleSince = System.nanoTime();
        private volatile boolean wasIdle;

        @Override
        protected void beforeExecute(Thread thread, Runnable task) {
          long now = System.nanoTime();
          CLOCK.tick(now);
          if (task instanceof Delayed timer) {
            Timings.taskStarts(-timer.getDelay(TimeUnit.NANOSECONDS));
          }
          wasIdle = now - idleSince > MIN_IDLE_NANOS;
        }

        @Override
        protected void afterExecute(Runnable task, @Nullable Throwable failure) {
          long now = System.nanoTime();
          if (wasIdle) {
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

  /**
   * Wakes the loop periodically, so that {@link AwakeClock} does not mistake idle time for a pause.
   */
  private static void stayAwake() {
    var unused = REPEATED.schedule(MAX_IDLE_NANOS, EventLoop::stayAwake);
  }

  private EventLoop() {}

  /** The execution context for dispatchers that have no threads of their own. */
  public static ExecutionContext context() {
    return ExecutionContext.fromExecutor(POOL);
  }

  /**
   * Returns monotonic nanoseconds, excluding any time during which this process was paused. Use it
   * to measure the silence of other members, never for a lease that this member holds.
   */
  public static long awakeNanos() {
    return CLOCK.at(System.nanoTime());
  }

  /** Returns the total CPU time of the loop's live threads, in nanoseconds. */
  public static long processorNanos() {
    ThreadMXBean times = ManagementFactory.getThreadMXBean();
    return THREADS.stream()
        .mapToLong(it -> Math.max(0, times.getThreadCpuTime(it.threadId())))
        .sum();
  }

  /** Runs a task after about this delay, or up to 20% earlier. The task must not block. */
  public static void later(Duration delay, Runnable task) {
    var unused = REPEATED.schedule(delay.toNanos(), task);
  }

  public static ScheduledThreadPoolExecutor timers() {
    return POOL;
  }

  /** The timers of repeated tasks. */
  static EarlyTimers repeated() {
    return REPEATED;
  }

  /**
   * Runs a task that blocks briefly. If it is called on the event loop, an extra thread runs the
   * other tasks in the meantime.
   */
  public static <T> T blocking(Supplier<T> task) {
    try {
      return package$.MODULE$.blocking(task::get);
    } catch (RuntimeException e) {
      throw e;
      // The Scala method declares a checked exception, but a Supplier cannot throw one.
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Gives the loop extra threads for a second, unless it has them already. A heartbeat passes
   * through a dozen actors, and on a single thread it would wait behind a burst's long tasks at
   * each of them.
   */
  public static void expectBurst() {
    if (HAS_BURST_THREADS.compareAndSet(false, true)) {
      addThreads(BURST_THREADS);
      later(BURST_DURATION, EventLoop::endBurst);
    }
  }

  private static void endBurst() {
    addThreads(-BURST_THREADS);
    HAS_BURST_THREADS.set(false);
  }

  private static void addThreads(int count) {
    synchronized (POOL) {
      POOL.setCorePoolSize(POOL.getCorePoolSize() + count);
    }
  }

  /** Registers an action that runs if the current task declares that it is about to block. */
  public static void beforeBlocking(Runnable action) {
    if (Thread.currentThread() instanceof LoopThread thread) {
      thread.beforeBlocking = action;
    }
  }

  private static final class LoopThread extends Thread implements BlockContext {
    private Runnable beforeBlocking = () -> {};

    LoopThread(Runnable task) {
      super(task, "actors");
      setDaemon(true);
    }

    @Override
    public void run() {
      THREADS.add(this);
      try {
        super.run();
      } finally {
        THREADS.remove(this);
      }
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
  }
}
