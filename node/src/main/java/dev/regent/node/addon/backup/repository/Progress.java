package dev.regent.node.addon.backup.repository;

import java.time.Duration;
import java.util.function.Consumer;

/** Passes on the progress of a long step, at most every few seconds. */
public final class Progress {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Consumer<String> listener;
  private long reportedAt = System.nanoTime();
  private long advancedAt = reportedAt;
  private String reported = "";

  public Progress(Consumer<String> listener) {
    this.listener = listener;
  }

  /** Returns the time since the last call of {@link #report}, or since the step began. */
  synchronized Duration silence() {
    return Duration.ofNanos(System.nanoTime() - advancedAt);
  }

  public synchronized void report(String sentence) {
    advancedAt = System.nanoTime();
    if (System.nanoTime() - reportedAt >= INTERVAL.toNanos() && !sentence.equals(reported)) {
      reportedAt = System.nanoTime();
      reported = sentence;
      listener.accept(sentence);
    }
  }
}
