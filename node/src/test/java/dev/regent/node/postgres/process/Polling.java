package dev.regent.node.postgres.process;

import dev.regent.node.runtime.Deadline;
import java.time.Duration;

/** Lets a test wait for a condition whose check may throw any exception. */
public final class Polling {
  private Polling() {}

  /** A condition whose check may fail. */
  @FunctionalInterface
  public interface Condition {
    boolean holds() throws Exception;
  }

  /** Returns whether the condition holds before the limit. */
  public static boolean until(Duration limit, Duration interval, Condition condition)
      throws Exception {
    return Deadline.after(limit).await(interval, condition::holds);
  }
}
