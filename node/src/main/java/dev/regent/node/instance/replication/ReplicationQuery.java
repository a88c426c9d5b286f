package dev.regent.node.instance.replication;

import dev.regent.core.replication.ReplayLag;
import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.server.ServerWatch;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the replication state with one query. If a standby does not answer, its state is derived
 * from its process titles instead.
 */
public final class ReplicationQuery {
  private static final double NANOS = 1e9;

  /**
   * Selects the position that a standby has replayed. The flushed WAL of an idle primary may end in
   * the middle of a record. A standby cannot replay that incomplete record, so it would seem to
   * lag. In that case, if the standby has flushed all of the primary's flushed WAL, its flush
   * position is selected instead.
   */
  private static final String REPLAYED =
      """
      case when not in_recovery
          and (pg_current_wal_flush_lsn() - '0/0') % current_setting('wal_block_size')::int = 0
          and pg_current_wal_insert_lsn() - pg_current_wal_flush_lsn() > 40 -- A page's header.
          and standby.flush_lsn >= pg_current_wal_flush_lsn()
        then standby.flush_lsn else standby.replay_lsn end""";

  /**
   * Selects whether commits wait for a standby: {@code none}, {@code new} if all of them began
   * after the last reload, or {@code old}. The sessions are examined only while the standby lags,
   * so the result is null otherwise.
   */
  private static final String WAITING =
      """
      case when not in_recovery and pg_current_wal_flush_lsn() - standby.replay_lsn > 262144
        then (select case when count(*) = 0 then 'none'
            when bool_and((query_start between pg_conf_load_time() and clock_timestamp()) is true) then 'new' else 'old' end
          from pg_stat_get_activity(null) where wait_event = 'SyncRep') end""";

  /**
   * Selects whether a promotion may start a background worker that reports commits to another
   * system (S4). Besides a subscription, any preloaded library can have one, as pglogical and
   * pg_cron do. The listed libraries are known to have none.
   */
  private static final String WORKERS =
      """
      exists(select from pg_subscription where subenabled)
        or not string_to_array(translate(current_setting('shared_preload_libraries'), ' "', ''), ',')
          <@ '{auth_delay, auto_explain, passwordcheck, pg_prewarm, pg_stat_statements, pgaudit}'""";

  /**
   * The query for the replication state. Some functions work only in recovery and others only
   * outside it, so they are guarded by {@code case} expressions.
   *
   * <p>PostgreSQL recognizes synchronous standbys by their application name alone. So the query
   * disconnects a client that streams under a member's name, and never reports it as that member
   * (S7).
   */
  private static final String SQL =
      """
      with server as (
        select pg_is_in_recovery() as in_recovery)
      select in_recovery,
        case when in_recovery then greatest(
            (select timeline_id from pg_control_checkpoint()),
            (select min_recovery_end_timeline from pg_control_recovery()),
            (select received_tli from pg_stat_wal_receiver))
          else ('x' || left(pg_walfile_name(pg_current_wal_insert_lsn()), 8))::bit(32)::int
        end as timeline,
        case when in_recovery
          then greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
          else pg_current_wal_flush_lsn()
        end as lsn,
        (select pid from pg_stat_wal_receiver where status = 'streaming') as receiver,
        (select latest_end_lsn from pg_stat_wal_receiver) as source_end,
        pg_last_wal_replay_lsn() as replayed,
        (select string_agg(pid::text, ',') from pg_stat_get_subscription(null)) as subscriptions,
        WORKERS as workers,
        (IMPOSTORS) as impostors,
        standby.pid, standby.application_name, standby.state, standby.flush_lsn, standby.replay_lsn,
        CONFIRMED as confirmed, standby.sync_priority > 0 as synchronous, WAITING as waiting,
        extract(epoch from standby.DELAY) as delay
      from server left join pg_stat_replication standby
        on standby.application_name <> 'regent'
        and (standby.usename <> 'replicator' and standby.application_name ~ '_[0-9a-f]{16}$') is not true
        and not starts_with(standby.application_name, 'regent_clone_')
      """;

  private final Sessions sessions;
  private final PersistentSession session;
  private final Duration timeout;
  private final ServerWatch watch;
  private final Supplier<String> synchronousCommit;
  private final Impostors impostors;

