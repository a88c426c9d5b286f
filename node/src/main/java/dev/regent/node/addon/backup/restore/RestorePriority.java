package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.repository.Scratch;
import dev.regent.node.disk.Durable;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Gives an operator's restore priority over the restore tests on the same member, which use the
 * same disk. Each of them owns a {@link Scratch} directory, by which other processes notice it.
 */
record RestorePriority(Path folder) {
  private static final String RESTORE = "restore-";
  private static final String TEST = "test-";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** A test that has not ended after this time hangs, and the restore begins nevertheless. */
  private static final Duration TEST_EXIT_TIMEOUT = Duration.ofMinutes(2);

  /** Announces an operator's restore, until the result is closed. */
  Scratch beginRestore() throws IOException {
    return new Scratch(folder, RESTORE);
  }

  /** Announces a restore test, until the result is closed. */
  Scratch beginTest() throws IOException {
    return new Scratch(folder, TEST);
  }

  /** Waits until the tests have noticed a restore, and have freed their disk space. */
  void awaitEndOfTests(Consumer<String> progress) throws IOException, InterruptedException {
    if (!isRunning(TEST)) {
      return;
    }
    progress.accept("Canceling the restore test that is running on this member.");
    Deadline.after(TEST_EXIT_TIMEOUT).await(POLL_INTERVAL, () -> !isRunning(TEST));
  }

  /** Throws if a test must give way to a restore. */
  void requireNoRestore() throws IOException {
    if (isRunning(RESTORE)) {
      throw new TestPostponedException("regent restore is running on this member");
    }
  }

  /** Returns the disk space of the tests in bytes; 0 if it cannot be determined. */
  long usedByTests() {
    long bytes = 0;
    for (Path test : Scratch.find(folder, TEST)) {
      try {
        bytes += Durable.sizeOf(test);
      } catch (IOException | UncheckedIOException e) {
        // The test is deleting its files.
      }
    }
    return bytes;
  }

  private boolean isRunning(String purpose) throws IOException {
    if (Scratch.find(folder, purpose).isEmpty()) {
      return false;
    }
    Scratch.deleteAbandoned(folder);
    return !Scratch.find(folder, purpose).isEmpty();
  }
}
