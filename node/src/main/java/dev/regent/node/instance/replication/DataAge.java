package dev.regent.node.instance.replication;

import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;

/**
 * Measures how old a standby's data may be, whether its WAL is late, missing or not replayed: it is
 * the time since the standby heard of a position that it has now replayed. That needs no common
 * clock, and works for an idle primary, whose health check writes WAL every five seconds.
 */
public final class DataAge {
  /** The age of a standby that has not replayed a current position yet. */
  private static final Duration UNKNOWN = Duration.ofDays(365);

  private Lsn awaited = Lsn.ZERO;
  private long awaitedSince;
  private boolean isReplayed = true;
  private volatile long currentAt;

  public DataAge(long now) {
    currentAt = now - UNKNOWN.toNanos();
  }

  /** Adds a poll. Must not be called concurrently. */
  public void seen(ReplicationView view, long now) {
    noteReplay(view);
    Lsn end = view.sourceEnd();
    // The end of the WAL moves backwards if a new primary lacks some of it.
    if (view.receiving()
        && end.isAfter(Lsn.ZERO)
        && !end.equals(awaited)
        && (isReplayed || awaited.isAfter(end))) {
      awaited = end;
      awaitedSince = now;
      isReplayed = false;
      noteReplay(view);
    }
  }

  private void noteReplay(ReplicationView view) {
    if (!isReplayed && !awaited.isAfter(view.replayed())) {
      isReplayed = true;
      currentAt = awaitedSince;
    }
  }

  public Duration at(long now) {
    return Duration.ofNanos(now - currentAt);
  }
}
