package dev.regent.node.postgres.api;

import dev.regent.core.values.FetchedWal;
import dev.regent.core.values.Health;
import dev.regent.core.values.ProcessFailure;
import dev.regent.core.values.ReplicationView;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.messages.MemberStatus;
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
 * The PostgreSQL server of this member. Executes requests and reports their results.
 *
 * <p>No method blocks. Each call runs on a virtual thread with its own deadline, and fails with a
 * {@link PostgresException} whose message is meant for an operator. All methods are idempotent.
 * Callers must not run two of them at the same time, except {@link #probe}, {@link #replication},
 * {@link #admit}, {@link #peers} and {@link #runMaintenance}.
 */
public interface Postgres {

  /** Returns the version of the binaries, in PostgreSQL's notation. */
  CompletionStage<String> version();

  /**
   * Fails if a server is running in a data directory that Regent neither created nor adopted (S13).
   * Call this before installing the fence, because the fence would block that server's clients.
   */
  CompletionStage<Void> refuseForeignServer();

  /**
   * Reports what the data directory contains. First cleans up after an earlier run of this node, in
   * two steps. It stops a server that is still running. If a clone was interrupted while it was
   * replacing the data directory, it completes or undoes that replacement.
   */
  CompletionStage<DataDirectory> inspect();

  /**
   * Creates a new database system with checksums, the roles {@code replicator}, {@code rewind} and
   * {@code app}, the database {@code app}, and a new copy id. The system is created in a temporary
   * directory, which then becomes the data directory. If the data directory is a primary's and is
   * marked for adoption, it is adopted in place instead. Fails if the data directory contains
   * anything else.
   */
  CompletionStage<DataDirectory.Present> initialize();

  /**
   * Rewinds the data directory to the running primary's history with {@code pg_rewind}, and gives
   * the directory a new copy id. The directory is moved aside during the rewind. If the rewind
   * fails halfway, the directory stays there until a clone is complete. The local server must be
   * stopped.
   */
  CompletionStage<DataDirectory.Present> rewindTo(Upstream primary);

  /**
   * Clones the running primary or a standby into a temporary directory. When the clone is complete,
   * it gets a new copy id and replaces the data directory. Uses {@code pg_basebackup}, or SQL if
   * that program is not installed. The local server must be stopped.
   *
   * <p>If a standby's data directory is marked for adoption, and its timeline history matches the
   * source's, that directory is adopted and nothing is cloned.
   */
  CompletionStage<DataDirectory.Present> cloneFrom(Upstream source);

  /**
   * Prepares an upgrade to this major version while the server is running, by creating the empty
   * target system for {@code pg_upgrade}.
   */
  CompletionStage<Void> prepareUpgrade(int version);

  /**
   * Blocks clients that write, and waits until logical replication consumers have confirmed the
   * last change. The clients are admitted again if this call fails, or if the server is not stopped
   * within a few seconds.
   */
  CompletionStage<Void> drainConsumers();

  /**
   * Runs {@code pg_upgrade} from the stopped server's data into the directory that {@link
   * #prepareUpgrade} created. The old data directory stays in place, and remains usable until the
   * upgraded one is started.
   */
  CompletionStage<DataDirectory.Present> upgrade(int version);

  /** Replaces the data directory by the upgraded one. The local server must be stopped. */
  CompletionStage<DataDirectory.Present> useUpgraded();

  /**
   * Checks that {@code regent restore} has prepared the database with this system identifier.
   *
   * @param keptSystemId the system identifier of the database from before the restore. Each member
   *     keeps its data directory of that database, so that the restore can be undone
   */
  CompletionStage<Void> prepareRestore(String systemId, String keptSystemId);

  /** Describes the database that {@link #prepareRestore} has checked. */
  CompletionStage<DataDirectory.Present> inspectRestored();

  /** Replaces the data directory by the restored one. The local server must be stopped. */
  CompletionStage<DataDirectory.Present> useRestored();

  /**
   * Rolls back a major upgrade: replaces the data directory with the pre-upgrade directory, which
   * this member kept when it cloned the upgraded primary. Drops the logical replication slots in
   * that directory. Fails if there is no such directory. The local server must be stopped.
   */
  CompletionStage<DataDirectory.Present> useFormer();

  /**
   * Whether it is certain that no client has written since the last upgrade. The server must be
   * running or cleanly shut down.
   */
  CompletionStage<Boolean> isUnwritten();

  /** Deletes the directory that {@link #useFormer} would use. Does nothing if there is none. */
  CompletionStage<Void> dropFormer();

  /**
   * Describes the progress of the current clone; empty if there is none. Does not query anything.
   */
  String cloneProgress();

  /** Reports a clone that has made no progress for some minutes. */
  Optional<Finding> cloneProblem();

  /**
   * Detaches this standby from its upstream. Then fetches and replays any WAL that this standby
   * lacks from the archive and from the given members (S16). A delayed standby replays the WAL
   * without its delay.
   */
  CompletionStage<FetchedWal> fetchWal(List<Upstream> members);

  /**
   * Saves the local WAL that has diverged from the cluster's timeline history, if that WAL contains
   * a commit (S16).
   *
   * @param recorded the LSN at which each timeline in the cluster state begins, by timeline number
   * @param reason why that WAL may contain acknowledged commits. A message to the operator quotes
   *     this text after the word "because"
   */
  CompletionStage<Void> saveWal(Map<Integer, Lsn> recorded, String reason);

  /**
   * Records on disk, in the background, that every standby that could be promoted has the WAL up to
   * this position (S16).
   */
  void recordConfirmed(Position confirmed);

  /**
   * Returns the position that {@link #recordConfirmed} had stored on disk when the server was last
   * started.
   */
  Position confirmed();

  /**
   * Starts the server in recovery (S8) and without an upstream (S5). The result completes when the
   * server accepts connections and has replayed all local WAL. Its value is the end of that WAL.
   */
  CompletionStage<Position> start();

  /**
   * Returns a description of the problem if the disk has no space for more WAL; empty otherwise.
   * Checks the file system, and does not query the server.
   */
  CompletionStage<Optional<String>> shortage();

  /** Runs the listener once per started server, when its postmaster has exited for any reason. */
  void onExit(Runnable listener);

  /**
   * Passes the error message to the listener each time a background process of the server fails.
   */
  void onComplaint(Consumer<ProcessFailure> listener);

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
   * Promotes PostgreSQL. The epoch is recorded in the data directory first (S8), and the operator's
   * trigger file is removed. Needs no login. The result is complete when writes are possible.
   *
   * @param timeline the timeline number for this epoch. If that number is already in use, a higher
   *     one is chosen (S13)
   * @return the new timeline, and the LSN at which it began
   */
  CompletionStage<PromotionRecord> promote(Epoch epoch, int timeline);

  /**
   * Promotes PostgreSQL with the timeline number that this epoch gets in a cluster that has never
   * had a forced promotion.
   */
  default CompletionStage<PromotionRecord> promote(Epoch epoch) {
    return promote(epoch, Math.toIntExact(epoch.place() + 1));
  }

  /**
   * Prepares a quick shutdown: runs checkpoints until little is left to write, and briefly closes
   * this node's own sessions. Clients can continue to work, so there is no deadline. A failure is
   * harmless.
   */
  CompletionStage<Void> checkpoint();

  /**
   * Waits until the successor has synchronized the logical replication slots that must survive a
   * failover. After the timeout, fails with the names of the slots that are still missing.
   */
  CompletionStage<Void> awaitCopiedSlots(Upstream successor, Duration patience);

  /**
   * Like {@link #awaitCopiedSlots}, and then keeps clients from creating logical slots. That lasts
   * until the server stops, or until a minute after the next {@link #checkpoint}.
   */
  CompletionStage<Void> handOverSlots(Upstream successor, Duration patience);

  /**
   * Resumes ({@code true}) or suspends ({@code false}) the subscriptions and other background
   * workers of a primary. These workers can write data, but the fence cannot block them, because
   * they run inside the server. This method returns without waiting.
   */
  void admitInside(boolean clients);

  /**
   * Keeps suspended sessions from executing the requests that arrived while they were held. This
   * method returns without waiting.
   */
  void discardHeldRequests();

  /**
   * Performs a fast shutdown: sessions end, and a primary sends its remaining WAL to the standbys.
   * The server is killed after a deadline. When the result completes, all its processes have
   * exited.
   *
   * @return the end of the WAL after a clean shutdown. For a primary, this is exactly the LSN that
   *     a standby reports once it has received everything. For a standby, it is a lower bound
   */
  CompletionStage<Optional<Position>> stop();

  /**
   * Shuts a primary down like {@link #stop}, but waits only for the successor, the standby that
   * will be the next primary. Does not wait for {@code archive_command}, for other standbys, or for
   * connections that have not authenticated.
   *
   * @param shutDown receives the end of the WAL as soon as the database is shut down and the
   *     successor has all WAL. At that point no session exists or can begin, although some server
   *     processes may still be running. It is not called if the successor does not receive all WAL,
   *     and may not be called if the server exits right after it has sent that WAL
   */
  CompletionStage<Optional<Position>> demote(Copy successor, Consumer<Position> shutDown);

  /** Kills the server: SIGQUIT, then SIGKILL to every process of the data directory. */
  CompletionStage<Void> kill();

  /**
   * Opens or blocks client access. Blocking also ends the clients' sessions, including those that
   * have not authenticated yet. The local superuser and the other members always have access. The
   * result completes when the change has taken effect. Does nothing if access is already as
   * requested. A later request replaces an earlier one.
   *
   * @return whether access is open; false if no server runs
   */
  CompletionStage<Boolean> admit(boolean clients);

  /** Checks whether the server is alive and can write (S3). */
  CompletionStage<Health> probe();

  /**
   * Finds data in the running primary that Regent's guarantees do not cover, such as unlogged
   * tables. Also reports other problems that need an operator, such as damaged pages or a missing
   * locale. May be called once a minute.
   */
  CompletionStage<List<Finding>> caveats();

  /**
   * Runs a diagnostic query that an operator requested, and returns its rows as text; empty if the
   * server does not run.
   */
  CompletionStage<List<List<String>>> ask(String query);

  /**
   * Returns why this node cannot log in to its running server, and the remedy; empty if it can.
   * Does not run a query.
   */
  Optional<Finding> loginProblem();

  /** Whether the cause of {@link #loginProblem} also keeps clients from logging in. */
  boolean refusesLogins();

  /**
   * Returns the reason and the remedy if the server runs with its previous settings because it
   * failed to start with the current ones; empty otherwise. Does not run a query.
   */
  Optional<Finding> settingsProblem();

  /**
   * Returns the problems that currently affect read-only queries on this standby. Does not run a
   * query itself.
   */
  List<Finding> standbyProblems();

  /**
   * Requests that the next start uses the configured {@code max_connections} and related limits,
   * even if they are lower than the primary's. After such a start, the server accepts no
   * connections until it is promoted. Pass false to withdraw the request.
   */
  void lowerLimitsAtNextStart(boolean lower);

  /**
   * Returns the logical replication slots without blocking. The result is at most a few seconds old
   * while {@link #replication} is being polled.
   */
  List<MemberStatus.Slot> logicalSlots();

  /** Reads the state of the replication slots and the archiver. Used for reports only. */
  CompletionStage<WalUsage> walUsage();

  /**
   * Changes {@code synchronous_commit}, the client authentication rules and the operator's own
   * settings. The result lists the settings that the running server could not apply yet. If
   * PostgreSQL rejects a setting, the call changes nothing and fails with the name of that setting.
   */
  CompletionStage<List<PendingSetting>> configure(PostgresSettings settings);

  /**
   * Tests settings as {@link #configure} does before it changes anything, and fails with the reason
   * if they are rejected. The result is false if PostgreSQL could not take part in the test,
   * because this member has no data yet.
   */
  CompletionStage<Boolean> validate(PostgresSettings settings);

  /**
   * Reports the files in the secrets directory whose passwords are not the database's.
   *
   * @param primary the primary, if it is another member
   */
  CompletionStage<List<Finding>> passwordProblems(Optional<Upstream> primary);

  /** Returns the configured settings that the running server does not use yet. */
  CompletionStage<List<PendingSetting>> pendingSettings();

  /**
   * Prepares a standby for {@code remote_write}. Records in the data directory that this standby
   * may acknowledge WAL before flushing it, so that Regent knows after a reboot that acknowledged
   * WAL may be lost (S4). The fact is recorded now, and again whenever the standby begins to
   * stream.
   */
  CompletionStage<Void> confirmFromMemory();

  /**
   * Activates the configured {@code synchronous_commit} level {@code remote_write}. Call this after
   * every standby has completed {@link #confirmFromMemory}. Until then, the level is {@code on}.
   */
  CompletionStage<Void> relyOnMemory();

  /** Returns the active value of {@code synchronous_commit}. Does not run a query. */
  String synchronousCommit();

  /** Describes the most recently started server. Does not run a query. */
  Running running();

  /** Reads the state of replication from the server. */
  CompletionStage<ReplicationView> replication();

  /**
   * Returns how long each standby took to confirm WAL, by application name. The values come from
   * the last call of {@link #replication}; this method does not run a query.
   */
  Map<String, Duration> confirmationDelays();

  /** Sets the other data members. Only they may replicate from this server and have slots on it. */
  CompletionStage<Void> peers(List<Upstream> others);

  /**
   * Runs one round of the periodic jobs, such as updating replication slots, repairing Regent's
   * roles and reloading a renewed certificate. A failed job does not prevent independent jobs from
   * running, and the result names each job that failed. Does nothing if no server is running.
   */
  CompletionStage<Void> runMaintenance();
}
