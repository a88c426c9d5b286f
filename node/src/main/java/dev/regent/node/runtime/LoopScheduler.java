package dev.regent.node.runtime;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.event.LoggingAdapter;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * Runs an actor system's timers on the event loop. Pekko's own scheduler wakes up a hundred times a
 * second, whereas this one wakes only when a timer is due. Repeated tasks may run slightly early;
 * see {@link EarlyTimers}.
 */
public class LoopScheduler extends AbstractScheduler implements Closeable {
  private final Set<Task> waiting = ConcurrentHashMap.newKeySet();

  private volatile boolean closed;

  /** Pekko calls this constructor by reflection. */
  public LoopScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {}

  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
    refuseWhenClosed();
    Task once = new Task(task, false, executor);
    once.start(delay.toNanos());
    return once;
  }

  @Override
  public Cancellable scheduleWithFixedDelay(
      FiniteDuration initialDelay, FiniteDuration delay, Runnable task, ExecutionContext executor) {
    refuseWhenClosed();
    Repetition repetition = new Repetition(task, delay.toNanos(), executor);
    repetition.scheduleNext(initialDelay.toNanos());
    return repetition;
  }

  /** Implements a fixed rate as a fixed delay, because a node does not need exact rates. */
  @SuppressWarnings("deprecation") // Deprecated for callers, but Pekko still calls it.
  @Override
  public Cancellable schedule(
      FiniteDuration initialDelay,
      FiniteDuration interval,
      Runnable task,
      ExecutionContext executor) {
    if (interval.toNanos() <= 0) {
      throw new IllegalArgumentException("every %s is an endless loop".formatted(interval));
    }
    return scheduleWithFixedDelay(initialDelay, interval, task, executor);
  }

  /** Returns the delay before a repeated task runs again. Subclasses may lengthen it. */
  protected long pause(long configuredNanos) {
    return configuredNanos;
  }

  /** Runs all repeated tasks immediately. */
  public final void runRepeated() {
    // Take a snapshot, because each task adds its next run to the set.
    waiting.stream().filter(it -> it.repeated).toList().forEach(Task::run);
  }

  /** Runs a task again and again. As in Pekko's scheduler, a task that throws is not run again. */
  private final class Repetition implements Cancellable {
    private final Runnable task;
    private final long delay;
    private final ExecutionContext executor;
    private volatile Cancellable next = Cancellable.alreadyCancelled();
    private final AtomicBoolean cancelled = new AtomicBoolean();

    Repetition(Runnable task, long delay, ExecutionContext executor) {
      this.task = task;
      this.delay = delay;
      this.executor = executor;
    }

    void scheduleNext(long after) {
      Task run = new Task(this::run, true, executor);
      next = run;
      run.start(after);
      // Check the flags after the start, because another thread may set them at any time.
      if (cancelled.get() || closed) {
        run.end();
      }
    }

    private void run() {
      try {
        task.run();
      } catch (SchedulerException receiverHasStopped) {
        return;
      }
      scheduleNext(delay);
    }

    @Override
    public boolean cancel() {
      boolean first = !cancelled.getAndSet(true);
      next.cancel();
      return first;
    }

    @Override
    public boolean isCancelled() {
      return cancelled.get();
    }
  }

  /** Runs a task once. */
  private final class Task implements Cancellable {
    private final Runnable task;
    private final boolean repeated;
    private final ExecutionContext executor;
    private volatile Runnable stopTimer = () -> {};
    private volatile boolean cancelled;

    Task(Runnable task, boolean repeated, ExecutionContext executor) {
      this.task = task;
      this.repeated = repeated;
      this.executor = executor;
    }

    void start(long delay) {
      waiting.add(this);
      if (repeated) {
        stopTimer = EventLoop.repeated().schedule(pause(delay), this::run);
      } else {
        var timer = EventLoop.timers().schedule(this::run, delay, TimeUnit.NANOSECONDS);
        stopTimer = () -> timer.cancel(false);
      }
    }

    void run() {
      if (end()) {
        executor.execute(task);
      }
    }

    /** Stops the timer. Returns false if the task has already run or was cancelled. */
    boolean end() {
      stopTimer.run();
      return waiting.remove(this);
    }

    @Override
    public boolean cancel() {
      boolean first = end();
      cancelled |= first;
      return first;
    }

    @Override
    public boolean isCancelled() {
      return cancelled;
    }
  }

  private void refuseWhenClosed() {
    if (closed) {
      String reason = "the actor system has ended";
      throw new IllegalStateException(reason, new SchedulerException(reason));
    }
  }

  @Override
  public double maxFrequency() {
    return 1000;
  }

  /**
   * Runs the tasks that Pekko marks to run on close, even if they are not due. Cancels repeated
   * tasks, because a pending timer would keep the whole actor system in memory.
   */
  @Override
  public void close() {
    closed = true;
    waiting.stream()
        .filter(it -> it.task instanceof Scheduler.TaskRunOnClose && it.end())
        .forEach(it -> it.task.run());
    waiting.stream().filter(it -> it.repeated).forEach(Task::end);
  }
}
