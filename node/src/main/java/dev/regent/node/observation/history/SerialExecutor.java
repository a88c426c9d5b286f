package dev.regent.node.observation.history;

import dev.regent.node.runtime.ClusterLog;
import dev.regent.node.runtime.Threads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one after another on a pooled thread, which it holds only while tasks are queued. The
 * thread comes from a pool because starting a new one would take longer than most of the tasks.
 */
public final class SerialExecutor implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(SerialExecutor.class);

  private static final Executor THREADS = Threads.cachedPool("background", Duration.ofMinutes(1));

  private final Runnable work = ClusterLog.current().wrap(this::work);
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private final int maxQueued;
  private final Runnable skipped;
  private boolean working;

  /**
   * Creates an idle executor.
   *
   * @param maxQueued how many tasks may be queued
   * @param skipped runs instead of a task that does not fit into the queue
   */
  public SerialExecutor(int maxQueued, Runnable skipped) {
    this.maxQueued = maxQueued;
    this.skipped = skipped;
  }

  @Override
  public void execute(Runnable task) {
    if (!offer(task)) {
      skipped.run();
    }
  }

  private synchronized boolean offer(Runnable task) {
    if (waiting.size() >= maxQueued) {
      return false;
    }
    waiting.add(task);
    if (!working) {
      THREADS.execute(work);
      working = true;
    }
    return true;
  }

  private synchronized @Nullable Runnable next() {
    working = !waiting.isEmpty();
    return waiting.poll();
  }

  private void work() {
    for (Runnable task = next(); task != null; task = next()) {
      try {
        task.run();
      } catch (RuntimeException | Error e) { // One failed task must not stop the others.
        LOG.error("a background task failed", e);
      }
    }
  }
}
