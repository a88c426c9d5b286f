package dev.regent.node.decision.state;

import dev.regent.node.values.Health;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * What is wrong with the local PostgreSQL, according to its probes and its exit.
 *
 * @param since when its probes began to fail; empty while they succeed
 * @param last when a probe last failed
 * @param watched for how many nanoseconds the probes have failed in a row
 * @param stopped whether its processes are suspended
 * @param exited whether it exited without an order of this member
 * @param killed whether this member's fence killed it
 * @param crashes its recent crashes
 */
@RecordBuilder
public record DatabaseHealth(
    Optional<Long> since,
    long last,
    long watched,
    boolean stopped,
    String reason,
    boolean exited,
    boolean killed,
    Crashes crashes) {
  public static final DatabaseHealth NONE =
      new DatabaseHealth(Optional.empty(), 0, 0, false, "", false, false, Crashes.NONE);

  /**
   * A longer gap between two probes means that this node itself was suspended or had no processor
   * time. Nothing is known about PostgreSQL during that gap, so it does not count.
   */
  private static final long LONGEST_GAP_NANOS = 4_000_000_000L;

  public DatabaseHealth probed(Health probed, long now) {
    return switch (probed) {
      case Health.Well well -> healthy();
      case Health.Busy busy -> healthy(); // PostgreSQL answered with a reason, so it is alive.
      case Health.Unresponsive(String why) -> unhealthy(why, false, now);
      case Health.Stopped(String why) -> unhealthy(why, true, now);
    };
  }

  private DatabaseHealth unhealthy(String why, boolean suspended, long now) {
    long gap = since.isPresent() ? Math.min(now - last, LONGEST_GAP_NANOS) : 0;
    return DatabaseHealthBuilder.from(this)
        .since(since.or(() -> Optional.of(now)))
        .last(now)
        .watched(watched + gap)
        .stopped(suspended)
        .reason(why)
        .build();
  }

  /**
   * Whether PostgreSQL has to be killed: at once if its processes are suspended, otherwise when its
   * probes have failed for the timeout.
   */
  public boolean isFatalAfter(Duration timeout) {
    return stopped || watched > timeout.toNanos();
  }

  public DatabaseHealth seenExiting(long now) {
    return DatabaseHealthBuilder.from(this).exited(true).crashes(crashes.another(now)).build();
  }

  public DatabaseHealth seenKilled() {
    return DatabaseHealthBuilder.from(this).killed(true).build();
  }

  /** Forgets failed probes, because all processes of that server have ended. */
  public DatabaseHealth ended() {
    return healthy();
  }

  private DatabaseHealth healthy() {
    return DatabaseHealthBuilder.from(this)
        .since(Optional.empty())
        .last(0)
        .watched(0)
        .stopped(false)
        .reason("")
        .build();
  }

  /** Describes a newly started server; only the count of crashes is kept. */
  public DatabaseHealth started() {
    return new DatabaseHealth(Optional.empty(), 0, 0, false, "", false, false, crashes);
  }

  /** Whether PostgreSQL exited by itself: neither this member nor its fence stopped it. */
  public boolean exitedUnexpectedly() {
    return exited && !killed;
  }
}
