package dev.regent.node.postgres.copy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/**
 * Describes the progress of a clone. The size is measured at intervals, because there may be many
 * files.
 */
final class CloneProgress implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private final long all;
  private final Measure done;
  private final long start = System.nanoTime();
  private final Thread watch;
  private volatile String words = "";

  /** Measures how many bytes have arrived. */
  interface Measure {
    long bytes() throws IOException;
  }

  private CloneProgress(long all, Measure done) {
    this.all = all;
    this.done = done;
    this.watch = Thread.ofVirtual().name("clone-progress").unstarted(this::poll);
  }

  /** Begins to measure a clone of this size. */
  static CloneProgress begin(long all, Measure done) {
    CloneProgress progress = new CloneProgress(all, done);
    progress.watch.start();
    return progress;
  }

  String inWords() {
    return words;
  }

  private void poll() {
    try {
      while (true) {
        Thread.sleep(POLL_INTERVAL);
        try {
          words = inWords(done.bytes(), all, Duration.ofNanos(System.nanoTime() - start));
        } catch (IOException | UncheckedIOException e) {
          // A file was renamed meanwhile. The next measurement counts it.
        }
      }
    } catch (InterruptedException e) {
      // The clone is complete, or has failed.
    }
  }

  /**
   * Describes the progress in words. The final size may be larger, because new WAL is copied as
   * well.
   */
  static String inWords(long done, long all, Duration taken) {
    if (done >= all || done == 0) {
      return "%d MB".formatted(done >> 20);
    }
    long left = Math.round(taken.toSeconds() * ((double) (all - done) / done));
    return "%d of %d MB (%d %%), about %s left"
        .formatted(
            done >> 20, all >> 20, done * 100 / all, left < 120 ? left + " s" : left / 60 + " min");
  }

  @Override
  public void close() {
    watch.interrupt();
  }
}
