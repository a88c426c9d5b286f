package dev.regent.node.runtime;

import java.util.concurrent.Future;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs blocking calls that a node makes several times a second. It uses platform threads, because
 * on a virtual thread each response would wake three threads instead of one.
 */
public final class FrequentCalls {
  private static final long KEEP_ALIVE_SECONDS = 5;

  private static final ThreadPoolExecutor THREADS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          KEEP_ALIVE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().daemon().name("calls").factory());

  private FrequentCalls() {}

  /** Starts a call immediately, without queueing. Cancel the returned future to interrupt it. */
  public static Future<?> run(Runnable call) {
    return THREADS.submit(call);
  }
}