  /**
   * The query that is still running. No second one is started, because it would only wait for the
   * same lock.
   */
  private volatile @Nullable CompletableFuture<ReplicationView> unanswered;

  /** The newest timeline that this server has replayed. It never decreases. */
  private volatile int timelineFloor;

  /** The replayed position at which {@link #noteReplayedTimeline} has last asked. */
  private volatile Lsn identifiedAt = Lsn.ZERO;

  /** The end of the WAL that was last read from disk. */
  private volatile Position known = Position.NONE;

  /** Process id of the WAL receiver at the last query; 0 when there was none. */
  private volatile int lastReceiver;

  /** The processes of this server's own subscriptions at the last query. */
  private volatile String subscriptions = "";

  /** The replayed position at the last query, or at the end of the start. */
  private volatile Lsn lastReplayed = Lsn.ZERO;

  private final AtomicBoolean newSubscriptions = new AtomicBoolean();

  private volatile Map<String, Duration> delays = Map.of();
  private volatile Map<String, Long> senders = Map.of();
  private volatile ReplayLag.Commits commits = new ReplayLag.Commits(Set.of(), true);

  public ReplicationQuery(
      Sessions sessions,
      Duration timeout,
      ServerWatch watch,
      Supplier<String> synchronousCommit,
      Impostors impostors) {
    this.impostors = impostors;
    this.sessions = sessions;
    this.session = new PersistentSession(sessions, timeout);
    this.timeout = timeout;
    this.watch = watch;
    this.synchronousCommit = synchronousCommit;
  }

  /**
   * Records the end of the WAL on disk, after a start or after WAL was fetched. Later results are
   * never lower than this position. The SQL query alone could report too little: for a while it
   * returns an older timeline, and on a delayed standby it returns an older LSN until the WAL is
   * replayed.
   */
  public void reached(Position end) {
    timelineFloor = end.timeline();
    known = end;
    lastReplayed = end.lsn();
  }

  /**
   * Reads the replication state. Blocks for at most slightly longer than the timeout. Must not be
   * called concurrently.
   *
   * @param readsArchive whether this standby gets its WAL from the archive
   */
  public ReplicationView poll(boolean readsArchive) throws IOException, InterruptedException {
    if (!watch.acceptsConnections()) {
      return watch.view();
    }
    CompletableFuture<ReplicationView> question = unanswered;
    boolean isNew = question == null || question.isDone();
    if (question == null || isNew) {
      question =
          Calls.repeat("asking for the state of replication", timeout, () -> ask(readsArchive));
      unanswered = question;
    }
    try {
      ReplicationView view = question.get(isNew ? timeout.toMillis() : 0, TimeUnit.MILLISECONDS);
      watch.note(view);
      return view;
    } catch (ExecutionException | TimeoutException e) {
      if (watch.isPrimary()) {
        throw new PostgresException("PostgreSQL does not answer", e);
      }
      return watch.view();
    }
  }

  private ReplicationView ask(boolean readsArchive)
      throws SQLException, IOException, InterruptedException {
    String level = synchronousCommit.get();
    return session.poll(
        SQL.replace("CONFIRMED", confirmation(level))
            .replace("DELAY", delay(level))
            .replace("WAITING", WAITING)
            .replace("WORKERS", WORKERS)
            .replace("IMPOSTORS", impostors.query()),
        rows -> read(rows, readsArchive));
  }

  public void drop() {
    session.drop();
  }

  /** Closes the session unless a query is using it. */
  public void closeIfIdle() {
    session.closeIfIdle();
  }

  /** Whether a query has found new subscriptions since the last call. */
  public boolean takeNewSubscriptions() {
    return newSubscriptions.getAndSet(false);
  }

  /** How long each standby took to confirm WAL according to the last query, by application name. */
  public Map<String, Duration> delays() {
    return delays;
  }

  /** What commits waited for at the last query. */
  public ReplayLag.Commits commits() {
    return commits;
  }

  /** The process that streamed to this standby at the last query. */
  public Optional<ProcessHandle> sender(String standby) {
    return Optional.ofNullable(senders.get(standby)).flatMap(ProcessHandle::of);
  }

