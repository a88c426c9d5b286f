package dev.regent.node.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of one cluster on the shared thread, in turn with those of other clusters. However
 * much one cluster has to do, another waits for one turn of it at most. Tasks run one after the
 * other, in their order, unless one of them blocks.
 */
public final class Lane implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(Lane.class);

  /** After this time the others have their turn. Most tasks take some microseconds. */
  private static final long TURN_NANOS = 500_000;

  private final ClusterLog log;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  /** Whether a turn runs or waits for the thread. */
  private final AtomicBoolean due = new AtomicBoolean();

  /** Creates a lane whose tasks log under this cluster's name. */
  public Lane(String cluster) {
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
      long end = System.nanoTime() + TURN_NANOS;
      Runnable task = tasks.poll();
      while (task != null) {
        run(task);
        task = over || System.nanoTime() > end ? null : tasks.poll();
      }
      EventLoop.beforeBlocking(() -> {});
      end();
    }

    private void run(Runnable task) {
      try {
        task.run();
      } catch (RuntimeException | Error e) { // The other tasks are not to blame.
        LOG.error("a task failed", e);
      }
    }

    /** A task that blocks may wait for one that comes after it. */
    private void end() {
      if (!over) {
        over = true;
        due.set(false);
        askForTurn();
      }
    }
  }
}
