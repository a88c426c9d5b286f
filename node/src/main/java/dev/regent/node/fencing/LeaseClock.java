package dev.regent.node.fencing;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The clock that the node and its guard share, with an alarm. */
interface LeaseClock {
  long nanos();

  void at(long nanos, Runnable alarm);

  /** The real clock, which uses {@link System#nanoTime}. */
  final class OfTheSystem implements LeaseClock {
    @Override
    public long nanos() {
      return System.nanoTime();
    }

    @Override
    public void at(long nanos, Runnable alarm) {
      Executor then =
          CompletableFuture.delayedExecutor(
              Math.max(0, nanos - System.nanoTime()), TimeUnit.NANOSECONDS, Runnable::run);
      then.execute(alarm);
    }
  }
}
