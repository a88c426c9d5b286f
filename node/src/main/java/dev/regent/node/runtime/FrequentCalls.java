package dev.regent.node.runtime;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/**
 * Runs blocking calls that a node makes several times a second. It uses platform threads, because
 * on a virtual thread each response would wake three threads instead of one.
 */
public final class FrequentCalls {
  private static final ExecutorService THREADS = Threads.cachedPool("calls", Duration.ofSeconds(5));

  private FrequentCalls() {}

  /** Starts a call immediately, without queueing. Cancel the returned future to interrupt it. */
  public static Future<?> run(Runnable call) {
    return THREADS.submit(call);
  }
}
