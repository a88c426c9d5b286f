package dev.regent.node.instance.copy;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Describes the progress of a clone, and cancels a clone that makes none. The size is measured at
 * intervals, because there may be many files.
 */
final class CloneProgress {

  /** The time without progress after which the status mentions it. */
  private static final Duration STALL_NOTICE = Duration.ofMinutes(2);

  /**
   * The time without progress after which the clone is cancelled. It is long, because no data
   * arrives during the source's checkpoint and the final fsync.
   */
  static final Duration STALL_LIMIT = Duration.ofHours(1);

  private final long all;
  private final Measure done;
  private final Runnable cancel;
  private final long start = System.nanoTime();

  private volatile String words = "";
  private volatile boolean stalled;
  private volatile Duration idleFor = Duration.ZERO;
  private long most;
  private Duration lastGrowth = Duration.ZERO;

  /** Measures how many bytes have arrived. */
  interface Measure {
    long bytes() throws IOException;
  }

  CloneProgress(long all, Measure done, Runnable cancel) {
    this.cancel = cancel;
    this.all = all;
    this.done = done;
  }

  String describe() {
    return words;
  }

  /** Reports that no data has arrived for some minutes. */
  Optional<Finding> problem() {
    Duration idle = idleFor;
    return idle.compareTo(STALL_NOTICE) < 0
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                    ProblemCode.CLONE_STALLED,
                    ClusterStatus.Tone.WARNING,
                    "its clone makes no progress",
                    "this member cannot take over; Regent starts another attempt after an hour",
                    "check the network link and the disks of this member and of the source, and"
                        + " whether a checkpoint is running on the source")
                .since(Optional.of(idle.toMillis())));
  }

  /** Whether the clone was cancelled because it made no progress. */
  boolean hasStalled() {
    return stalled;
  }

  /** Records how many bytes had arrived at the given time after the start of the clone. */
  void measured(long bytes, Duration elapsed) {
    if (bytes > most) {
      most = bytes;
      lastGrowth = elapsed;
    }
    Duration idle = elapsed.minus(lastGrowth);
    idleFor = idle;
    words =
        idle.compareTo(STALL_NOTICE) < 0
            ? describe(bytes, all, elapsed)
            : "%d MB, no progress for %d min".formatted(bytes >> 20, idle.toMinutes());
    if (idle.compareTo(STALL_LIMIT) >= 0) {
      stalled = true;
      cancel.run();
    }
  }

  void measure() {
    try {
      measured(done.bytes(), Duration.ofNanos(System.nanoTime() - start));
    } catch (IOException | UncheckedIOException e) {
      // A file was renamed meanwhile. The next measurement counts it.
    }
  }

  /**
   * Describes the progress in words. The final size may be larger, because new WAL is copied as
   * well.
   */
  static String describe(long done, long all, Duration taken) {
    if (done >= all || done == 0) {
      return "%d MB".formatted(done >> 20);
    }
    long left = Math.round(taken.toSeconds() * ((double) (all - done) / done));
    return "%d of %d MB (%d %%), about %s left"
        .formatted(
            done >> 20, all >> 20, done * 100 / all, left < 120 ? left + " s" : left / 60 + " min");
  }
}
