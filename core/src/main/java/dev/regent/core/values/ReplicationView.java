package dev.regent.core.values;

import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Replication as the local server sees it.
 *
 * @param inRecovery whether the server is a standby
 * @param timeline the timeline that it writes or replays
 * @param lsn on a primary, the flushed position; on a standby, the greater of the received and
 *     replayed positions
 * @param standbys on a primary, the replication sessions
 * @param receiving on a standby, whether the WAL receiver is streaming and has not restarted since
 *     the last query
 * @param sourceEnd on a standby, the end of the upstream's WAL according to its last message
 *     ({@code latest_end_lsn}); zero while nothing is received
 * @param replayed on a standby, the replayed position; zero if it accepts no queries
 * @param remote on a standby whose primary is in another site, its replay delay and WAL source
 * @param withoutWorkers on a standby, whether a promotion at {@code replayed} is known to start no
 *     background worker that may report commits to another system, as a subscription does
 */
@RecordBuilder
public record ReplicationView(
    boolean inRecovery,
    int timeline,
    Lsn lsn,
    List<Standby> standbys,
    boolean receiving,
    Lsn sourceEnd,
    Lsn replayed,
    Remote remote,
    boolean withoutWorkers)
    implements ReplicationViewBuilder.With {

  /** Creates the view of a server that is not a remote standby. */
  public ReplicationView(
      boolean inRecovery,
      int timeline,
      Lsn lsn,
      List<Standby> standbys,
      boolean receiving,
      Lsn sourceEnd,
      Lsn replayed) {
    this(inRecovery, timeline, lsn, standbys, receiving, sourceEnd, replayed, Remote.NONE, false);
  }

  /**
   * How a standby follows a primary in another site.
   *
   * @param delay how long replay lags behind each commit on a delayed standby
   * @param upstream the source of WAL if it is not the primary: a member name or {@code archive}
   * @param backlog whether a delayed standby has WAL whose replay is not due yet. PostgreSQL opens
   *     no new stream until it has replayed that WAL
   */
  public record Remote(Duration delay, String upstream, boolean backlog) {
    public static final Remote NONE = new Remote(Duration.ZERO, "", false);

    public Remote(Duration delay, String upstream) {
      this(delay, upstream, false);
    }
  }

  /**
   * Returns this view marked as receiving WAL. It is used for a standby that reads its WAL from the
   * archive, and therefore has no WAL receiver.
   */
  public ReplicationView asReceiving() {
    return withReceiving(true);
  }

  /**
   * One replication session.
   *
   * @param state as in {@code pg_stat_replication}: startup, catchup, streaming, backup …
   * @param confirmed how far the standby has written, flushed or replayed WAL, depending on {@code
   *     synchronous_commit}
   * @param isAwaited whether a commit may be waiting for a standby. It is false only if this is a
   *     synchronous standby and no commit waits
   */
  @RecordBuilder
  public record Standby(
      String applicationName,
      String state,
      Lsn confirmed,
      Lsn flushed,
      Lsn replayed,
      boolean isAwaited)
      implements StandbyBuilder.With {
    /** Creates a standby for which commits may be waiting. */
    public Standby(String applicationName, String state, Lsn confirmed, Lsn flushed, Lsn replayed) {
      this(applicationName, state, confirmed, flushed, replayed, true);
    }

    /** Creates a standby whose replayed position equals its confirmed position. */
    public Standby(String applicationName, String state, Lsn confirmed, Lsn flushed) {
      this(applicationName, state, confirmed, flushed, confirmed);
    }

    /**
     * Returns this session with the flushed position as its confirmed position, regardless of
     * replay.
     */
    public Standby confirmingReceipt() {
      return withConfirmed(flushed);
    }

    /** Whether the standby has caught up, and receives WAL as it is written. */
    public boolean isStreaming() {
      return state.equals("streaming");
    }
  }

  /** The end of this server's WAL, with its timeline. */
  public Position position() {
    return new Position(timeline, lsn);
  }

  public Optional<Standby> standby(String applicationName) {
    return standbys.stream()
        .filter(standby -> standby.applicationName().equals(applicationName))
        .findFirst();
  }
}
