package dev.regent.node.instance;

import dev.regent.node.postgres.values.SupersededException;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;

/**
 * Tracks the threads that start PostgreSQL. A cancelled start keeps changing files until it notices
 * the cancellation, so the data directory must not be replaced before then.
 */
final class Starts {
  private final ReadWriteLock running = new ReentrantReadWriteLock();

  /**
   * Runs a start. The failure of a cancelled start is not reported, because it would be mistaken
   * for that of the next one.
   */
  <T> T run(BooleanSupplier isCurrent, Callable<T> start) throws Exception {
    running.readLock().lockInterruptibly();
    try {
      if (isCurrent.getAsBoolean()) {
        return start.call();
      }
    } catch (Exception e) {
      if (isCurrent.getAsBoolean()) {
        throw e;
      }
    } finally {
      running.readLock().unlock();
    }
    throw new SupersededException("the start");
  }

  /** Waits until no start is running. */
  void awaitEnd() throws InterruptedException {
    running.writeLock().lockInterruptibly();
    running.writeLock().unlock();
  }
}
