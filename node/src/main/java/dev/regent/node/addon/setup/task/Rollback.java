package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Undoes a change that fails, or that the operator interrupts with Ctrl-C or a signal. */
final class Rollback {
  private final Thread worker = Thread.currentThread();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private boolean isUndoing;

  private Rollback() {}

  interface Step {
    void run() throws IOException;
  }

  static void onFailure(Step change, Step undo) throws IOException {
    Rollback rollback = new Rollback();
    Runnable cancelHook = Threads.onShutdown("rollback", rollback::onSignal);
    try {
      change.run();
    } catch (IOException | RuntimeException e) {
      rollback.beginUndo();
      undoAfter(e, undo);
      throw e;
    } finally {
      rollback.ended.complete(null);
      cancelHook.run();
    }
  }

  /** The JVM exits when its shutdown hooks return, so this one waits for the rollback. */
  private void onSignal() {
    synchronized (this) {
      // Ctrl-C also ends the program that is running, so the rollback may already have begun.
      if (!isUndoing) {
        worker.interrupt();
      }
    }
    ended.join();
  }

  private synchronized void beginUndo() {
    isUndoing = true;
    var unused = Thread.interrupted(); // The rollback must be able to wait for programs.
  }

  private static void undoAfter(Exception failure, Step undo) {
    try {
      undo.run();
    } catch (IOException | SetupException e) {
      throw new SetupException(
          "%s\nThe changes could not be undone: %s\nFix that, then run regent setup --undo",
          Failures.describe(failure), Failures.describe(e));
    }
  }
}
