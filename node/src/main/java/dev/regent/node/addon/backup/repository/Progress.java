package dev.regent.node.addon.backup.repository;

import dev.regent.node.runtime.Deadline;
import java.time.Duration;
import java.util.function.Consumer;

/** Passes on the progress of a long step, at most every few seconds. */
public final class Progress {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Consumer<String> listener;
  private final Deadline nextReport = Deadline.after(INTERVAL);
  private long advancedAt = System.nanoTime();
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
    if (nextReport.hasPassed() && !sentence.equals(reported)) {
      nextReport.renew();
      reported = sentence;
      listener.accept(sentence);
    }
  }
}
