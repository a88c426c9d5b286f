package dev.regent.node.instance.health;

import dev.regent.node.disk.Durable;
import dev.regent.node.instance.process.Calls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Checks whether the WAL disk accepts writes. Used when no session is available to test that. */
final class DiskCheck {
  /** After this time a write is abandoned. */
  private static final Duration TIMEOUT = Duration.ofDays(1);

  private final Path file;
  private CompletableFuture<Void> write = CompletableFuture.completedFuture(null);
  private boolean isLate;

  DiskCheck(Path wal) {
    this.file = wal.resolve("regent.probe");
  }

  /**
   * Returns whether a test write succeeds before the deadline. If the write hangs, the next call
   * waits for the same write instead of starting another, and succeeds if it has finished.
   */
  boolean testWrite(Duration deadline) throws InterruptedException {
    if (isLate && write.isDone() && !write.isCompletedExceptionally()) {
      isLate = false;
      return true; // The disk is slow, but it works.
    }
    isLate = false;
    if (write.isDone()) {
      write = Calls.run("testing writes to the WAL disk", TIMEOUT, () -> Durable.write(file, ""));
    }
    try {
      write.get(deadline.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      isLate = true;
      return false;
    }
  }
}
