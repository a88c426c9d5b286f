package dev.regent.core.decision.state;

import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.status.WaitReason;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;

/**
 * A large amount of WAL that this standby has received but not replayed, and the rate of its
 * replay.
 *
 * @param end the end of the received WAL
 * @param receivedAt when {@code end} last advanced
 * @param advancedAt when {@code replayed} last advanced
 * @param measuredFrom the replayed position at {@code measuredSince}, from which the rate follows
 */
public record Backlog(
    Lsn end,
    Moment receivedAt,
    Lsn replayed,
    Moment advancedAt,
    Lsn measuredFrom,
    Moment measuredSince) {
  /** Less WAL than this is no backlog. It may be just the first part of an incomplete record. */
  private static final long SMALLEST = 1 << 20;

  /** Replay that has not advanced for this long is paused or blocked. */
  private static final Duration STALL = Duration.ofSeconds(2);

  /** The rate is measured over at least the first of these times, and at most the second. */
  private static final Duration SHORTEST_MEASUREMENT = Duration.ofMillis(500);

  private static final Duration LONGEST_MEASUREMENT = Duration.ofSeconds(30);

  /** Adds a poll. A backlog ends when little is left and replay no longer advances. */
  static Optional<Backlog> seen(Optional<Backlog> before, ReplicationView view, Moment now) {
    if (!view.inRecovery() || view.replayed().equals(Lsn.ZERO)) {
      return Optional.empty();
    }
    boolean isLarge = view.lsn().bytesAfter(view.replayed()) > SMALLEST;
    if (before.isEmpty()) {
      return isLarge
          ? Optional.of(new Backlog(view.lsn(), now, view.replayed(), now, view.replayed(), now))
          : Optional.empty();
    }
    return before
        .filter(
            it -> isLarge || (view.replayed().isAfter(it.replayed) && !view.lsn().isAfter(it.end)))
        .map(it -> it.seen(view, now));
  }

  private Backlog seen(ReplicationView view, Moment now) {
    // Forgetting the older half of the measurement lets the estimate follow a change of the rate.
    boolean forgets = measuredSince.isOlderThan(LONGEST_MEASUREMENT, now);
    return new Backlog(
        view.lsn(),
        view.lsn().isAfter(end) ? now : receivedAt,
        view.replayed(),
        view.replayed().isAfter(replayed) ? now : advancedAt,
        forgets
            ? new Lsn(measuredFrom.value() + replayed.bytesAfter(measuredFrom) / 2)
            : measuredFrom,
        forgets
            ? measuredSince.plus(Durations.fraction(now.since(measuredSince), 1, 2))
            : measuredSince);
  }

  public boolean isStalled(Moment now) {
    return advancedAt.isOlderThan(STALL, now);
  }

  /** Whether replay has advanced recently. */
  public boolean isReplaying(Moment now) {
    return replayed.isAfter(measuredFrom) && !isStalled(now);
  }

  /** How long the replay will take; empty while it is stalled or its rate is unknown. */
  public Optional<Duration> remaining(Moment now) {
    if (!isReplaying(now) || measuredSince.isNewerThan(SHORTEST_MEASUREMENT, now)) {
      return Optional.empty();
    }
    double share = (double) end.bytesAfter(replayed) / replayed.bytesAfter(measuredFrom);
    long nanos = (long) (share * advancedAt.since(measuredSince).toNanos());
    return Optional.of(Durations.min(Duration.ofNanos(nanos), Duration.ofDays(1)));
  }

  /** Describes the wait of this member for its replay. */
  public Delay delay(MemberId me, Moment since, Moment now) {
    return new Delay(
        WaitReason.REPLAY,
        me,
        "the replay of the WAL that it has received",
        since,
        remaining(now).map(now::plus));
  }
}
