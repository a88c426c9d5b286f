package dev.regent.node.history;

import dev.regent.node.runtime.ClusterLog;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one after the other, on a thread that it borrows while there are some. To start a
 * thread takes longer than most of them.
 */
public final class Background implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(Background.class);

  private static final Executor THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("background").factory());

  private final Runnable work = ClusterLog.current().wrap(this::work);
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private final int most;
  private final Runnable skipped;
  private boolean working;

  /**
   * Has no thread yet.
   *
   * @param most how many tasks may wait
   * @param skipped runs instead of a task that exceeds this number
   */
  public Background(int most, Runnable skipped) {
    this.most = most;
    this.skipped = skipped;
  }

  @Override
  public void execute(Runnable task) {
    if (!offer(task)) {
      skipped.run();
    }
  }

  private synchronized boolean offer(Runnable task) {
    if (waiting.size() >= most) {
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
      } catch (RuntimeException | Error e) { // The other tasks are not to blame.
        LOG.error("a task failed", e);
      }
    }
  }
}
