package dev.regent.node.observation.environment;

import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * Detects pauses of this process from the tasks that the event loop runs anyway, so it needs no
 * timer. A pause shows as a task that starts late. If the machine was suspended together with its
 * monotonic clock, the pause shows only as a jump of the wall clock.
 */
final class PauseDetector {
  /** Shorter delays are common on a busy machine, and the default lease covers them easily. */
  static final long MIN_NANOS = Duration.ofMillis(250).toNanos();

  private static final int MAX_RECENT = 16;

  /**
   * A pause, in values of the monotonic clock.
   *
   * @param unseen the time that passed while the monotonic clock was stopped
   */
  record Pause(long begin, long end, long unseen) {}

  private final LongSupplier monotonic;
  private final LongSupplier wallMillis;
  private final ObjLongConsumer<Stall.Kind> detected;
  private volatile List<Pause> recent = List.of();
  private boolean started;
  private long lastTask;

  /** An upper bound for the difference between the two clocks at the last task. */
  private long offset;

  PauseDetector(
      LongSupplier monotonic, LongSupplier wallMillis, ObjLongConsumer<Stall.Kind> detected) {
    this.monotonic = monotonic;
    this.wallMillis = wallMillis;
    this.detected = detected;
  }

  /** Notes that the event loop starts a task, which has been due for this many nanoseconds. */
  synchronized void taskStarts(long lateNanos) {
    // The monotonic clock is read twice, so that a pause between two readings is not a jump.
    long now = monotonic.getAsLong();
    long wall = wallMillis.getAsLong() * 1_000_000;
    long jump = wall - monotonic.getAsLong() - offset;
    // After a pause every queued task is late, but only the first one follows a gap.
    long paused = Math.min(lateNanos, now - lastTask);
    if (started && paused >= MIN_NANOS) {
      remember(new Pause(now - paused, now, 0));
      detected.accept(Stall.Kind.PAUSE, paused);
    }
    if (started && jump >= MIN_NANOS) {
      remember(new Pause(now, now, jump));
      detected.accept(Stall.Kind.CLOCK_JUMP, jump);
    }
    started = true;
    lastTask = now;
    offset = wall - now;
  }

  private void remember(Pause pause) {
    recent = Stream.concat(Stream.of(pause), recent.stream()).limit(MAX_RECENT).toList();
  }

  /** Returns the latest pauses. */
  List<Pause> recent() {
    return recent;
  }
}
