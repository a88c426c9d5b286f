package dev.regent.writer.load.postgres;

import java.time.Duration;

/** What the client knows about one row. */
public sealed interface Outcome {

  /**
   * The row was committed without a warning. {@code nanos} is {@link System#nanoTime} at that
   * moment.
   */
  record Acknowledged(long atMillis, long nanos, Duration latency) implements Outcome {}

  /** The row was rejected before any commit. */
  record Failed(String reason, boolean sessionLasts) implements Outcome {}

  /** The client does not know whether the row was committed. */
  record Unknown(String reason, boolean sessionLasts) implements Outcome {}
}
