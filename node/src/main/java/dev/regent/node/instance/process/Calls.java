package dev.regent.node.instance.process;

import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.StartFailedException;
import dev.regent.node.postgres.values.SupersededException;
import dev.regent.node.runtime.EventLoop;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.FrequentCalls;
import dev.regent.node.runtime.Threads;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Runs each call on its own thread, and interrupts it at its deadline, so that a server that hangs
 * does not block other calls.
 */
public final class Calls {
  private Calls() {}

  @FunctionalInterface
  public interface Action {
    void run() throws Exception;
  }

  /**
   * Runs a call. A failure becomes a {@link PostgresException} whose message begins with {@code
   * what}.
   */
  public static <T> CompletableFuture<T> call(String what, Duration deadline, Callable<T> work) {
    return call(
        what, deadline, work, task -> Threads.virtual("postgres: " + what, task)::interrupt);
  }

  /** Like {@link #call}, but on a pooled thread, for calls that are made frequently. */
  public static <T> CompletableFuture<T> repeat(String what, Duration deadline, Callable<T> work) {
    return call(
        what,
        deadline,
        work,
        task -> {
          Future<?> running = FrequentCalls.run(task);
          return () -> running.cancel(true);
        });
  }

  /**
   * Runs a call.
   *
   * @param start starts the task and returns an action that interrupts it
   */
  private static <T> CompletableFuture<T> call(
      String what, Duration deadline, Callable<T> work, Function<Runnable, Runnable> start) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable interrupt =
        start.apply(
            () -> {
              try {
                result.complete(work.call());
              } catch (Throwable failure) {
                result.completeExceptionally(explain(what, failure));
              }
            });
    Runnable expire =
        () -> {
          result.completeExceptionally(
              new PostgresException(
                  what + ": timed out after " + deadline.toMillis() + " ms",
                  new TimeoutException()));
          interrupt.run();
        };
    // Setting and canceling a timer of the event loop wakes no thread, unlike orTimeout.
    Future<?> timer =
        EventLoop.timers()
            .schedule(
                () -> Threads.virtual("timeout", expire),
                deadline.toMillis(),
                TimeUnit.MILLISECONDS);
    var unused = result.whenComplete((value, failure) -> timer.cancel(false));
    return result;
  }

  public static CompletableFuture<Void> run(String what, Duration deadline, Action work) {
    return call(
        what,
        deadline,
        () -> {
          work.run();
          return null;
        });
  }

  private static RuntimeException explain(String what, Throwable failure) {
    return switch (failure) {
      case SupersededException overtaken -> overtaken;
      case StartFailedException exit -> exit; // The status quotes PostgreSQL's own words.
      default -> new PostgresException(what + ": " + Failures.describe(failure), failure);
    };
  }
}
