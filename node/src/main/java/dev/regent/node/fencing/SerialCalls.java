package dev.regent.node.fencing;

import dev.regent.node.runtime.FrequentCalls;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs the calls of a fence one at a time, on background threads. Unlike calls to PostgreSQL, these
 * calls have no deadline, because there is no safe way to give up on one. Interrupting a call could
 * leave incomplete rules. Letting it run alongside the next call could reopen access that was just
 * blocked.
 */
final class SerialCalls {
  private final ReentrantLock lock = new ReentrantLock();

  @FunctionalInterface
  interface Action {
    void run() throws Exception;
  }

  CompletionStage<Void> run(String what, Action action) {
    return call(
        what,
        () -> {
          action.run();
          return null;
        });
  }

  /**
   * Runs a call. A failure becomes a {@link FenceException} whose message begins with {@code what}.
   */
  <T> CompletionStage<T> call(String what, Callable<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    var unused =
        FrequentCalls.run(
            () -> {
              lock.lock();
              try {
                result.complete(work.call());
              } catch (Throwable failure) {
                result.completeExceptionally(
                    new FenceException(what + ": " + failure.getMessage(), failure));
              } finally {
                lock.unlock();
              }
            });
    return result;
  }
}
