package dev.regent.node.postgres.api;

import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.values.Health;
import dev.regent.node.values.ProcessFailure;
import dev.regent.node.values.ReplicationView;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The PostgreSQL server of this member. Executes orders and reports results.
 *
 * <p>No method blocks. Each call runs on a virtual thread with its own deadline, and fails with a
 * {@link PostgresException} whose message helps an operator. All methods are idempotent. Callers
 * must not run two of them at the same time, except {@link #probe}, {@link #replication}, {@link
 * #admit}, {@link #peers} and {@link #runMaintenance}.
 */
public interface Postgres {

  /** The version of the binaries, as PostgreSQL writes it. */
  CompletionStage<String> version();

  /**
   * Fails if a server runs in a data directory that Regent neither created nor adopted (S13). Must
   * be called before the fence is installed, which would block that server's clients.
   */
  CompletionStage<Void> refuseForeignServer();

  /**
   * Reads the data directory. First cleans up after an earlier run of this node: stops a server
   * that still runs, and completes or undoes the replacement of the directory by a clone.
   */
  CompletionStage<DataDirectory> inspect();

  /**
   * Creates a new database system with checksums, the roles {@code replicator}, {@code rewind} and
   * {@code app}, the database {@code app}, and a new copy id. This is done in a side directory,
   * which is renamed at the end. If a primary's directory is marked for adoption, it is adopted in
   * place instead. Fails if there is any other data directory.
   */
  CompletionStage<DataDirectory.Present> initialize();

  /**
   * Rewinds the data directory to the running primary's history with {@code pg_rewind}, and gives
   * it a new copy id. The directory is moved aside meanwhile. If the rewind fails halfway, it stays
   * there until a clone is complete. The local server must be stopped.
   */
  CompletionStage<DataDirectory.Present> rewindTo(Upstream primary);

  /**
   * Copies the running primary or a standby into a side directory, gives the copy a new id, and
   * replaces the data directory when the copy is complete. Uses {@code pg_basebackup} or, if the
   * binaries lack it, SQL. If an existing standby's directory is marked for adoption and its
   * history matches, it is adopted instead. The local server must be stopped.
   */
  CompletionStage<DataDirectory.Present> cloneFrom(Upstream source);

  /**
   * Prepares an upgrade to this major version while the server runs: creates the empty database
   * into which {@code pg_upgrade} puts the present one.
   */
  CompletionStage<Void> prepareUpgrade(int version);

  /**
   * Upgrades the stopped server's data by {@code pg_upgrade}, into the directory that {@link
   * #prepareUpgrade} has made. The data directory itself stays in its place, and is usable until
   * the upgraded one is started.
   */
  CompletionStage<DataDirectory.Present> upgrade(int version);

  /** Replaces the data directory by the upgraded one. The local server must be stopped. */
  CompletionStage<DataDirectory.Present> useUpgraded();

  /**
   * Replaces the data directory by the one that was kept when an upgraded primary was cloned. Fails
   * if there is none. The local server must be stopped.
   */
  CompletionStage<DataDirectory.Present> useFormer();

  /**
   * Whether it is certain that no client has written since the last upgrade. The server runs, or
   * was shut down cleanly.
   */
  CompletionStage<Boolean> isUnwritten();

  /** Deletes the directory that {@link #useFormer} would use. Does nothing if there is none. */
  CompletionStage<Void> dropFormer();

  /**
   * Describes the progress of the current clone; empty if there is none. Does not query anything.
   */
  String cloneProgress();

  /**
   * Starts the server in recovery (S8) and without an upstream (S5). The result is complete when it
   * accepts connections and has replayed all local WAL, whose end it returns.
   */
  CompletionStage<Position> start();

  /**
   * Why the disk has no space for more WAL; empty if it has. Checks the file system, not the
   * server.
   */
  CompletionStage<Optional<String>> shortage();

  /** Runs the listener once per started server, when its postmaster has exited for any reason. */
  void onExit(Runnable listener);

  /** Calls the listener each time a background process of the server fails, with its message. */
  void onComplaint(Consumer<ProcessFailure> listener);

  /** Runs the listener whenever PostgreSQL's log indicates a change of replication. */
  void onReplicationLogLine(Runnable listener);

  /**
   * Streams from this primary with this copy's application name. If the primary is in another site,
   * replay is held back as configured while WAL arrives.
   */
  CompletionStage<Void> follow(Upstream primary);

  /** Sets where other members' servers are, for a standby that streams from one of them. */
  void locate(Function<String, Optional<Upstream>> others);

  /**
   * Ends the configured delay of replay for some minutes, and streams from the primary itself. Does
   * not block.
   */
  void catchUp();

  /**
   * Stops receiving WAL (S5), and returns the end of the received WAL. Waits until the WAL receiver
   * has ended, or terminates it. Needs no login.
   */
  CompletionStage<Position> detach();

  /**
   * Sets {@code synchronous_standby_names}. The result is complete when commits wait for this list
   * (S7). It is an LSN that was read after that; on a standby {@link Lsn#ZERO}. Needs a login only
   * on a primary whose list was empty.
   */
  CompletionStage<Lsn> setSyncStandbys(InSyncSet list);

  /**
   * Promotes PostgreSQL. The epoch is recorded in the data directory first (S8), and the operator's
   * trigger file is removed. Needs no login. The result is complete when writes are possible.
   *
   * @return the new timeline, whose number follows from the epoch ({@link
   *     PromotionRecord#timelineOf}), and where it began
   */
  CompletionStage<PromotionRecord> promote(Epoch epoch);

  /**
   * Prepares a short shutdown: makes checkpoints until little is left to write, and closes this
   * node's own sessions for a moment. Clients can go on working meanwhile, so there is no deadline.
   * A failure is harmless.
   */
  CompletionStage<Void> checkpoint();

  /**
   * Waits until the standby has copies of the logical replication slots that must survive a
   * failover. Fails with the names of missing ones after the timeout.
   */
  CompletionStage<Void> awaitCopiedSlots(Upstream successor, Duration patience);

  /**
   * Resumes or suspends subscriptions and other background workers of a primary, which may write
   * data but cannot be blocked by a fence. Does not block.
   */
  void admitInside(boolean clients);

  /**
   * Shuts the server down in the mode fast: sessions end, and a primary sends its remaining WAL to
   * the standbys. After a deadline it is killed. When the result is complete, all processes of the
   * data directory have ended.
   *
   * @return the end of the WAL after a clean shutdown. For a primary it is exactly the LSN that a
   *     standby reports once it has received everything, for a standby a lower bound
   */
  CompletionStage<Optional<Position>> stop();

  /**
   * Shuts a primary down like {@link #stop}, but waits only for the standby that will be the next
   * primary, not for an {@code archive_command}, other standbys or connections that have not
   * authenticated.
   *
   * @param shutDown receives the end of the WAL as soon as the database is shut down and the
   *     standby has all WAL. No session is left then and none can begin, but the last processes may
   *     still run. Not called if the standby does not receive everything
   */
  CompletionStage<Optional<Position>> demote(Copy successor, Consumer<Position> shutDown);

  /** Kills the server: SIGQUIT, then SIGKILL to every process of the data directory. */
  CompletionStage<Void> kill();

  /**
   * Opens or blocks client access. Blocking also ends the clients' sessions, including those that
   * have not authenticated yet. The superuser on this machine and the other members always have
   * access. The result is complete when the change is in force. Does nothing if access is already
   * as requested. A later order replaces an earlier one.
   *
   * @return whether access is open; false if no server runs
   */
  CompletionStage<Boolean> admit(boolean clients);

  /** Checks whether the server is alive and can write (S3). */
  CompletionStage<Health> probe();

  /**
   * Finds data in the running primary that Regent's guarantees do not cover; empty in recovery. May
   * be called once a minute.
   */
  CompletionStage<List<Finding>> caveats();

  /**
   * Runs a diagnostic query that an operator requested, and returns its rows as text; empty if the
   * server does not run.
   */
  CompletionStage<List<List<String>>> ask(String query);

  /**
   * Why this node cannot log in to its running server, and how to repair that; empty if it can.
   * Does not query anything.
   */
  Optional<Finding> loginTrouble();

  /** Whether, by the same reason, no client can log in either. */
  boolean refusesLogins();

  /**
   * Why the server runs with older settings, because it does not start with the current ones, and
   * how to repair that; empty if it uses the current ones. Does not query anything.
   */
  Optional<Finding> settingsTrouble();

  /** What keeps WAL on the server's disk. Used for reports only. */
  CompletionStage<WalUsage> walUsage();

  /**
   * Changes the commit level, the clients that may connect, and the operator's own settings. When
   * the result is complete, they are in force in a running server, except for those that it
   * contains. If PostgreSQL does not accept a setting, this fails with its name and changes
   * nothing.
   */
  CompletionStage<List<PendingSetting>> configure(PostgresSettings settings);

  /**
   * Records on a standby that its confirmations may concern WAL that is in memory only, now and
   * whenever it begins to stream (S4).
   */
  CompletionStage<Void> confirmFromMemory();

  /**
   * Puts the configured level {@code remote_write} in force, because every standby has recorded
   * that. Until then the level is {@code on}.
   */
  CompletionStage<Void> relyOnMemory();

  /** The value of {@code synchronous_commit} in force. Does not query anything. */
  String synchronousCommit();

  /** The server that was started last. Does not query anything. */
  Running running();

  /** Reads the state of replication from the server. */
  CompletionStage<ReplicationView> replication();

  /**
   * How long each standby took to confirm WAL according to the last call of {@link #replication},
   * by application name. Does not query anything.
   */
  Map<String, Duration> confirmationDelays();

  /**
   * Sets the other data members, which alone may replicate from here and have slots. Fails if the
   * host name of one of them cannot be resolved; the others may replicate nevertheless.
   */
  CompletionStage<Void> peers(List<Upstream> others);

  /**
   * Maintenance that has to be repeated regularly. Creates and advances a replication slot for
   * every other data member, and ends the streams of former members. A primary also repairs the
   * roles of members, and records when a backup ended; a standby prepares for its promotion. Loads
   * a new certificate. Does nothing if no server runs.
   */
  CompletionStage<Void> runMaintenance();
}
