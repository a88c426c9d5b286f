package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.observation.environment.Stall;
import dev.regent.node.observation.environment.Stall.Kind;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reports the pauses and lapses of the last week that the current lease does not cover, and
 * suggests a lease that does. They are hints, unless they have caused failovers on several days.
 *
 * @param hasProcessFence whether this member's fence is unable to hold sessions
 */
public record Stalls(
    Supplier<List<Stall>> stalls,
    Supplier<Duration> lease,
    Supplier<Duration> heartbeatInterval,
    boolean hasProcessFence)
    implements Check {
  /** Failovers on fewer days may be tests, or a single incident. */
  private static final int DAYS_FOR_A_WARNING = 3;

  private static final Duration SLOW_FSYNC = Duration.ofSeconds(1);

  @Override
  public List<Finding> findings() {
    List<Stall> all = stalls.get();
    Uncovered uncovered = new Uncovered(all, lease.get(), heartbeatInterval.get());
    return Stream.of(uncovered.pauses(), uncovered.lapses(hasProcessFence), slowDisk(all))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<Finding> slowDisk(List<Stall> all) {
    StallSeries slow = StallSeries.of(all, Kind.FSYNC).atLeast(SLOW_FSYNC);
    return slow.days() < 2
        ? Optional.empty()
        : Optional.of(
            Finding.hint(
                ProblemCode.DISK_SLOW,
                "a small synchronous write took " + slow.describe(),
                "check whether snapshots, backups or other programs stall the disk at these times"));
  }

  /** The stalls that are too long for the lease. */
  private static final class Uncovered {
    private final StallSeries pauses;
    private final StallSeries jumps;
    private final StallSeries failoversAfterPause;
    private final StallSeries failoversAfterLapse;
    private final StallSeries lapses;
    private final String suggested;

    Uncovered(List<Stall> all, Duration lease, Duration heartbeatInterval) {
      // A pause can begin just before a heartbeat is due, when the lease is one interval old.
      Duration tolerated = lease.minus(heartbeatInterval);
      pauses = StallSeries.of(all, Kind.PAUSE).atLeast(tolerated);
      failoversAfterPause = StallSeries.of(all, Kind.FAILOVER_AFTER_PAUSE).atLeast(lease);
      failoversAfterLapse = StallSeries.of(all, Kind.FAILOVER_AFTER_LAPSE).atLeast(lease);
      lapses = StallSeries.of(all, Kind.LAPSE, Kind.FAILOVER_AFTER_LAPSE).atLeast(lease);
      // A single jump is usually the time synchronization after a boot.
      StallSeries jumped = StallSeries.of(all, Kind.CLOCK_JUMP).atLeast(tolerated);
      jumps =
          jumped.days() > 1 || !failoversAfterPause.isEmpty() ? jumped : new StallSeries(List.of());
      long needed =
          Math.max(
              Math.max(pauses.longestMillis(), jumps.longestMillis())
                  + heartbeatInterval.toMillis(),
              Math.max(failoversAfterPause.longestMillis(), lapses.longestMillis()));
      // The margin of one half keeps the same stall from becoming a near miss.
      suggested = Math.ceilDiv(needed * 3 / 2, 1000) + "s";
    }

    Optional<Finding> pauses() {
      List<String> parts = new ArrayList<>();
      if (!pauses.isEmpty()) {
        parts.add("the node paused for " + pauses.describe());
      }
      if (!jumps.isEmpty()) {
        parts.add("the machine was suspended, or its clock jumped, for " + jumps.describe());
      }
      long failovers = failoversAfterPause.count();
      if (failovers > 0) {
        parts.add(
            "it was replaced as the primary %s because of a pause".formatted(times(failovers)));
      }
      if (parts.isEmpty()) {
        return Optional.empty();
      }
      parts.add(
          failovers > 0
              ? "with timing.lease = %s there would have been no failover".formatted(suggested)
              : "such a pause can make the lease expire");
      return Optional.of(finding(ProblemCode.NODE_PAUSES, parts, failoversAfterPause));
    }

    Optional<Finding> lapses(boolean hasProcessFence) {
      long failovers = failoversAfterLapse.count();
      if (lapses.count() < 2 && failovers == 0) {
        return Optional.empty();
      }
      List<String> parts = new ArrayList<>();
      parts.add(
          "its lease as the primary expired %s, because no majority renewed it for %s"
              .formatted(times(lapses.count()), lapses.describe()));
      if (failovers > 0) {
        parts.add("a failover followed " + times(failovers));
      }
      if (hasProcessFence) {
        parts.add("all sessions ended, because the process fence cannot hold them");
      }
      parts.add("timing.lease = %s would not have expired".formatted(suggested));
      return Optional.of(finding(ProblemCode.LEASE_LAPSES, parts, failoversAfterLapse));
    }

    private Finding finding(ProblemCode code, List<String> parts, StallSeries failovers) {
      return Finding.of(
              code,
              failovers.days() >= DAYS_FOR_A_WARNING ? Tone.WARNING : Tone.GOOD,
              String.join("; ", parts),
              "",
              ("check for snapshots, live migrations, network changes, load peaks and CPU limits at these"
                      + " times, or run regent config set timing.lease %s")
                  .formatted(suggested))
          .withDetails(Map.of("lease", suggested));
    }

    private static String times(long count) {
      return count == 1 ? "once" : count + " times";
    }
  }
}
