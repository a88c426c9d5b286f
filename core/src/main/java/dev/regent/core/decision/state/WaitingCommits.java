package dev.regent.core.decision.state;

import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Estimates how long the oldest commit has been waiting for one standby. PostgreSQL does not show
 * that, so the primary's position is sampled while commits wait.
 *
 * @param samples the positions that the standby has not confirmed yet, oldest first
 */
public record WaitingCommits(List<Sample> samples) {
  static final WaitingCommits NONE = new WaitingCommits(List.of());

  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);

  /** A standby outside the in-sync set can lag for days. */
  private static final int MAX_SAMPLES = 600;

  /** The end of the primary's WAL at one poll. */
  public record Sample(Lsn lsn, Moment at) {}

  public WaitingCommits {
    samples = List.copyOf(samples);
  }

  WaitingCommits seen(ReplicationView.Standby session, Lsn end, Moment now) {
    if (!session.isAwaited() || !end.isAfter(session.confirmed())) {
      return NONE;
    }
    List<Sample> next = new ArrayList<>(samples);
    next.removeIf(it -> !it.lsn().isAfter(session.confirmed()));
    if (next.isEmpty()
        || (next.size() < MAX_SAMPLES
            && end.isAfter(next.getLast().lsn())
            && next.getLast().at().isOlderThan(SAMPLE_INTERVAL, now))) {
      next.add(new Sample(end, now));
    }
    return new WaitingCommits(next);
  }

  /** When the oldest commit began to wait; empty if none waits. */
  Optional<Moment> since() {
    return samples.stream().findFirst().map(Sample::at);
  }
}
