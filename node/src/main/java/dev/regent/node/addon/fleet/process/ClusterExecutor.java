package dev.regent.node.addon.fleet.process;

import dev.regent.node.runtime.ClusterLog;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.EventLoop;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one cluster's tasks on the shared event loop. Clusters take short turns, so a busy cluster
 * delays another by one turn at most. An executor runs its tasks one at a time and in order, unless
 * a task blocks.
 */
public final class ClusterExecutor implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterExecutor.class);

  /** The length of a turn. Most tasks take only a few microseconds. */
  private static final Duration TURN = Duration.ofNanos(500_000);

  private final ClusterLog log;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  /** Whether a turn is running or is queued on the event loop. */
  private final AtomicBoolean due = new AtomicBoolean();

  /** Creates an executor whose tasks log under this cluster's name. */
  public ClusterExecutor(String cluster) {
    this.log = new ClusterLog(cluster);
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    askForTurn();
  }

  private void askForTurn() {
    if (!tasks.isEmpty() && due.compareAndSet(false, true)) {
      EventLoop.timers().execute(log.wrap(new Turn()));
    }
  }

  private final class Turn implements Runnable {
    private boolean over;

    @Override
    public void run() {
      EventLoop.beforeBlocking(this::end);
      Deadline deadline = Deadline.after(TURN);
      Runnable task = tasks.poll();
      while (task != null) {
        run(task);
        task = over || deadline.hasPassed() ? null : tasks.poll();
      }
      EventLoop.beforeBlocking(() -> {});
      end();
    }

    private void run(Runnable task) {
      try {
        task.run();
        // One failure must not keep the other tasks from running.
      } catch (RuntimeException | Error e) {
        LOG.error("internal error in a background task", e);
      }
    }

    /**
     * Ends the turn. This method is also called when a task is about to block. That task may be
     * waiting for a later task of this executor, which can run only in a new turn.
     */
    private void end() {
      if (!over) {
        over = true;
        due.set(false);
        askForTurn();
      }
    }
  }
}
