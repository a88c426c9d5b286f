package dev.regent.node.addon.backup.repository;

import dev.regent.node.runtime.Deadline;
import java.time.Duration;
import java.util.function.Consumer;

/** Passes on the progress of a long step, at most every few seconds. */
public final class Progress {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Consumer<String> listener;
  private final Deadline nextReport = Deadline.after(INTERVAL);
  private String reported = "";

  public Progress(Consumer<String> listener) {
    this.listener = listener;
  }

  public synchronized void report(String sentence) {
    if (nextReport.hasPassed() && !sentence.equals(reported)) {
      nextReport.renew();
      reported = sentence;
      listener.accept(sentence);
    }
  }
}
