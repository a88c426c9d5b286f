package dev.regent.writer.load.postgres;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Runs each blocking JDBC call on its own virtual thread. Calls are never interrupted, because a
 * late acknowledgement of a commit is still evidence.
 */
final class Calls {
  private static final ExecutorService THREADS =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("jdbc-", 0).factory());

  private Calls() {}

  interface Call<T> {
    T run() throws SQLException;
  }

  static <T> CompletableFuture<T> start(Call<T> call) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return call.run();
          } catch (SQLException e) {
            throw new CompletionException(e);
          }
        },
        THREADS);
  }

  /** Returns the result of the call, or fails at the deadline. The call itself keeps running. */
  static <T> CompletableFuture<T> within(Duration deadline, CompletableFuture<T> call) {
    return call.copy().orTimeout(deadline.toNanos(), TimeUnit.NANOSECONDS);
  }

  static void background(Runnable task) {
    THREADS.execute(task);
  }

  /** Returns the failure of a call without the wrapper that a future adds. */
  static Throwable unwrapped(Throwable thrown) {
    return thrown instanceof CompletionException && thrown.getCause() != null
        ? thrown.getCause()
        : thrown;
  }
}
