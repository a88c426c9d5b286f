package dev.regent.node.instance.api;

import dev.regent.core.values.FetchedWal;
import dev.regent.core.values.ProcessFailure;
import dev.regent.core.values.ReplicationView;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Observes and changes the upstream server and the standbys. See {@code Postgres} for the rules of
 * all calls.
 */
public interface Replication {
  /**
   * Detaches this standby from its upstream. Then fetches and replays any WAL that this standby
   * lacks from the archive and from the given members (S18). A delayed standby replays the WAL
   * without its delay.
   */
  CompletionStage<FetchedWal> fetchWal(List<Upstream> members);

  /**
   * Passes the error message to the listener each time a background process of the server fails.
   */
  void onComplaint(Consumer<ProcessFailure> listener);

  /** Passes the end of WAL to the listener that is on disk, but has not been replayed yet. */
  void onWalFound(Consumer<Position> listener);

  /** Whether this primary has suspended {@code remote_apply}, or is about to. Does not block. */
  boolean skipsReplay();

  /** Runs the listener whenever PostgreSQL's log indicates a change of replication. */
  void onReplicationLogLine(Runnable listener);

  /**
   * Starts streaming from this primary, with an application name that identifies this data
   * directory. If the primary is in another site, the configured replay delay applies.
   */
  CompletionStage<Void> follow(Upstream primary);

  /** Sets the lookup for other members' addresses, which cascading replication needs. */
  void locate(Function<String, Optional<Upstream>> others);

  /**
   * Suspends the configured replay delay for a few minutes, and streams directly from the primary.
   * Does not block.
   *
   * @param wanted false to return to the configured delay and upstream at once
   */
  void catchUp(boolean wanted);

  /**
   * Stops receiving WAL (S5), and returns the end of the received WAL. Waits until the WAL receiver
   * has ended, or terminates it. Needs no login.
   */
  CompletionStage<Position> detach();

  /**
   * Sets {@code synchronous_standby_names}. The result completes once commits wait for the standbys
   * in the new list (S7). On a primary, its value is the end of the WAL, read after the new list
   * took effect. On a standby, its value is {@link Lsn#ZERO}. A database login is needed only on a
   * primary whose previous list was empty.
   */
  CompletionStage<Lsn> setSyncStandbys(InSyncSet list);

  /**
   * Whether commits are known to wait for {@code synchronous_standby_names}, or would after a
   * promotion (S7). False from the moment at which an empty list is requested. Does not block.
   */
  boolean commitsWait();

  /**
   * Waits until the successor has synchronized the logical replication slots that must survive a
   * failover. After the timeout, fails with the names of the slots that are still missing.
   */
  CompletionStage<Void> awaitCopiedSlots(Upstream successor, Duration patience);

  /**
   * Like {@link #awaitCopiedSlots}, and then keeps clients from creating logical slots. That lasts
   * until the server stops, or until a minute after the next checkpoint.
   */
  CompletionStage<Void> handOverSlots(Upstream successor, Duration patience);

  /**
   * Prepares a standby for {@code remote_write}. Records in the data directory that this standby
   * may acknowledge WAL before flushing it, so that Regent knows after a reboot that acknowledged
   * WAL may be lost (S4). The fact is recorded now, and again whenever the standby begins to
   * stream.
   */
  CompletionStage<Void> confirmFromMemory();

  /** Returns the active value of {@code synchronous_commit}. Does not run a query. */
  String synchronousCommit();

  /** Reads the state of replication from the server. */
  CompletionStage<ReplicationView> poll();

  /**
   * Returns how long each standby took to confirm WAL, by application name. The values come from
   * the last call of {@link #poll}; this method does not run a query.
   */
  Map<String, Duration> confirmationDelays();

  /** Returns how fast this primary has written WAL recently, according to {@link #poll}. */
  OptionalLong walBytesPerSecond();

  /** Sets the other data members. Only they may replicate from this server and have slots on it. */
  CompletionStage<Void> peers(List<Upstream> others);
}
