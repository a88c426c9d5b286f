package dev.regent.docker;

import dev.regent.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * How long a first start took.
 *
 * @param redundant until the standby streamed and was recorded in sync
 * @param returned until {@code docker compose up --wait} returned
 */
record Startup(Duration redundant, Duration returned) {
  private static final Duration DEADLINE = Duration.ofMinutes(5);

  /** Polls less often, because starting members are busy. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** Starts all members and waits for both conditions. */
  static Startup measure(Compose compose, BooleanSupplier redundant) {
    Path log = Output.file("logs", "up.log");
    long begin = System.nanoTime();
    Process up = compose.start(log, log, "up", "--wait");
    new Await(POLL_INTERVAL)
        .until("redundant after the first start", DEADLINE, redundant::getAsBoolean);
    Startup startup = new Startup(since(begin), ended(up, begin));
    Output.measured("first start until redundant", startup.redundant());
    Output.measured("first start until up --wait returned", startup.returned());
    return startup;
  }

  private static Duration ended(Process up, long begin) {
    try {
      if (!up.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS) || up.exitValue() != 0) {
        throw new AssertionError("docker compose up --wait did not succeed: see logs/up.log");
      }
      return since(begin);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private static Duration since(long begin) {
    return Duration.ofNanos(System.nanoTime() - begin);
  }
}