  private static String delay(String synchronousCommit) {
    return switch (synchronousCommit) {
      case "remote_write" -> "write_lag";
      case "remote_apply" -> "replay_lag";
      default -> "flush_lag";
    };
  }

  private static String confirmation(String synchronousCommit) {
    return switch (synchronousCommit) {
      case "remote_write" -> "standby.write_lsn";
      case "remote_apply" -> REPLAYED;
      case "on", "local", "off" -> "standby.flush_lsn";
      default ->
          throw new IllegalArgumentException(
              "synchronous_commit \"%s\": off, local, remote_write, on or remote_apply expected"
                  .formatted(synchronousCommit));
    };
  }

  /**
   * Raises the timeline to the one that is being replayed. Without a WAL receiver, SQL shows a new
   * timeline only after a page was written, and until then the WAL would seem to have diverged.
   */
  private void noteReplayedTimeline(Lsn replayed) throws SQLException {
    if (!replayed.equals(identifiedAt)) {
      timelineFloor = Math.max(timelineFloor, sessions.ownPosition(timeout).timeline());
      identifiedAt = replayed;
    }
  }

  private ReplicationView read(ResultSet rows, boolean readsArchive) throws SQLException {
    List<ReplicationView.Standby> standbys = new ArrayList<>();
    Map<String, Duration> confirmedAfter = new HashMap<>();
    Map<String, Long> streaming = new HashMap<>();
    Set<String> synchronous = new HashSet<>();
    boolean hasOldWaiters = false;
    rows.next();
    boolean inRecovery = rows.getBoolean("in_recovery");
    Lsn replayed = lsn(rows.getString("replayed"));
    if (inRecovery && readsArchive) {
      noteReplayedTimeline(replayed);
    }
    int timeline = Math.max(rows.getInt("timeline"), timelineFloor);
    timelineFloor = timeline;
    Lsn lsn = lsn(rows.getString("lsn"));
    if (inRecovery && timeline == known.timeline()) {
      lsn = Lsn.max(lsn, known.lsn());
    }
    Lsn sourceEnd = lsn(rows.getString("source_end"));
    String running = Objects.requireNonNullElse(rows.getString("subscriptions"), "");
    if (!running.isEmpty() && !running.equals(subscriptions)) {
      newSubscriptions.set(true);
    }
    subscriptions = running;
    impostors.report(Objects.requireNonNullElse(rows.getString("impostors"), ""));
    // The query's snapshot is older than its replayed position, unless replay has not advanced.
    boolean withoutWorkers =
        inRecovery && replayed.equals(lastReplayed) && !rows.getBoolean("workers");
    lastReplayed = replayed;
    int receiver = rows.getInt("receiver");
    // A WAL receiver that gets no WAL, or cannot write it, also reports streaming for a moment
    // before it exits. So the same process must be seen in two consecutive queries.
    boolean receiving = receiver != 0 && receiver == lastReceiver;
    lastReceiver = receiver;
    do {
      String name = rows.getString("application_name");
      if (name != null) {
        String waiting = Objects.requireNonNullElse(rows.getString("waiting"), "old");
        if (rows.getBoolean("synchronous")) {
          synchronous.add(name);
          hasOldWaiters |= waiting.equals("old");
        }
        standbys.add(
            new ReplicationView.Standby(
                name,
                rows.getString("state"),
                lsn(rows.getString("confirmed")),
                lsn(rows.getString("flush_lsn")),
                lsn(rows.getString("replay_lsn")),
                !synchronous.contains(name) || !waiting.equals("none")));
        if (rows.getString("state").equals("streaming")) {
          streaming.put(name, rows.getLong("pid"));
        }
        confirmedAfter.put(name, Duration.ofNanos((long) (rows.getDouble("delay") * NANOS)));
      }
    } while (rows.next());
    delays = confirmedAfter;
    senders = streaming;
    commits = new ReplayLag.Commits(synchronous, hasOldWaiters);
    return new ReplicationView(inRecovery, timeline, lsn, standbys, receiving, sourceEnd, replayed)
        .withWithoutWorkers(withoutWorkers);
  }

  private static Lsn lsn(@Nullable String text) {
    return text == null ? Lsn.ZERO : Lsn.parse(text);
  }
}
