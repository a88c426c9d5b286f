package dev.regent.node.instance.replication;

import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.server.Checkpointer;
import dev.regent.node.instance.server.ProcessProgress;
import dev.regent.node.instance.server.Reload;
import dev.regent.node.instance.server.ServerWatch;
import dev.regent.node.instance.server.Walsenders;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.SynchronousNames;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.WalWrite;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.SupersededException;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Puts {@code synchronous_standby_names} into effect (S7). A reload alone is not sufficient, for
 * two reasons. Commits wait for standbys only after the checkpointer has read the setting and set a
 * flag in shared memory. And each WAL sender has to read the new list itself.
 */
public final class SynchronousStandbys {
  /** The timeout for a checkpointer that makes no progress. */
  private static final Duration IDLE = Duration.ofSeconds(60);

  /** How long a standby waits in the background for its checkpointer to set the flag. */
  private static final Duration AHEAD = Duration.ofHours(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final Duration WALSENDER_WAIT = Duration.ofMillis(300);

  private final DataFolder folder;
  private final Configuration configuration;
  private final Reload reload;
  private final ServerWatch server;
  private final PersistentSession orders;
  private final Checkpointer checkpointer;
  private final Walsenders walsenders;

  /**
   * A counter that increases whenever the checkpointer's flag may have been cleared: when a new
   * server starts, and when {@code synchronous_standby_names} is set to an empty list.
   */
  private final AtomicLong unflagged = new AtomicLong(1);

  /** The value of {@link #unflagged} when the flag was last known to be set. */
  private final AtomicLong flagged = new AtomicLong();

  public SynchronousStandbys(
      DataFolder folder,
      Configuration configuration,
      Reload reload,
      ServerWatch server,
      PersistentSession orders,
      Checkpointer checkpointer,
      Walsenders walsenders) {
    this.folder = folder;
    this.configuration = configuration;
    this.reload = reload;
    this.server = server;
    this.orders = orders;
    this.checkpointer = checkpointer;
    this.walsenders = walsenders;
  }

  /** Called at each start to forget the state of the previous server. */
  public void forget() {
    unflagged.incrementAndGet();
  }

  /**
   * Returns the work that sets the list. The counter is read in the order of the requests, so that
   * an earlier request cannot report the flag as set after a later one has cleared it.
   */
  public Callable<Lsn> request(InSyncSet list, BooleanSupplier newest) {
    long current = list.isEmpty() ? unflagged.incrementAndGet() : unflagged.get();
    return () -> {
      try {
        return apply(list, current, newest);
      } catch (PostgresException | SQLException e) {
        if (newest.getAsBoolean()) {
          throw e;
        }
        throw new SupersededException("the change of synchronous_standby_names");
      }
    };
  }

  private Lsn apply(InSyncSet list, long current, BooleanSupplier newest) throws Exception {
    String names = SynchronousNames.of(list);
    // Consumers of logical slots must not receive changes that the next primary may lack, so
    // synchronized_standby_slots changes in the same step.
    String slots =
        configuration.supportsFailoverSlots()
            ? list.copies().stream()
                .map(copy -> Slots.nameOf(copy.member()))
                .collect(Collectors.joining(","))
            : "";
    configuration.changeRuntime(folder.data, newest, old -> old.waitingFor(names, slots));
    reload.until("synchronous_standby_names", names);
    boolean isPrimary = server.isPrimary();
    if (!isPrimary && !list.isEmpty() && !isFlagged()) {
      // On a standby, the wait for the checkpointer's flag starts now, in the background. After a
      // promotion, clients then need not wait for the flag.
      var unused = Calls.run("waiting for the checkpointer", AHEAD, () -> awaitFlag(current));
    }
    if (!isPrimary) {
      return Lsn.ZERO;
    }
    if (!list.isEmpty()) {
      awaitFlag(current);
      awaitOrReplaceWalsenders(list);
    }
    if (!newest.getAsBoolean()) {
      throw new SupersededException("the change of synchronous_standby_names");
    }
    // Any commit that did not wait for standbys lies before the LSN returned here, because
    // PostgreSQL flushes a commit before it checks synchronous_standby_names.
    return server.end().lsn();
  }

  private void awaitOrReplaceWalsenders(InSyncSet list) throws Exception {
    try {
      awaitWalsenders(list);
    } catch (SQLException e) {
      // No login is possible, so the WAL senders are replaced. New ones read the new list.
      walsenders.replace();
    }
  }

  /** Whether the checkpointer's flag is known to be set. */
  public boolean isFlagged() {
    return flagged.get() == unflagged.get();
  }

  /**
   * Waits until the checkpointer has reloaded the configuration. During a checkpoint that runs at
   * full speed, it reloads only when the checkpoint ends.
   */
  private void awaitFlag(long current) throws Exception {
    ProcessProgress progress = new ProcessProgress("checkpoint", checkpointer.process(), IDLE);
    while (!isFlagged() && !checkpointer.hasReadConfiguration()) {
      progress.require();
      Deadline.pause(POLL_INTERVAL);
    }
    flagged.accumulateAndGet(current, Math::max);
  }

  /**
   * Waits until each WAL sender has read the new list. A sender has read it once it has sent WAL
   * that was written after the reload. The wait has a time limit, because a sender whose standby
   * hangs sends nothing. Such a sender is harmless, because it receives no confirmations either.
   */
  private void awaitWalsenders(InSyncSet list) throws Exception {
    orders.use(WalWrite::flush);
    String written = orders.text("select pg_current_wal_flush_lsn()");
    String names =
        list.copies().stream()
            .map(Copy::applicationName)
            .collect(Collectors.joining("','", "'", "'"));
    String late =
        ("select count(*) from pg_stat_get_wal_senders() join pg_stat_get_activity(null) using (pid)"
                + " where pg_stat_get_wal_senders.state = 'streaming' and (sent_lsn < '%s'"
                + " or (sync_priority > 0) <> (application_name in (%s)))")
            .formatted(written, names);
    Deadline.after(WALSENDER_WAIT).await(POLL_INTERVAL, () -> orders.text(late).equals("0"));
  }
}
