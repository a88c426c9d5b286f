package dev.regent.core.decision.state;

import dev.regent.core.values.Health;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * The problems of the local PostgreSQL server: failed probes and unexpected exits.
 *
 * @param since when its probes began to fail; empty while they succeed
 * @param last when a probe last failed
 * @param watched how long the probes have been failing without interruption
 * @param stopped whether its processes are suspended
 * @param exited whether it exited although this member had not told it to stop
 * @param killed whether this member's fence killed it
 * @param crashes its recent crashes
 * @param fault a fault of a server that still answers
 */
@RecordBuilder
public record DatabaseHealth(
    Optional<Moment> since,
    Optional<Moment> last,
    Duration watched,
    boolean stopped,
    String reason,
    boolean exited,
    boolean killed,
    Crashes crashes,
    ServerFault fault)
    implements DatabaseHealthBuilder.With {
  public static final DatabaseHealth NONE =
      DatabaseHealthBuilder.builder()
          .watched(Duration.ZERO)
          .reason("")
          .crashes(Crashes.NONE)
          .fault(ServerFault.NONE)
          .build();

  /**
   * The longest interval between two failed probes that counts toward the timeout. A longer
   * interval means that this node itself was suspended or got no CPU time, so the state of
   * PostgreSQL during that time is unknown.
   */
  private static final Duration LONGEST_GAP = Duration.ofSeconds(4);

  public DatabaseHealth probed(Health probed, Moment now) {
    DatabaseHealth next =
        switch (probed) {
          case Health.Well well -> healthy();
          case Health.Busy busy -> healthy(); // PostgreSQL answered with a reason, so it is alive.
          case Health.Faulty faulty -> healthy();
          case Health.Unresponsive(String why) -> unhealthy(why, false, now);
          case Health.Stopped(String why) -> unhealthy(why, true, now);
        };
    return next.withFault(fault.probed(probed, now));
  }

  private DatabaseHealth unhealthy(String why, boolean suspended, Moment now) {
    Duration gap = Durations.min(last.map(now::since).orElse(Duration.ZERO), LONGEST_GAP);
    return DatabaseHealthBuilder.from(this)
        .since(since.or(() -> Optional.of(now)))
        .last(Optional.of(now))
        .watched(watched.plus(gap))
        .stopped(suspended)
        .reason(why)
        .build();
  }

  /**
   * Whether PostgreSQL has to be killed: at once if its processes are suspended, otherwise when its
   * probes have failed for the timeout.
   */
  public boolean isFatalAfter(Duration timeout) {
    return stopped || watched.compareTo(timeout) > 0;
  }

  public DatabaseHealth seenExiting(Moment now) {
    return DatabaseHealthBuilder.from(this).exited(true).crashes(crashes.withCrashAt(now)).build();
  }

  /** Clears the failed probes, because all processes of the probed server have exited. */
  public DatabaseHealth ended() {
    return healthy().withFault(fault.serverRestarted());
  }

  private DatabaseHealth healthy() {
    return DatabaseHealthBuilder.from(this)
        .since(Optional.empty())
        .last(Optional.empty())
        .watched(Duration.ZERO)
        .stopped(false)
        .reason("")
        .build();
  }

  /** Describes a newly started server; only the crashes and the fault are remembered. */
  public DatabaseHealth started() {
    return NONE.withCrashes(crashes).withFault(fault.serverRestarted());
  }

  /** Whether PostgreSQL exited unexpectedly: neither this member nor its fence stopped it. */
  public boolean exitedUnexpectedly() {
    return exited && !killed;
  }
}
